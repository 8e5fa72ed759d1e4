/** Two unchanged open-source applications, each with a flow and no invariant. They are installed from PyPI on demand. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import type { SuiteResult } from '#targets/catalogue/results';
import { root, run } from '#test/testing/program';
import { provideApplication } from './images.ts';

beforeAll(async () => {
  await provideApplication('kinto');
  await provideApplication('oscar');
}, 1_800_000);

async function findingsOf(pattern: string, variables: Record<string, string> = {}): Promise<string[]> {
  const results = mkdtempSync(join(tmpdir(), 'pitchpole-results-'));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const folder = join(root, 'bench/published/applications', pattern.replace(/\/.*/, ''));
  const { out, err } = await run(['run', pattern, '--json', '--results', results], folder, variables);
  expect(out, err).not.toBe('');
  const { shown } = (JSON.parse(out) as SuiteResult).findings[0]?.tests[0] ?? {};
  const ids = shown?.verdicts.flatMap(({ anomalies }) => anomalies.map(({ id, name }) => id ?? name));
  return [...(ids?.sort() ?? ['no run']), ...(shown?.doubts ?? [])];
}

const timeout = 1_200_000;

test('Kinto loses a patch, and keeps a record of a deleted collection', { timeout }, async () => {
  expect(await findingsOf('kinto/races')).toEqual(
    expect.arrayContaining(['race/edit.create+edit.deleteCollection', 'race/edit.patchIfMatch']),
  );
});

test('Oscar opens two baskets, loses a quantity, and drops goods during checkout', { timeout }, async () => {
  expect(await findingsOf('oscar/races')).toEqual(
    expect.arrayContaining([
      'race/buy.add',
      'race/buy.add+buy.addMore',
      'race/buy.addMore',
      'race/buy.addMore+buy.checkout',
    ]),
  );
});

test('with a transaction per request, Oscar is atomic', { timeout }, async () => {
  expect(await findingsOf('oscar/all-or-nothing')).toEqual([]);
});

test('without ATOMIC_REQUESTS, Oscar leaves a checkout half done', { timeout }, async () => {
  expect(await findingsOf('oscar/all-or-nothing', { ATOMIC_REQUESTS: '0' })).toContain(
    'partial-effect/buy.checkout/web',
  );
});

/** Each published bug is found in its buggy version and not in its fixed one. The packages come from the npm registry, or offline from the cache. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { adapters } from '../../targets/packages/index.ts';
import { run } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-packages-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const bugs = adapters.flatMap(({ name, bugs = [] }) => bugs.map((bug) => ({ ...bug, id: `${name}/${bug.name}` })));

it.each(bugs)('$id: $buggy fails and $fixed passes', async ({ id, buggy, fixed }) => {
  const { code, out, err } = await run(['run', id, '--json', '--fail-on', 'unknown'], folder);
  expect(code, err).toBe(0);
  expect((JSON.parse(out) as SuiteResult).findings[0]?.tests).toMatchObject([
    {
      outcome: 'PASS',
      buggy: { shown: { valid: 'invalid', variant: { version: buggy } } },
      shown: { valid: 'valid', variant: { version: fixed } },
    },
  ]);
});

it('--set tests another version', async () => {
  const { code, out, err } = await run(['run', 'bullmq', '--set', 'version=6.2.0'], folder);
  expect([code, out], err).toEqual([1, expect.stringMatching(/Lost effect: add-\d+/)]);
});

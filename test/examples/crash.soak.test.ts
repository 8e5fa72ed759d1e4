/** `pitchpole crash` names the window of each deliberate bug that needs one, and passes a sound example. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { CrashResult } from '../../cli/crash/json.ts';
import { run } from '../testing/program.ts';
import { applications, buildExample, type Example, folderOf } from './images.ts';

const out = mkdtempSync(join(tmpdir(), 'pitchpole-crash-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

beforeAll(async () => {
  for (const example of applications) await buildExample(example);
}, 900_000);

async function runWith(example: Example, bug: string, ...words: readonly string[]) {
  const { code, out: json, err } = await run([...words, '--out', out, '--json'], folderOf(example), { BUG: bug });
  expect(json, err).not.toBe('');
  const result = JSON.parse(json) as CrashResult;
  return { code, ...result, violation: result.runs[0]?.violations[0] };
}

// The simulator tries every point of the shop.
it('payouts passes every point', { timeout: 1_200_000 }, async () => {
  const { code, points } = await runWith('payouts', 'none', 'crash', 'payouts');
  expect(points.filter(({ outcome }) => outcome !== 'PASS')).toEqual([]);
  expect(points.length).toBeGreaterThan(20);
  expect(code).toBe(0);
});

it.each([
  ['shop', 'outbox', /^api killed after `db: COMMIT\(.*\)`, before `redis: LPUSH`\. Lost effect: order-\d+/],
  ['shop', 'idempotency', /^api held after .* was sent again\. Duplicate effect: order-\d+/],
  ['payouts', 'early-ack', /^consumer killed after `broker: XACK, XDEL`, before .*\. Lost effect: payout-\d+/],
  ['payouts', 'retry-key', /^consumer lost the reply to `bank: POST \/transfers`\. Duplicate effect: payout-\d+/],
  [
    'payouts',
    'split-commit',
    /^consumer killed after `db: COMMIT\(.*\)`, before `db: .*UPDATE sellers\)?`\. Total not conserved/,
  ],
] as const)('%s with BUG=%s fails in its window', { timeout: 600_000 }, async (example, bug, sentence) => {
  const { code, violation } = await runWith(example, bug, 'crash', example);
  expect([code, violation?.because]).toEqual([1, expect.stringMatching(sentence)]);
});

it('a replay of the history tries only the point that failed', { timeout: 600_000 }, async () => {
  const { runs, violation } = await runWith('shop', 'idempotency', 'crash', 'shop');
  const { points } = await runWith('shop', 'idempotency', 'replay', runs[0]?.history ?? '');
  expect(points).toMatchObject([{ id: violation?.point, outcome: 'FAIL' }]);
});

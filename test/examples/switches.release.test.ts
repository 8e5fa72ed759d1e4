/**
 * The examples pass the default tests, and fail with each of their deliberate bugs. The application guide finds `idempotency`, and
 * `crash.release.test.ts` finds `outbox`. `platforms/guide` runs the shop without a switch.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { run } from '../testing/program.ts';
import { applications, buildExample, type Example, folderOf } from './images.ts';

const out = mkdtempSync(join(tmpdir(), 'pitchpole-examples-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

beforeAll(async () => {
  for (const example of applications) await buildExample(example);
}, 900_000);

const runWith = (example: Example, bug: string, ...words: readonly string[]) =>
  run(['run', ...words, '--out', out, '--fail-on', 'unknown'], folderOf(example), { BUG: bug });

it.each([
  ['shop', 'crash-only'],
  ['payouts', 'none'],
] as const)('%s with BUG=%s passes every default test', { timeout: 1_200_000 }, async (example, bug) => {
  const { code, out, err } = await runWith(example, bug);
  expect(code, out + err).toBe(0);
});

it.each([
  ['shop', 'local-lock', 'actions-none', /Duplicate effect: order-\d+/],
  ['shop', 'oversell', 'actions-none', /Out of bounds: `stock`/],
  // Without jitter, this race happens in only some runs.
  ['shop', 'cache', 'register-links', /Stale read/],
] as const)('%s with BUG=%s fails %s', async (example, bug, test, anomaly) => {
  const { code, out, err } = await runWith(example, bug, `${example}/${test}`);
  expect([code, out], err).toEqual([1, expect.stringMatching(anomaly)]);
});

const fault = (nemesis: string, first: string, lasts: string, options: object) => ({ nemesis, first, lasts, options });
const pauseBank = fault('pause', '1s', '4s', { target: 'bank' });
const killBank = fault('kill', '1s', '4s', { target: 'bank' });
const slowDatabase = fault('slow', '1s', '8s', { between: ['consumer', 'db'], meanMs: 50 });
const kills = ['3s', '5s', '7s'].map((first, index) =>
  fault('kill', first, '500ms', { target: `consumer-${1 + (index % 2)}` }),
);

// A fault at a random time rarely hits these windows, so each plan holds the consumers in one.
it.each([
  ['early-ack', [killBank, fault('kill', '3s', '1s', { target: 'consumer' })], /Lost effect: payout-\d+/],
  ['retry-key', [pauseBank], /Duplicate effect: payout-\d+/],
  ['split-commit', [slowDatabase, ...kills], /Total not conserved: `money`/],
])('payouts with BUG=%s fails if a fault hits its window', async (bug, plan, anomaly) => {
  const { code, out, err } = await runWith('payouts', bug, 'payouts/kill', '--fault-plan', JSON.stringify(plan));
  expect([code, out], err).toEqual([1, expect.stringMatching(anomaly)]);
});

// `split-commit` can fail without a fault: a read of `money` may fall between its two commits.
it.each(['early-ack', 'retry-key'])('payouts with BUG=%s passes without faults', async (bug) => {
  const { code, out, err } = await runWith('payouts', bug, 'payouts/none');
  expect(code, out + err).toBe(0);
});

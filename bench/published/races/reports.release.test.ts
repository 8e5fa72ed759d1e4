/** Runs both modes of each rebuilt report in the simulator. README.md has their first result. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { lacksServers } from '#harness/worlds/sim/lockstep/testing/available';
import type { SuiteResult } from '#targets/catalogue/results';
import { root, run } from '#test/testing/program';

/** Each pattern, and the result of its buggy mode. */
const expected = [
  ['coupon-limit/races', 'race/main.buy/at-limit'],
  ['double-booking/races', 'race/main.book'],
  ['first-upload/races', 'server-error/main.upload'],
  ['invitation-twice/races', 'race/main.accept'],
  ['logout-undone/races', 'race/main.logout+main.setLanguage'],
  ['lost-comment/races', 'race/main.comment'],
  ['overdraft/races', 'race/main.transfer/at-limit'],
  ['refresh-twice/races', 'race/main.refresh'],
  ['webhook-dropped/all-or-nothing', 'lost-effect/main.notify/api'],
  // A bug that is missed must still not get a clean pass.
  ['half-deleted/all-or-nothing', 'suspicion'],
] as const;

describe.skipIf(lacksServers('the rebuilt reports')).each(expected)('%s', (pattern, buggy) => {
  test(`the buggy mode gives: ${buggy}`, async () => expect(await resultOf(pattern, 'buggy')).toBe(buggy));
  test('the fixed mode passes', async () => expect(await resultOf(pattern, 'fixed')).toBe('pass'));
});

async function resultOf(pattern: string, MODE: string): Promise<string> {
  const results = mkdtempSync(join(tmpdir(), 'pitchpole-results-'));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const words = ['run', pattern, '--workers', '1', '--reporter', 'list', '--reporter', 'json', '--results', results];
  const REPORT = pattern.replace(/\/.*/, '');
  const { code, out, err } = await run(words, join(root, 'bench/published/races'), { REPORT, MODE });
  expect(out, err).not.toBe('');
  if (code === 0) return err.includes('Suspicion:') ? 'suspicion' : 'pass';
  if (code === 2) return 'inconclusive';
  const runs = (JSON.parse(out) as SuiteResult).findings[0]?.tests[0]?.sweep?.runs ?? [];
  const anomalies = runs.flatMap(({ verdicts }) => verdicts).flatMap((verdict) => verdict.anomalies);
  return [...new Set(anomalies.map(({ id }) => id))].join();
}

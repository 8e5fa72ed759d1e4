import { expect, it } from 'vitest';
import { type Draft, historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { freshReads, writtenValues } from '../contracts/parts/rows/reads.ts';
import { createEarlyCheck } from './early-check.ts';

/** Plays up to 100 episodes of 10 ms. Returns the one in which it stopped, and how many operations the rule has looked at. */
async function play(rule: Checker, episodeAt: (at: number) => Draft[]) {
  const operations: Draft[] = [];
  let work = 0;
  let at = 0;
  const check: Checker['check'] = (history) => {
    work += history.operations.length;
    return rule.check(history);
  };
  const hasViolation = createEarlyCheck({
    rules: [{ ...rule, check }],
    soFar: () => historyOf({ operations }),
    now: () => milliseconds(at + 9),
    sleep: async () => {},
  } as unknown as StepControls);
  for (; at < 1000; at += 10) {
    operations.push(...episodeAt(at));
    if (await hasViolation()) return { stoppedAt: at, work };
  }
  return { stoppedAt: undefined, work };
}

it('stops in the episode that lost a new key, after linear work', async () => {
  const { stoppedAt, work } = await play(freshReads, (at) => [
    ok('write', 1, null, at, at + 1, { key: `k${at}` }),
    ok('read', null, at === 900 ? null : 1, at + 2, at + 3, { key: `k${at}` }),
  ]);
  expect(stoppedAt).toBe(900);
  expect(work).toBeLessThan(5 * 180);
});

it('neither stops nor does quadratic work if only the start of the history explains its end', async () => {
  const { stoppedAt, work } = await play(writtenValues, (at) => [
    at === 0 ? ok('write', 1, null, 0, 1) : ok('read', null, 1, at, at + 1),
  ]);
  expect(stoppedAt).toBeUndefined();
  expect(work).toBeLessThan(5 * 100);
});

it.each([
  [40, 40],
  [400, 800],
])('finds the loss of an old key at %i ms by %i ms', async (lostAt, latest) => {
  const { stoppedAt } = await play(freshReads, (at) => [
    at === 0
      ? ok('write', 1, null, 0, 1, { key: 'k' })
      : ok('read', null, at === lostAt ? null : 1, at, at + 1, { key: 'k' }),
  ]);
  expect(stoppedAt).toBeLessThanOrEqual(latest);
});

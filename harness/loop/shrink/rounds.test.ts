import { expect, test } from 'vitest';
import { smallerMoves } from '#workloads/search/moves';
import type { Round, RoundStep } from '../../core/search/round.ts';
import { createRandom } from '../../core/util/random.ts';
import { type Failing, type RoundShrinking, shrinkRounds } from './rounds.ts';

const stepOf = (stream: number): RoundStep => ({
  stream,
  trigger: { on: 'line' },
  delayMs: 5,
  role: 'any',
  move: { do: 'return' },
});

const roundOf = (stream: number): Round => ({
  kind: 'mixed faults',
  stream,
  rate: 100,
  hooksEveryMs: 500,
  ending: 'each-leads',
  steps: Array.from({ length: 10 }, (_, index) => stepOf(10 * stream + index)),
});

const original: Failing = { rounds: [1, 2, 3, 4].map(roundOf), seed: 1, operations: 4000 };
const streamsIn = (rounds: readonly Round[] = []): number[] =>
  rounds.flatMap(({ steps }) => steps.map(({ stream }) => stream));

/** A failure that needs these steps, and then recurs with this probability. */
function needing(needed: readonly number[], probability: number): RoundShrinking<Failing> {
  const random = createRandom(1);
  return {
    width: 2,
    isThorough: true,
    hasTime: () => true,
    progress() {},
    async play(rounds, seed) {
      const fails = needed.every((stream) => streamsIn(rounds).includes(stream)) && random.chance(probability);
      return fails
        ? { rounds, seed, operations: rounds.reduce((sum, { rate }) => sum + 10 + 10 * rate, 0) }
        : undefined;
    },
  };
}

test('only the needed steps are left, plain and without load, even from two rounds', async () => {
  const { smallest, finished } = await shrinkRounds(original, needing([23, 47], 1));
  const plain = (stream: number) => ({
    rate: 0,
    ending: 'read',
    steps: [{ stream, trigger: { on: 'time' }, delayMs: 0 }],
  });
  expect([finished, smallest?.rounds]).toMatchObject([true, [plain(23), plain(47)]]);
  expect(smallest?.rounds[0]).not.toHaveProperty('hooksEveryMs');
});

test('a failure that recurs with one timing in four still becomes short', async () => {
  const { smallest } = await shrinkRounds(original, needing([41, 47], 0.25));
  expect(streamsIn(smallest?.rounds).length).toBeLessThanOrEqual(5);
  expect(smallest?.operations).toBeLessThanOrEqual(50);
});

test('the end is cut in a few runs, even if the failure needs every earlier step and its one timing', async () => {
  const needed = streamsIn(original.rounds).slice(0, 13);
  const seeds: number[] = [];
  const { smallest } = await shrinkRounds(original, {
    ...needing(needed, 1),
    hasTime: () => seeds.length < 11,
    async play(rounds, seed) {
      seeds.push(seed);
      return needing(needed, Number(seed === original.seed)).play(rounds, seed);
    },
  });
  expect(streamsIn(smallest?.rounds)).toEqual(needed);
});

test('held messages become a plain cut, if that fails with fewer operations', async () => {
  const rounds: Round[] = [{ ...roundOf(1), steps: [{ ...stepOf(1), move: { do: 'hold' } }] }];
  const { smallest } = await shrinkRounds({ ...original, rounds }, { ...needing([1], 1), smallerMoves });
  expect(smallest?.rounds[0]?.steps[0]?.move).toMatchObject({ do: 'leave', by: 'partition' });
});

test('it ends when nothing helps, or when the time is over', async () => {
  expect(await shrinkRounds(original, needing([], 0))).toMatchObject({ smallest: undefined, finished: true });
  expect(await shrinkRounds(original, { ...needing([], 1), hasTime: () => false })).toMatchObject({
    runs: 0,
    finished: false,
  });
});

test('the first candidate has neither the earlier rounds nor a flood', async () => {
  const last = { ...roundOf(4), steps: [{ ...stepOf(40), move: { do: 'flood', count: 6000 } }, stepOf(41)] };
  const candidates: (readonly Round[])[] = [];
  await shrinkRounds(
    { ...original, rounds: [roundOf(1), roundOf(2), last] },
    {
      ...needing([41], 1),
      width: 1,
      smallerMoves,
      hasTime: () => candidates.length < 1,
      play: async (rounds) => void candidates.push(rounds),
    },
  );
  expect(candidates[0]?.map(({ steps }) => steps[0]?.move)).toEqual([{ do: 'flood', count: 3 }]);
});

import { describe, expect, test } from 'vitest';
import { every, fault, mix, swarm } from '#harness/core/faults/fault-plan';
import { milliseconds, seconds } from '#harness/core/model/define';
import { createMutator, type Mutator, pathsOf } from './corpus.ts';

const plan = {
  duration: seconds(10),
  faults: [
    swarm(
      every([seconds(1), seconds(2)], mix([1, fault('kill', seconds(1))], [1, fault('pause', milliseconds(100))])),
      every([seconds(2), seconds(3)], fault('partition', [seconds(1), seconds(2)])),
    ),
  ],
};

/** Every tenth run discovers a new path. */
const pathsAt = (run: number): number[] => (run % 10 === 0 ? [1, run + 2] : [1]);

/** Simulates a search in batches of `size` and returns its schedules. */
function simulate(mutator: Mutator, runs: number, size: number): (string | undefined)[] {
  const schedules: (string | undefined)[] = [];
  for (let first = 0; first < runs;) {
    const end = Math.min(first + size, runs, mutator.endOf(first));
    const batch = Array.from({ length: end - first }, (_, index) => first + index);
    for (const run of batch) schedules.push(JSON.stringify(mutator.scheduleOf(run)));
    mutator.learn(first, batch.map(pathsAt));
    first = end;
  }
  return schedules;
}

const generation = createMutator(7, plan).endOf(0);
const text = (mutator: Mutator, run: number): string | undefined => JSON.stringify(mutator.scheduleOf(run));

describe('mutation', () => {
  test('the first generation is drawn from seeds, and most later runs get distinct mutated schedules', () => {
    const schedules = simulate(createMutator(7, plan), 400, generation);
    expect(schedules.slice(0, generation)).toEqual(Array(generation).fill(undefined));
    const later = schedules.slice(generation);
    const mutated = later.filter((schedule) => schedule !== undefined);
    expect(mutated.length / later.length).toBeCloseTo(0.8, 1);
    expect(new Set(mutated).size).toBeGreaterThan(mutated.length / 2);
  });

  test('without new paths, no run is mutated', () => {
    const mutator = createMutator(7, plan);
    for (let first = 0; first < 5 * generation; first += generation) mutator.learn(first, Array(generation).fill([]));
    expect(mutator.corpus.parents).toEqual([]);
    expect(Array.from({ length: generation }, (_, run) => text(mutator, 5 * generation + run))).toEqual(
      Array(generation).fill(undefined),
    );
  });

  test('schedules do not depend on the size or order of batches', () => {
    const expected = simulate(createMutator(7, plan), 10 * generation, generation);
    expect(simulate(createMutator(7, plan), 10 * generation, 7)).toEqual(expected);
    const mutator = createMutator(7, plan);
    for (let first = 0; first < 10 * generation; first += generation) {
      const runs = Array.from({ length: generation }, (_, index) => first + index);
      expect(runs.map((run) => text(mutator, run))).toEqual(expected.slice(first, first + generation));
      mutator.learn(first + 8, runs.slice(8).map(pathsAt));
      mutator.learn(first, runs.slice(0, 8).map(pathsAt));
    }
  });

  test('a stored corpus resumes in the middle of a generation', () => {
    const expected = simulate(createMutator(7, plan), 10 * generation, generation);
    const before = createMutator(7, plan);
    const stopped = 6 * generation + 5;
    simulate(before, stopped, generation);
    const after = createMutator(7, plan, JSON.parse(JSON.stringify(before.corpus)));
    const rest = Array.from({ length: generation - 5 }, (_, index) => stopped + index);
    expect(rest.map((run) => text(after, run))).toEqual(expected.slice(stopped, 7 * generation));
    after.learn(stopped, rest.map(pathsAt));
    expect(text(after, 7 * generation + 3)).toBe(expected[7 * generation + 3]);
  });

  test('the run with the rarest path has the most children', () => {
    const mutator = createMutator(7, plan);
    // All take path 1, and one of them path 2 as well.
    const paths = Array.from({ length: generation }, (_, run) => (run === 9 ? [1, 2] : [1]));
    mutator.learn(0, paths);
    mutator.learn(generation, Array(generation).fill([3]));
    mutator.learn(
      2 * generation,
      Array.from({ length: generation }, (_, run) => [1000 + run]),
    );
    const firstParents = mutator.corpus.parents.slice(3).flatMap(({ from }) => (from === undefined ? [] : [from[0]]));
    expect(firstParents.filter((index) => index === 1).length).toBeGreaterThan(0.7 * firstParents.length);
  });

  test('a mutated schedule stays within the durations and gaps of its fault plan', () => {
    const schedules = simulate(createMutator(3, plan), 1000, generation).flatMap((text) =>
      text ? [JSON.parse(text)] : [],
    );
    expect(schedules.length).toBeGreaterThan(300);
    for (const schedule of schedules as { nemesis: string; at: number; lasts: number }[][]) {
      const cuts = schedule.filter(({ nemesis }) => nemesis === 'partition');
      for (const [index, { at, lasts }] of cuts.entries()) {
        expect(lasts).toBeLessThanOrEqual(seconds(2));
        const next = cuts[index + 1];
        if (next === undefined) continue;
        expect(lasts).toBeGreaterThanOrEqual(seconds(1));
        expect(next.at - at).toBeGreaterThanOrEqual(seconds(2));
      }
      for (const { nemesis, at, lasts } of schedule) {
        if (nemesis !== 'partition') expect(lasts).toBeLessThanOrEqual(seconds(1));
        expect(at + lasts).toBeLessThanOrEqual(plan.duration);
      }
    }
  });
});

test('paths are pairs of consecutive marks, with counts bucketed by powers of two', () => {
  expect(pathsOf([])).toEqual([]);
  expect(pathsOf(['a', 'b'])).toHaveLength(2);
  expect(pathsOf(['b', 'a'])).not.toEqual(pathsOf(['a', 'b']));
  const again = (times: number): number[] => pathsOf(Array(times + 1).fill('a'));
  expect(again(2)).toEqual(again(3));
  expect(again(3)).not.toEqual(again(4));
});

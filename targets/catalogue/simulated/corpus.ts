/**
 * Coverage-guided search. A run that reaches a new path joins the corpus, and later runs mutate its fault schedule.
 *
 * The mutation changes the random numbers that a schedule is drawn from, not the schedule itself. So a mutated schedule is
 * always one that the fault plan could have produced, and stays within the scenario's limits.
 */

import type { Scenario } from '#harness/core/model/target';
import type { ScheduledFault } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import { createRandom, hashLabel, type Random } from '#harness/core/util/random';
import { seedOf } from '#harness/run/run-config';
import { type Draws, drawSchedule } from '#harness/run/schedule';

/** The state of a search, which `progress.json` stores. Runs are counted from the base seed. */
export interface Corpus {
  /** The number of runs that took each path (`pathsOf`). */
  readonly times: readonly (readonly [path: number, runs: number])[];
  /** In order of discovery. */
  readonly parents: readonly Parent[];
  /** The paths of each finished run of the current generation. */
  readonly young: Readonly<Record<number, readonly number[]>>;
}

interface Parent {
  readonly run: number;
  /** The indices of its own parents. Absent if its schedule was drawn from the seed. */
  readonly from?: Pair;
  /** The paths that it discovered. */
  readonly found: readonly number[];
}

type Pair = readonly [number, number];

export interface Mutator {
  /** The end of this run's generation. Later runs cannot be planned until the whole generation has finished. */
  endOf(run: number): number;
  /** The run's mutated schedule, or undefined if it is drawn from the seed. */
  scheduleOf(run: number): readonly ScheduledFault[] | undefined;
  /** Records the paths of consecutive runs. Batches may arrive in any order. */
  learn(first: number, paths: readonly (readonly number[])[]): void;
  readonly corpus: Corpus;
}

/** Runs are planned in generations of a fixed size, so the search does not depend on the number of workers. */
const generationSize = 20;
/** The share of runs that are mutated. The rest explore from scratch. */
const corpusShare = 0.8;
/** Tournament selection: of this many candidates, the one with the rarest path becomes a parent. */
const tournamentSize = 5;
const maxMutations = 4;

export function createMutator(
  baseSeed: number,
  { faults, duration }: Pick<Scenario, 'faults' | 'duration'>,
  saved: Corpus = { times: [], parents: [], young: {} },
): Mutator {
  const times = new Map(saved.times);
  const parents = [...saved.parents];
  const young = new Map(Object.entries(saved.young).map(([run, paths]) => [Number(run), paths]));
  const cache = new Map<number, Numbers>();

  const rarity = (index: number): number =>
    Math.min(...(parents[index] as Parent).found.map((path) => times.get(path) as number));
  const choose = (random: Random): number =>
    Array.from({ length: tournamentSize }, () => random.int(0, parents.length - 1)).reduce((best, index) =>
      rarity(index) < rarity(best) ? index : best,
    );
  /** The result does not change within a generation. */
  const pairOf = (run: number): Pair | undefined => {
    const random = createRandom(seedOf(baseSeed, run)).split('parents');
    return parents.length > 0 && random.chance(corpusShare) ? [choose(random), choose(random)] : undefined;
  };
  const numbersOf = (index: number): Numbers => {
    const { run, from } = parents[index] as Parent;
    const numbers = cache.get(index) ?? generate(run, from).numbers;
    cache.set(index, numbers);
    return numbers;
  };
  const generate = (run: number, from: Pair | undefined): { schedule: ScheduledFault[]; numbers: Numbers } => {
    const random = createRandom(seedOf(baseSeed, run));
    const given = from && mutate(numbersOf(from[0]), numbersOf(from[1]), random.split('mutations'));
    const numbers = new Map<string, number>();
    const schedule = drawSchedule(faults, duration, replayedDraws(random.split('schedule'), '', given, numbers));
    return { schedule, numbers };
  };
  const finishGeneration = (): void => {
    const generation = [...young]
      .toSorted(([a], [b]) => a - b)
      .map(([run, paths]) => ({ run, paths, from: pairOf(run) }));
    for (const { run, paths, from } of generation) {
      const found = paths.filter((path) => !times.has(path));
      for (const path of paths) times.set(path, (times.get(path) ?? 0) + 1);
      if (found.length > 0) parents.push({ run, found, ...defined({ from }) });
    }
    young.clear();
  };

  return {
    endOf: (run) => run - (run % generationSize) + generationSize,
    scheduleOf(run) {
      const pair = pairOf(run);
      return pair === undefined ? undefined : generate(run, pair).schedule;
    },
    learn(first, paths) {
      for (const [index, runPaths] of paths.entries()) young.set(first + index, runPaths);
      if (young.size === generationSize) finishGeneration();
    },
    get corpus() {
      return { times: [...times], parents: [...parents], young: Object.fromEntries(young) };
    },
  };
}

/** The paths of a run: hashes of each pair of consecutive marks and its count, bucketed by powers of two as AFL counts branches. */
export function pathsOf(trail: readonly string[]): number[] {
  const times = new Map<string, number>();
  for (const [index, mark] of trail.entries()) {
    const step = `${trail[index - 1] ?? ''} > ${mark}`;
    times.set(step, (times.get(step) ?? 0) + 1);
  }
  return [...times].map(([step, count]) => hashLabel(31 - Math.clz32(count), step));
}

/** The numbers in [0, 1) that a schedule was drawn from, by stream and position. */
type Numbers = ReadonlyMap<string, number>;

/** Returns the given numbers where there are any and fresh ones otherwise, and records all of them in `used`. */
function replayedDraws(own: Draws, stream: string, given: Numbers | undefined, used: Map<string, number>): Draws {
  let index = 0;
  return {
    unit() {
      const drawn = own.unit();
      const name = `${stream}#${index++}`;
      const number = given?.get(name) ?? drawn;
      used.set(name, number);
      return number;
    },
    split: (label) => replayedDraws(own.split(label), `${stream}/${label}`, given, used),
  };
}

function mutate(parent: Numbers, other: Numbers, random: Random): Numbers {
  const numbers = new Map(parent);
  const names = [...numbers.keys()];
  if (names.length === 0) return numbers;
  for (let left = random.int(1, maxMutations); left > 0; left--) {
    const name = random.pick(names);
    const kind = random.unit();
    // Shift a fault's time or duration slightly.
    if (kind < 0.4) numbers.set(name, nudged(numbers.get(name) as number, random));
    // Redraw: a different fault or target, or a class of faults turned on or off.
    else if (kind < 0.8) numbers.set(name, random.unit());
    // Crossover: take one part of the fault plan from the other parent.
    else {
      const streams = name.slice(0, name.indexOf('#')).split('/');
      const part = streams.slice(0, random.int(2, streams.length)).join('/');
      for (const [key, number] of other) {
        if (key.startsWith(`${part}/`) || key.startsWith(`${part}#`)) numbers.set(key, number);
      }
    }
  }
  return numbers;
}

const nudged = (number: number, random: Random): number =>
  Math.min(1 - 2 ** -32, Math.max(0, number + (random.unit() - 0.5) / 5));

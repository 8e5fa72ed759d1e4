/**
 * A search that learns: a run that comes by something new has children, whose faults are drawn almost as its own were.
 *
 * What is mutated is not the schedule but the numbers it is drawn from. So a guided schedule is always one
 * that its fault plan could have brought, and whatever a scenario spares its target, its children spare it too.
 */

import type { Scenario } from '../../core/model/target.ts';
import type { ScheduledFault } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { createRandom, hashLabel, type Random } from '../../core/util/random.ts';
import { seedOf } from '../../run/run-config.ts';
import { type Draws, drawSchedule } from '../../run/schedule.ts';

/** All that a search has learnt: small, and enough to go on with after an interruption. Runs are counted from the base seed. */
export interface Corpus {
  /** In how many runs each path was taken (`pathsOf`). */
  readonly times: readonly (readonly [path: number, runs: number])[];
  /** In the order in which they came. */
  readonly parents: readonly Parent[];
  /** The paths of the runs of the generation under way. */
  readonly young: Readonly<Record<number, readonly number[]>>;
}

interface Parent {
  readonly run: number;
  /** Its own parents, by their places; absent where its faults were drawn afresh. */
  readonly from?: Pair;
  /** The paths that it was the first to take. */
  readonly found: readonly number[];
}

type Pair = readonly [number, number];

export interface Mutator {
  /** Where the generation of this run ends: what comes behind it cannot be planned before all of the generation are done. */
  endOf(run: number): number;
  /** The faults of a guided run; undefined where its seed draws them. */
  scheduleOf(run: number): readonly ScheduledFault[] | undefined;
  /** The paths of these runs, told in any order. */
  learn(first: number, paths: readonly (readonly number[])[]): void;
  readonly corpus: Corpus;
}

/** So many runs are planned at a time, whoever does them and however fast: the same runs with any number of workers. */
const generation = 20;
/** The others are drawn afresh: where nothing new is near, it is elsewhere. */
const corpusShare = 0.8;
/** Of so many the one becomes a parent whose discovery is the rarest still. */
const suitors = 5;
const mostMutations = 4;

export function createMutator(
  baseSeed: number,
  { faults, duration }: Pick<Scenario, 'faults' | 'duration'>,
  before: Corpus = { times: [], parents: [], young: {} },
): Mutator {
  const times = new Map(before.times);
  const parents = [...before.parents];
  const young = new Map(Object.entries(before.young).map(([run, paths]) => [Number(run), paths]));
  const known = new Map<number, Numbers>();

  const rarity = (place: number): number =>
    Math.min(...(parents[place] as Parent).found.map((path) => times.get(path) as number));
  const choose = (random: Random): number =>
    Array.from({ length: suitors }, () => random.int(0, parents.length - 1)).reduce((best, place) =>
      rarity(place) < rarity(best) ? place : best,
    );
  /** The same throughout a generation. */
  const pairOf = (run: number): Pair | undefined => {
    const random = createRandom(seedOf(baseSeed, run)).split('parents');
    return parents.length > 0 && random.chance(corpusShare) ? [choose(random), choose(random)] : undefined;
  };
  const numbersOf = (place: number): Numbers => {
    const { run, from } = parents[place] as Parent;
    const numbers = known.get(place) ?? conceive(run, from).numbers;
    known.set(place, numbers);
    return numbers;
  };
  const conceive = (run: number, from: Pair | undefined): { schedule: ScheduledFault[]; numbers: Numbers } => {
    const random = createRandom(seedOf(baseSeed, run));
    const told = from && mutate(numbersOf(from[0]), numbersOf(from[1]), random.split('mutations'));
    const numbers = new Map<string, number>();
    const schedule = drawSchedule(faults, duration, retold(random.split('schedule'), '', told, numbers));
    return { schedule, numbers };
  };
  const grow = (): void => {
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
    endOf: (run) => run - (run % generation) + generation,
    scheduleOf(run) {
      const pair = pairOf(run);
      return pair === undefined ? undefined : conceive(run, pair).schedule;
    },
    learn(first, paths) {
      for (const [index, its] of paths.entries()) young.set(first + index, its);
      if (young.size === generation) grow();
    },
    get corpus() {
      return { times: [...times], parents: [...parents], young: Object.fromEntries(young) };
    },
  };
}

/**
 * What a run came by: which mark followed which, and how often, to the power of two (as AFL counts the branches of a
 * program). Told as hashes, since there are many.
 */
export function pathsOf(trail: readonly string[]): number[] {
  const times = new Map<string, number>();
  for (const [index, mark] of trail.entries()) {
    const step = `${trail[index - 1] ?? ''} > ${mark}`;
    times.set(step, (times.get(step) ?? 0) + 1);
  }
  return [...times].map(([step, count]) => hashLabel(31 - Math.clz32(count), step));
}

/** Each number in [0, 1) that a schedule was drawn from, by the stream it came from and its place there. */
type Numbers = ReadonlyMap<string, number>;

/** Gives the numbers that it is told, and others where it is told none; keeps them all. */
function retold(own: Draws, stream: string, told: Numbers | undefined, kept: Map<string, number>): Draws {
  let place = 0;
  return {
    unit() {
      const drawn = own.unit();
      const name = `${stream}#${place++}`;
      const number = told?.get(name) ?? drawn;
      kept.set(name, number);
      return number;
    },
    split: (label) => retold(own.split(label), `${stream}/${label}`, told, kept),
  };
}

function mutate(parent: Numbers, other: Numbers, random: Random): Numbers {
  const numbers = new Map(parent);
  const names = [...numbers.keys()];
  if (names.length === 0) return numbers;
  for (let left = random.int(1, mostMutations); left > 0; left--) {
    const name = random.pick(names);
    const kind = random.unit();
    // A fault comes a little sooner or later, or lasts a little longer.
    if (kind < 0.4) numbers.set(name, nudged(numbers.get(name) as number, random));
    // Another fault, another target, or a whole class of faults that comes or stays away.
    else if (kind < 0.8) numbers.set(name, random.unit());
    // A part of the fault plan is the other parent's.
    else {
      const streams = name.slice(0, name.indexOf('#')).split('/');
      const part = streams.slice(0, random.int(2, streams.length)).join('/');
      for (const [its, number] of other) {
        if (its.startsWith(`${part}/`) || its.startsWith(`${part}#`)) numbers.set(its, number);
      }
    }
  }
  return numbers;
}

const nudged = (number: number, random: Random): number =>
  Math.min(1 - 2 ** -32, Math.max(0, number + (random.unit() - 0.5) / 5));

// The frontier of the online checker: the configurations that the history allows so far, and how a return advances
// them. An in-flight operation's output is unknown while other operations return, and can change how they are
// linearized. The frontiers since its call are therefore kept, and replayed once the output is known.
import { IMPOSSIBLE, idOfClass, next, type Transitions } from '../search/transitions.ts';

export interface Configuration {
  readonly state: number;
  /** The linearized in-flight operations, as the sum of 2^slot. */
  readonly taken: number;
  /** By class of lost operations: the number that took effect. Trailing zeros are omitted. */
  readonly used: readonly number[];
}

/** An operation that was called and is not known to be lost. */
export interface Pending {
  readonly slot: number;
  /** The number of returns before its call. */
  readonly since: number;
  /** Based on the assumed output until the operation returns. IRRELEVANT if it cannot affect the state. */
  classId: number;
  /** The number of returns before its own, or infinity while it is in flight. */
  due: number;
}

/** One return, with everything needed to replay it. */
export interface Level {
  before: readonly Configuration[];
  /** The operations lost since the previous return. From this level on they are tracked by counters. */
  readonly folds: readonly Fold[];
  /** The number of lost operations in each class. */
  readonly lost: readonly LostCount[];
  readonly inFlight: readonly Pending[];
  readonly target: Pending;
}

export interface Fold {
  readonly slot: number;
  /** An index into `lost`. */
  readonly lostClass: number;
}

export interface LostCount {
  readonly classId: number;
  readonly count: number;
}

export const IRRELEVANT = -1;
/** Slots are the bits of a safe integer. */
export const MAX_SLOTS = 53;

/** The class of an operation whose output is not yet known. */
export function assumedClass<S, I, O>(tables: Transitions<S, I, O>, input: I): number {
  const classId = idOfClass(tables, input, tables.model.supposeLost?.(input));
  return tables.classes[classId]?.readOnly ? IRRELEVANT : classId;
}

/**
 * Returns the frontier after a return. It is empty on a violation, and `undefined` if it takes over `limit`
 * configurations.
 */
export function pass<S, I, O>(
  tables: Transitions<S, I, O>,
  { before, folds, lost, inFlight, target }: Level,
  limit: number,
  spend: (configurations: number) => void,
): readonly Configuration[] | undefined {
  // Within a class, only the operation that returns first needs to be tried.
  const mutators: Pending[] = [];
  const readers: Pending[] = [];
  for (const pending of inFlight) {
    if (pending.classId !== IRRELEVANT) (tables.classes[pending.classId]?.readOnly ? readers : mutators).push(pending);
  }
  mutators.sort((a, b) => a.due - b.due);
  const visited = makeSet();
  const passed = makeSet();
  const bit = 2 ** target.slot;
  for (const configuration of before) {
    const { state, taken, used } = foldOne(configuration, folds);
    reach(state, taken, used);
  }
  for (let head = 0; head < visited.all.length && visited.all.length <= limit; head++) {
    const current = visited.all[head] as Configuration;
    if (visited.isSuperseded(current)) continue;
    expand(current);
  }
  spend(visited.all.length);
  return visited.all.length > limit ? undefined : passed.live();

  function reach(state: number, before: number, used: readonly number[]): void {
    let taken = before;
    for (const { slot, classId } of readers) {
      if (!has(taken, slot) && next(tables, state, classId) !== IMPOSSIBLE) taken += 2 ** slot;
    }
    if (has(taken, target.slot)) passed.add({ state, taken: taken - bit, used });
    else visited.add({ state, taken, used });
  }

  function expand({ state, taken, used }: Configuration): void {
    for (let i = 0; i < mutators.length; i++) {
      const { slot, classId } = mutators[i] as Pending;
      if (has(taken, slot) || isTried(i, taken, classId, true)) continue;
      const after = next(tables, state, classId);
      if (after !== IMPOSSIBLE) reach(after, taken + 2 ** slot, used);
    }
    for (let i = 0; i < lost.length; i++) {
      const { classId, count } = lost[i] as LostCount;
      if ((used[i] ?? 0) >= count || isTried(mutators.length, taken, classId, false)) continue;
      const after = next(tables, state, classId);
      if (after !== IMPOSSIBLE && after !== state) reach(after, taken, withOneMore(used, i));
    }
  }

  /** Two operations that are still in flight are not interchangeable, because either may return first. */
  function isTried(before: number, taken: number, classId: number, isDueKnown: boolean): boolean {
    for (let j = 0; j < before; j++) {
      const { classId: other, slot, due } = mutators[j] as Pending;
      if (other === classId && !has(taken, slot) && (!isDueKnown || due < Number.POSITIVE_INFINITY)) return true;
    }
    return false;
  }
}

/** Moves newly lost operations from the bit set to the counters. */
function foldOne(configuration: Configuration, folds: readonly Fold[]): Configuration {
  let { taken, used } = configuration;
  for (const { slot, lostClass } of folds) {
    if (!has(taken, slot)) continue;
    taken -= 2 ** slot;
    used = withOneMore(used, lostClass);
  }
  return { state: configuration.state, taken, used };
}

function has(taken: number, slot: number): boolean {
  return slot < 31 && taken < 2147483648 ? ((taken >>> slot) & 1) === 1 : Math.floor(taken / 2 ** slot) % 2 === 1;
}

function withOneMore(used: readonly number[], i: number): readonly number[] {
  const sum = [...used];
  while (sum.length <= i) sum.push(0);
  sum[i] = (sum[i] as number) + 1;
  return sum;
}

/** A set of configurations that drops those subsumed by an otherwise equal one with fewer lost operations. */
function makeSet() {
  const byKey = new Map<number | string, Configuration[]>();
  const all: Configuration[] = [];
  let hasSuperseded = false;
  return {
    all,
    add(configuration: Configuration): void {
      const key = keyOf(configuration);
      const same = byKey.get(key);
      if (same === undefined) {
        byKey.set(key, [configuration]);
      } else {
        if (same.some((other) => usesNoMore(other.used, configuration.used))) return;
        const kept = same.filter((other) => !usesNoMore(configuration.used, other.used));
        if (kept.length < same.length) hasSuperseded = true;
        kept.push(configuration);
        byKey.set(key, kept);
      }
      all.push(configuration);
    },
    isSuperseded: (configuration: Configuration): boolean =>
      hasSuperseded && !byKey.get(keyOf(configuration))?.includes(configuration),
    live: (): readonly Configuration[] => (hasSuperseded ? [...byKey.values()].flat() : all),
  };
}

function keyOf({ state, taken }: Configuration): number | string {
  return taken < 2 ** 32 && state < 2 ** 20 ? taken * 2 ** 20 + state : `${taken}/${state}`;
}

function usesNoMore(a: readonly number[], b: readonly number[]): boolean {
  for (let i = 0; i < a.length; i++) if ((a[i] as number) > (b[i] ?? 0)) return false;
  return true;
}

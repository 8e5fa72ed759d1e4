// Verifies the core of an `invalid` verdict by brute force over (linearized operations, state), independently of the
// search. It first allows unlimited copies of each forgotten operation, and then counts only those that a linearization
// used too often.

import { collapseOutgrown } from './explain/outgrown.ts';
import type { Model, Operation } from './types.ts';
import { canonicalKey } from './util/key.ts';
import { groupBy } from './util/lists.ts';

/** Configurations per exact query, and per relaxed query. */
const MAX_CONFIGURATIONS = 200_000;
const MAX_RELAXED = 20_000;
/** Up to this many combinations of forgotten operations, count exactly from the start. */
const MAX_COMBINATIONS = 1_000;

/**
 * Verifies `Counterexample.core`: checks that the core is not linearizable when the rest of its partition is forgotten
 * and, unless `minimal` is false, that each of its operations is needed.
 *
 * Uses brute force, which is feasible for a few dozen operations. It reports when a core is too large.
 *
 * @param core Indices into `operations`.
 * @returns `undefined` if the core is correct, otherwise a description of the problem.
 */
export function verifyCore<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  core: readonly number[],
  { minimal = true }: { readonly minimal?: boolean } = {},
): string | undefined {
  const [first] = core;
  if (first === undefined) return 'the core is empty';
  const outOfRange = core.find((index) => operations[index] === undefined);
  if (outOfRange !== undefined) return `there is no operation ${outOfRange}`;
  if (new Set(core).size < core.length) return 'an operation is in the core twice';
  const partitionOf = (index: number): string | undefined => model.partition?.(operations[index]?.input as I);
  const partition = partitionOf(first);
  const other = core.find((index) => partitionOf(index) !== partition);
  if (other !== undefined) return `operation ${other} is in a different partition than operation ${first}`;
  const members = [...operations.keys()].filter((index) => partitionOf(index) === partition);

  const outcome = hasOrder(model, operations, members, core);
  if (outcome === undefined) return 'too large for brute force: could not determine whether the core is linearizable';
  if (outcome) return 'the core is linearizable';
  for (const index of minimal ? core : []) {
    const rest = core.filter((member) => member !== index);
    const isNeeded = hasOrder(model, operations, members, rest);
    if (isNeeded === undefined)
      return `too large for brute force: could not determine whether operation ${index} is needed`;
    if (!isNeeded) return `operation ${index} is not needed`;
  }
  return undefined;
}

interface ForgottenClass<I, O> {
  readonly input: I;
  readonly output: O | undefined;
  readonly count: number;
}

function hasOrder<S, I, O>(
  given: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  members: readonly number[],
  known: readonly number[],
): boolean | undefined {
  const at = (index: number) => operations[index] as Operation<I, O>;
  const model = collapseOutgrown(given, known.map(at));
  const isKnown = new Set(known);
  const forgotten = members.filter((index) => !isKnown.has(index)).map((index) => at(index).input);
  const optional = [...groupBy(forgotten, canonicalKey).values()].map((same): ForgottenClass<I, O> => {
    const input = same[0] as I;
    return { input, output: model.supposeLost?.(input), count: same.length };
  });
  const retained = known.map((index) => {
    const { input, output, call, return: end } = operations[index] as Operation<I, O>;
    const supposed = end === undefined ? model.supposeLost?.(input) : output;
    return { input, output: supposed, call, end: end ?? Number.POSITIVE_INFINITY };
  });
  const combinations = optional.reduce((product, { count }) => product * (count + 1), 1);
  const counted = new Set<number>(combinations <= MAX_COMBINATIONS ? optional.keys() : []);
  for (;;) {
    const isRelaxed = counted.size < optional.length;
    const uses = findOrder(model, retained, optional, counted, isRelaxed ? MAX_RELAXED : MAX_CONFIGURATIONS);
    // The relaxation may be unbounded, so count everything.
    if (uses === 'too much' && isRelaxed) for (const i of optional.keys()) counted.add(i);
    else if (uses === 'too much') return undefined;
    else if (uses === undefined) return false;
    else {
      const before = counted.size;
      for (const [i, used] of uses) if (used > (optional[i]?.count as number)) counted.add(i);
      if (counted.size === before) return true;
    }
  }
}

interface KnownOperation<I, O> {
  readonly input: I;
  readonly output: O | undefined;
  readonly call: number;
  readonly end: number;
}

/** The linearized known operations (a bit set), the use count of each counted class, and the state. */
interface Configuration<S> {
  readonly done: bigint;
  readonly used: readonly number[];
  readonly state: S;
  /** The path is kept to count the uses of the unlimited classes. */
  readonly parent: Configuration<S> | undefined;
  readonly by: number;
}

/**
 * Returns how often a shortest linearization uses each class of `optional`, or `undefined` if no linearization exists.
 */
function findOrder<S, I, O>(
  model: Model<S, I, O>,
  retained: readonly KnownOperation<I, O>[],
  optional: readonly ForgottenClass<I, O>[],
  counted: ReadonlySet<number>,
  limit: number,
): Map<number, number> | undefined | 'too much' {
  const due = retained.reduce(
    (bits, { end }, i) => (end < Number.POSITIVE_INFINITY ? bits | (1n << BigInt(i)) : bits),
    0n,
  );
  const zeros = optional.map(() => 0);
  const queue: Configuration<S>[] = [{ done: 0n, used: zeros, state: model.init, parent: undefined, by: -1 }];
  const seen = new Set<string>();
  for (let head = 0; head < queue.length; head++) {
    if (queue.length > limit) return 'too much';
    const current = queue[head] as Configuration<S>;
    if ((current.done & due) === due) return usesOf(current);
    const isDone = (i: number): boolean => ((current.done >> BigInt(i)) & 1n) === 1n;
    const firstEnd = retained.reduce(
      (least, { end }, i) => (isDone(i) ? least : Math.min(least, end)),
      Number.MAX_VALUE,
    );
    retained.forEach(({ input, output, call }, i) => {
      if (!isDone(i) && call <= firstEnd)
        visit(current, input, output, i, current.done | (1n << BigInt(i)), current.used);
    });
    optional.forEach(({ input, output, count }, i) => {
      const used = current.used[i] as number;
      if (counted.has(i) && used >= count) return;
      const after = counted.has(i) ? current.used.with(i, used + 1) : current.used;
      visit(current, input, output, retained.length + i, current.done, after);
    });
  }
  return undefined;

  function visit(
    parent: Configuration<S>,
    input: I,
    output: O | undefined,
    by: number,
    done: bigint,
    used: readonly number[],
  ) {
    const state = model.step(parent.state, input, output);
    if (state === undefined) return;
    const key = `${done}|${used.join()}|${model.key ? model.key(state) : canonicalKey(state)}`;
    if (seen.has(key)) return;
    seen.add(key);
    queue.push({ done, used, state, parent, by });
  }

  function usesOf(last: Configuration<S>): Map<number, number> {
    const uses = new Map<number, number>();
    for (let node: Configuration<S> | undefined = last; node !== undefined; node = node.parent) {
      if (node.by >= retained.length)
        uses.set(node.by - retained.length, (uses.get(node.by - retained.length) ?? 0) + 1);
    }
    return uses;
  }
}

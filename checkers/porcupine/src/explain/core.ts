// Shrinks a violation to a minimal core by delta debugging (Zeller and Hildebrandt 2002): forgets operations in ever
// smaller chunks as long as the rest is not linearizable. Forgetting never introduces a violation, so an operation that
// is needed once stays needed, and one final pass over single operations is enough.

import type { Model, Operation } from '../types.ts';
import { canonicalKey } from '../util/key.ts';
import { groupBy } from '../util/lists.ts';
import { sortBy } from '../util/sort.ts';
import { type Forgetting, makeForgetting } from './forgetting.ts';

interface Core {
  /** Indices into the operations of the partition. */
  readonly operations: readonly number[];
  readonly minimal: boolean;
}

/** In configurations: for all queries together, and for a single query. */
const BUDGET = 400_000;
const QUERY_BUDGET = 10_000;
const FIRST_WINDOW = 8;

/**
 * Finds a minimal core among `operations`, a partition that is not linearizable.
 *
 * @param stuck The first operation that cannot be linearized. The core is probably close to it.
 * @param hint Operations that probably form a core.
 */
export function minimalCore<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  stuck: number,
  hint: readonly number[] | undefined,
): Core {
  const forgetting = makeForgetting(model, operations, QUERY_BUDGET);
  const isRelevant = (op: number): boolean => {
    const { input, return: returned } = operations[op] as Operation<I, O>;
    return returned !== undefined || !model.readOnly?.(input, model.supposeLost?.(input));
  };
  const start =
    hint && forgetting.hasOrder(hint) === false ? hint : failingWindow(operations, stuck, isRelevant, forgetting);
  return shrink(inRemovalOrder(start, model, operations), forgetting);
}

/**
 * Read-only operations come first, because they are needed least often. The rest are grouped by input, because equal
 * inputs tend to be needed together.
 */
function inRemovalOrder<S, I, O>(
  start: readonly number[],
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
) {
  const groups = groupBy(start, (op) => {
    const { input, output, return: returned } = operations[op] as Operation<I, O>;
    const isRead = returned !== undefined && model.readOnly?.(input, output) === true;
    return isRead ? 'read-only' : canonicalKey(input);
  });
  const reads = groups.get('read-only') ?? [];
  groups.delete('read-only');
  return [...reads, ...[...groups.values()].flat()];
}

/** A window of operations before `stuck` that is not linearizable by itself, found by doubling. */
function failingWindow<I, O>(
  operations: readonly Operation<I, O>[],
  stuck: number,
  isRelevant: (op: number) => boolean,
  forgetting: Forgetting,
): number[] {
  const end = operations[stuck]?.return as number;
  // Latest return first. Operations called after `stuck` returned come last: they matter only by being too late.
  const lateness = (op: number): number => {
    const { call, return: returned = Number.POSITIVE_INFINITY } = operations[op] as Operation<I, O>;
    return call > end ? Number.NEGATIVE_INFINITY : Math.min(returned, end);
  };
  const others = [...operations.keys()].filter((op) => op !== stuck && isRelevant(op));
  const near = [stuck, ...sortBy(others, (op) => -lateness(op))];
  for (let size = FIRST_WINDOW; size < near.length && forgetting.used() < BUDGET / 2; size *= 2) {
    const subset = near.slice(0, size);
    if (forgetting.hasOrder(subset) === false) return subset;
  }
  return near;
}

function shrink(start: readonly number[], forgetting: Forgetting): Core {
  let core = [...start];
  let minimal = true;
  let size = Math.max(1, core.length >> 1);
  for (;;) {
    for (let from = 0; from < core.length;) {
      if (forgetting.used() > BUDGET) return { operations: core, minimal: false };
      const rest = [...core.slice(0, from), ...core.slice(from + size)];
      const outcome = forgetting.hasOrder(rest);
      if (outcome === false) {
        core = rest;
        continue;
      }
      if (size === 1 && outcome === undefined) minimal = false;
      from += size;
    }
    if (size === 1) return { operations: core, minimal };
    size = Math.min(size >> 1, Math.max(1, core.length >> 1));
  }
}

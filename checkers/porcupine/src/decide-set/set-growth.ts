// A grow-only set with whole-set reads. A larger read comes later and contains every smaller one, so reads alternate
// with blocks of additions: the new elements of a read were added after all smaller reads. A `contains` only tightens
// the bounds of its element's addition.
import type { byValue } from '../decide/by-value.ts';
import type { Schedule } from '../decide/schedule.ts';
import { firstToReturn, isLost, lastCalled, type Span, UNBOUNDED } from '../decide/span.ts';
import { sortBy } from '../util/sort.ts';
import type { Element } from './set-elements.ts';

export interface Read {
  readonly span: Span;
  readonly values: readonly unknown[];
}

/**
 * Schedules the operations, or returns a core. Each operation takes effect at its own start or at the latest start in
 * the earlier blocks, whichever is later. If that is after its end, it conflicts with the block order. Sorting reads by
 * size is enough, because they must form a chain under inclusion.
 */
export function placeGrowth(reads: readonly Read[], elements: ReturnType<typeof byValue<Element>>, { put }: Schedule) {
  /** The operations with the latest start: so far, and up to the last block of additions. */
  let [late, added] = [UNBOUNDED, UNBOUNDED];
  /**
   * If `late` belongs to an addition: a read that contains its element, and so orders it before the elements that the
   * read lacks.
   */
  let witness: Span | undefined;
  let smaller: Read | undefined;
  for (const read of sortBy(reads, ({ values }) => values.length)) {
    const { span, values } = read;
    const fresh: Element[] = [];
    for (const value of values) {
      const element = elements.of(value);
      if (element.add === undefined || element.lastRead === span) return [span];
      if (element.lastRead === undefined) fresh.push(element);
      element.lastRead = span;
    }
    if (smaller && values.length - fresh.length < smaller.values.length) return [smaller.span, span];
    smaller = read;
    const core = placeAdditions(fresh, span);
    if (core) return core;
    if (span.return < added.call) return [added, span];
    put(span.op, Math.max(span.call, added.call));
    if (span.call >= late.call) [late, witness] = [span, undefined];
  }
  return placeAdditions(elements.all.filter(({ add, lastRead }) => add && !lastRead));

  function placeAdditions(block: readonly Element[], read?: Span): (Span | undefined)[] | undefined {
    const [before, beforeWitness] = [late, witness];
    for (const { add = UNBOUNDED, uses } of block) {
      let [start, end] = [add, add];
      for (const use of uses) {
        if (use.found) end = firstToReturn(end, use);
        else start = lastCalled(start, use);
      }
      if (end.return < start.call) return [start, end];
      if (end.return < before.call) return [before, end, beforeWitness];
      const moment = Math.max(start.call, before.call);
      for (const { op, call, found } of uses) if (!found) put(op, call);
      if (read || !isLost(end)) put(add.op, moment); // omit a lost addition that was never observed
      for (const { op, call, found } of uses) if (found) put(op, Math.max(call, moment));
      if (start.call > late.call) [late, witness] = [start, read];
      added = late;
    }
    return undefined;
  }
}

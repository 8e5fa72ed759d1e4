// A set that only grows, with reads of the whole. The larger read comes later and contains the smaller one, so that reads and
// additions follow each other in blocks: what is new in a read was added after all reads before it. `contains`
// never has to be placed; what it saw is as if the addition itself had been called or had returned then.
import type { byValue } from '../decide/by-value.ts';
import type { Schedule } from '../decide/schedule.ts';
import { firstToReturn, isLost, lastCalled, type Span, UNBOUNDED } from '../decide/span.ts';
import { sortBy } from '../sort.ts';
import type { Element } from './set-elements.ts';

export interface Read {
  readonly span: Span;
  readonly values: readonly unknown[];
}

/**
 * Gives the operations their moments, or returns those that contradict each other. Each takes effect at its own start, or at the
 * latest of the blocks before. That is a legal order if no end is before that moment; and if one is, it contradicts the blocks.
 * Sizes are enough to sort the reads, since of two sets of which one contains the other that one is larger, or they are equal.
 */
export function placeGrowth(reads: readonly Read[], elements: ReturnType<typeof byValue<Element>>, { put }: Schedule) {
  /** Whose call is the latest start so far, and the latest up to the last block of additions. */
  let [late, added] = [UNBOUNDED, UNBOUNDED];
  /** If `late` is about an addition: a read that has its element, and so tells that it came before those that it has not. */
  let teller: Span | undefined;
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
    if (span.call >= late.call) [late, teller] = [span, undefined];
  }
  return placeAdditions(elements.all.filter(({ add, lastRead }) => add && !lastRead));

  function placeAdditions(block: readonly Element[], read?: Span): (Span | undefined)[] | undefined {
    const [before, toldBy] = [late, teller];
    for (const { add = UNBOUNDED, uses } of block) {
      const start = uses.filter(({ found }) => !found).reduce<Span>(lastCalled, add);
      const end = uses.filter(({ found }) => found).reduce<Span>(firstToReturn, add);
      if (end.return < start.call) return [start, end];
      if (end.return < before.call) return [before, end, toldBy];
      const moment = Math.max(start.call, before.call);
      for (const { op, call, found } of uses) if (!found) put(op, call);
      if (read || !isLost(end)) put(add.op, moment); // a lost addition that nobody saw is left out
      for (const { op, call, found } of uses) if (found) put(op, Math.max(call, moment));
      if (start.call > late.call) [late, teller] = [start, read];
      added = late;
    }
    return undefined;
  }
}

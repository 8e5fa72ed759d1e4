// The last operations of a partition that is watched, so that a conviction can be explained. They begin with the history, or
// at a moment when no operation was under way and none had been lost: then the states of that moment say all about the past.
import type { Operation } from './types.ts';

/** An operation and its number in the whole history. */
export interface Record<I, O> {
  readonly index: number;
  operation: Operation<I, O>;
}

export function makeKeeper<S, I, O>(init: S, most: number) {
  /** The states in which the object may have been before the first record. `undefined`: too many came since such a moment. */
  let kept: { readonly from: readonly S[]; readonly records: Record<I, O>[] } | undefined = {
    from: [init],
    records: [],
  };
  let marked: { readonly from: readonly S[]; readonly at: number } | undefined;
  return {
    add(record: Record<I, O>): void {
      if (kept === undefined || kept.records.push(record) <= most) return;
      kept = marked?.at ? { from: marked.from, records: kept.records.slice(marked.at) } : undefined;
      marked = undefined;
    },
    /** Nothing is under way or lost, and the object is in one of these states. */
    mark(from: readonly S[]): void {
      kept ??= { from, records: [] };
      marked = { from, at: kept.records.length };
    },
    kept: () => kept,
  };
}

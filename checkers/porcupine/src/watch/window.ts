// Keeps a partition's most recent operations to explain a violation. The window starts at the beginning of the history
// or at a quiescent point (nothing in flight, nothing lost), at which the possible states summarize all earlier
// operations.
import type { Operation } from '../types.ts';

/** An operation with its index in the whole history. */
export interface Record<I, O> {
  readonly index: number;
  operation: Operation<I, O>;
}

export function makeWindow<S, I, O>(init: S, limit: number) {
  /**
   * `from` lists the possible states before the first record. `undefined` if the last quiescent point is too far back.
   */
  let kept: { readonly from: readonly S[]; readonly records: Record<I, O>[] } | undefined = {
    from: [init],
    records: [],
  };
  let marked: { readonly from: readonly S[]; readonly at: number } | undefined;
  return {
    add(record: Record<I, O>): void {
      if (kept === undefined || kept.records.push(record) <= limit) return;
      kept = marked?.at ? { from: marked.from, records: kept.records.slice(marked.at) } : undefined;
      marked = undefined;
    },
    /** Records a quiescent point and its possible states. */
    mark(from: readonly S[]): void {
      kept ??= { from, records: [] };
      marked = { from, at: kept.records.length };
    },
    kept: () => kept,
  };
}

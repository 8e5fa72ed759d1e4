/**
 * Rows that take part in transactions over several shards, as in Percolator (Peng and Dabek, OSDI 2010): of each some versions are kept, and
 * a lock names the row that decides what becomes of its transaction. Each action here is done by one shard, whole or not at all.
 */
import type { Json } from '../../../harness/core/model/types.ts';

/** `at` is the moment from which on others see it. */
type Version = { readonly at: number; readonly value: Json };
/** `start` names the transaction. */
export type Lock = { readonly start: number; readonly primary: string; readonly value: Json };

type Row = {
  readonly versions: readonly Version[];
  readonly lock: Lock | null;
  /**
   * When each transaction was settled, by its start; null where it was given up. Kept for longer than versions are: a lock elsewhere may
   * still wait for it, and a late message may not bring it back.
   */
  readonly outcomes: Readonly<Record<number, number | null>>;
};

export type RowAction =
  /** What was there at that moment, as far as that is decided; without a moment: the newest there is. */
  | { readonly do: 'look'; readonly at: number | null }
  | ({ readonly do: 'lock' } & Lock)
  | { readonly do: 'settle'; readonly start: number; readonly at: number }
  /** What became of a transaction; with `force` it is given up where that is not decided yet. */
  | { readonly do: 'outcome'; readonly start: number; readonly force: boolean };

export type RowAnswer =
  | { readonly value: Json }
  | { readonly locked: Lock }
  | { readonly tooOld: true }
  | { readonly done: boolean }
  | { readonly settledAt: number | null }
  | { readonly open: true };

const empty: Row = { versions: [], lock: null, outcomes: {} };

/** @param most so many versions are kept */
export function act(
  found: Json | undefined,
  action: RowAction,
  most: number,
): { readonly answer: RowAnswer; readonly row?: Json } {
  const row = (found as unknown as Row | undefined) ?? empty;
  const changed = (answer: RowAnswer, more: Partial<Row>) => ({ answer, row: { ...row, ...more } as unknown as Json });
  switch (action.do) {
    case 'look':
      return { answer: look(row, action.at, most) };
    case 'lock': {
      const { start, primary, value } = action;
      const isFree = row.lock === null && (row.versions.at(-1)?.at ?? 0) < start && !(start in row.outcomes);
      return isFree ? changed({ done: true }, { lock: { start, primary, value } }) : { answer: { done: false } };
    }
    case 'settle': {
      const { start, at } = action;
      if (row.lock?.start !== start) return { answer: { done: typeof row.outcomes[start] === 'number' } };
      const versions = [...row.versions, { at, value: row.lock.value }].slice(-most);
      return changed({ done: true }, { versions, lock: null, outcomes: { ...row.outcomes, [start]: at } });
    }
    case 'outcome': {
      const { start, force } = action;
      const settledAt = row.outcomes[start];
      if (settledAt !== undefined) return { answer: { settledAt } };
      const isOpen = row.lock?.start === start;
      if (isOpen && !force) return { answer: { open: true } };
      return changed(
        { settledAt: null },
        { lock: isOpen ? null : row.lock, outcomes: { ...row.outcomes, [start]: null } },
      );
    }
  }
}

function look({ versions, lock }: Row, at: number | null, most: number): RowAnswer {
  if (at === null) return { value: versions.at(-1)?.value ?? null };
  if (lock !== null && lock.start <= at) return { locked: lock };
  const version = versions.findLast((one) => one.at <= at);
  return version === undefined && versions.length === most ? { tooOld: true } : { value: version?.value ?? null };
}

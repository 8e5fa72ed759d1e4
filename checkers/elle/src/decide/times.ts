// Enumerates session and real-time edges, omitting most transitive ones. Equal times are ordered within a session and
// concurrent across sessions.
import type { Transaction } from '../types.ts';

type Visit = (before: number, after: number) => void;

/** @param order The committed transactions, sorted by call. */
export function sessionOrder(transactions: readonly Transaction<unknown>[], order: readonly number[], visit: Visit) {
  const sessions = new Map<number | string, { readonly transaction: number; readonly until: number }[]>();
  for (const t of order) {
    const { process, type, call, return: returned } = transactions[t]!;
    const earlier = sessions.get(process) ?? [];
    sessions.set(process, earlier);
    // The latest predecessor is enough, unless it overlaps earlier ones.
    for (let i = earlier.length - 1; i >= 0; i--) {
      const { transaction } = earlier[i]!;
      if (transactions[transaction]!.return! > call) continue;
      visit(transaction, t);
      if (i === 0 || earlier[i - 1]!.until <= transactions[transaction]!.call) break;
    }
    if (type !== 'ok' || returned === undefined) continue;
    earlier.push({ transaction: t, until: Math.max(returned, earlier.at(-1)?.until ?? returned) });
  }
}

/** @param order The committed transactions, sorted by call. */
export function timeOrder(transactions: readonly Transaction<unknown>[], order: readonly number[], visit: Visit) {
  const completed = order
    .filter((t) => transactions[t]!.type === 'ok' && transactions[t]!.return !== undefined)
    .sort((a, b) => transactions[a]!.return! - transactions[b]!.return!);
  let finished = 0;
  let latestCall = Number.NEGATIVE_INFINITY;
  for (const t of order) {
    const { call } = transactions[t]!;
    for (; finished < completed.length && transactions[completed[finished]!]!.return! < call; finished++) {
      latestCall = Math.max(latestCall, transactions[completed[finished]!]!.call);
    }
    // Transactions that completed before `latestCall` already precede `t` transitively.
    for (let i = finished - 1; i >= 0 && transactions[completed[i]!]!.return! >= latestCall; i--)
      visit(completed[i]!, t);
  }
}

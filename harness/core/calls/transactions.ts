/** Groups the calls of each connection into transactions. */
import type { Call } from '../model/types.ts';
import { isCommit } from './effects.ts';

type Content = Pick<Call, 'label' | 'request'>;

export interface Transaction {
  readonly calls: readonly Call[];
  /**
   * It began with an SQL `BEGIN`, so the server undoes it if the caller dies. Otherwise only its end was seen, and each of its
   * statements may have been committed by itself.
   */
  readonly isAtomic: boolean;
}

export const isSql = ({ protocol }: Pick<Call, 'protocol'>): boolean => protocol === 'postgres' || protocol === 'mysql';

const begins = ({ label }: Content): boolean => /^(BEGIN|MULTI)\b/.test(label);

export const endsTransaction = (call: Content): boolean =>
  isCommit(call) || /; COMMIT$/.test(call.label) || (/ROLLBACK$/.test(call.label) && !/\bto\b/i.test(call.request));

/** Whether the call does nothing but begin or end a transaction. */
export const isBoundary = (call: Content): boolean =>
  !call.label.includes(';') && (begins(call) || endsTransaction(call));

/** Whether the call only steers its connection or transaction, and neither reads nor writes data. */
export const isControl = (call: Call): boolean =>
  isBoundary(call) ||
  (isSql(call) && /^(SAVEPOINT|RELEASE|ROLLBACK|(RE)?SET|USE|DISCARD|DEALLOCATE)$/.test(call.label));

/** The transaction of each call that is in one, by the call's ID. `calls` are in the order in which they were sent. */
export function transactionsOf(calls: readonly Call[]): ReadonlyMap<number, Transaction> {
  const found = new Map<number, Transaction>();
  const open = new Map<number, Call[]>();
  const close = (members: readonly Call[]): void => {
    const transaction = { calls: members, isAtomic: members.slice(0, 1).some((call) => isSql(call) && begins(call)) };
    for (const { id } of members) found.set(id, transaction);
  };
  for (const call of calls) {
    const members = begins(call) ? [] : (open.get(call.connection) ?? []);
    open.set(call.connection, members);
    members.push(call);
    if (!endsTransaction(call)) continue;
    close(members);
    open.delete(call.connection);
  }
  for (const members of open.values()) if (members.some(begins)) close(members);
  return found;
}

/** Filters calls. The beginning and the end of a transaction go when the last of its statements goes. */
export function withTheirTransactions<Item extends Call>(
  calls: readonly Item[],
  isKept: (call: Item) => boolean,
): readonly Item[] {
  const transactions = transactionsOf(calls);
  const kept = new Set(calls.filter(isKept).map(({ id }) => id));
  return calls.filter((call) => {
    const statements = isBoundary(call) ? transactions.get(call.id)?.calls.filter((other) => !isBoundary(other)) : [];
    return statements?.length ? statements.some(({ id }) => kept.has(id)) : kept.has(call.id);
  });
}

/** An SQL statement up to its first value or comment, which tells apart statements with one label. Empty for other calls. */
export function stemOf(call: Pick<Call, 'protocol' | 'request'>): string {
  if (!isSql(call)) return '';
  const value = call.protocol === 'mysql' ? /['"?…]|\w*\d|--|\/\*/ : /['$…]|\w*\d|--|\/\*/;
  return call.request.slice(0, 200).split(value, 1)[0] ?? '';
}

// The bank workload (jepsen.tests.bank): transfers move money between accounts, and every read of all accounts must
// show the same total. As in Jepsen, an account missing from a read is not an anomaly in itself, but can make the total
// wrong.
import type { Anomaly, Key, Transaction } from '../types.ts';
import { type DerivedResult, resultOf } from './result.ts';

/** `['transfer', from, to, amount]` or `['r', account, balance]`. The balance is `null` if the account has no row. */
export type BankOp = readonly ['transfer', Key, Key, number] | readonly ['r', Key, number | null];

/** Options for `checkBank`. */
export interface BankOptions {
  /** All accounts. */
  readonly accounts: readonly Key[];
  /** The expected sum of all balances. */
  readonly total: number;
  /** Whether accounts may be overdrawn. Default: false. */
  readonly negativeBalances?: boolean | undefined;
  /** The maximum number of anomalies to report per type. Default: 8. */
  readonly most?: number | undefined;
}

/**
 * Checks the committed read-only transactions of a bank history. For each, it reports the first of these that applies:
 * `internal` (two balances for one account), `unexpected-key`, `nil-balance`, `wrong-total`, `negative-value`.
 */
export function checkBank(transactions: readonly Transaction<BankOp>[], options: BankOptions): DerivedResult {
  const accounts = new Set(options.accounts);
  const anomalies: Anomaly[] = [];
  let checked = 0;
  for (const [index, { type, ops }] of transactions.entries()) {
    if (type !== 'ok' || ops.length === 0) continue;
    const reads = ops.filter((op) => op[0] === 'r');
    if (reads.length < ops.length) continue;
    checked += 1;
    const anomaly = firstAnomaly(reads, accounts, options);
    if (anomaly !== undefined) {
      anomalies.push({ type: anomaly.type, transactions: [index], message: `T${index} ${anomaly.message}` });
    }
  }
  return resultOf(anomalies, checked, options.most);
}

function firstAnomaly(
  reads: readonly (readonly ['r', Key, number | null])[],
  accounts: ReadonlySet<Key>,
  { total, negativeBalances = false }: BankOptions,
): { type: string; message: string } | undefined {
  const balances = new Map<Key, number | null>();
  for (const [, account, balance] of reads) {
    const before = balances.get(account);
    if (before !== undefined && before !== balance) {
      return { type: 'internal', message: `read both ${before} and ${balance} in ${account}` };
    }
    balances.set(account, balance);
  }
  const known = [...balances.values()].filter((balance) => balance !== null);
  const unknownAccounts = [...balances.keys()].filter((account) => !accounts.has(account));
  if (unknownAccounts.length > 0)
    return { type: 'unexpected-key', message: `read ${unknownAccounts.join(', ')}, which is not a known account` };
  if (known.length < balances.size) {
    const empty = [...balances].filter(([, balance]) => balance === null).map(([account]) => account);
    return { type: 'nil-balance', message: `read no balance in ${empty.join(', ')}` };
  }
  const sum = known.reduce((all, balance) => all + balance, 0);
  if (sum !== total) return { type: 'wrong-total', message: `read a total of ${sum} instead of ${total}` };
  const overdrawn = [...balances].find(([, balance]) => balance !== null && balance < 0);
  if (overdrawn !== undefined && !negativeBalances) {
    return { type: 'negative-value', message: `read ${overdrawn[1]} in ${overdrawn[0]}, which may not be overdrawn` };
  }
  return undefined;
}

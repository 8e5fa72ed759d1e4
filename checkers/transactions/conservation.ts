/**
 * Checks that transfers conserve the total: every read of all accounts must have the same sum. A read that sees only one side of
 * a transfer has a different sum (read skew).
 */
import { sum } from 'es-toolkit';
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';

export interface ConservationOptions {
  /** The expected sum of all balances. Default: the sum in the first read. */
  readonly total?: number;
  /** The actions that read all accounts. Default: `read` and `snapshot`. */
  readonly reads?: readonly string[];
  /** Whether a balance may be negative. Default: true. */
  readonly mayBeNegative?: boolean;
}

const name = 'conservation';

export const conservation = ({
  total,
  reads = ['read', 'snapshot'],
  mayBeNegative = true,
}: ConservationOptions = {}): Checker => ({
  name,
  check({ operations }: History): Verdict {
    const seen = operations.flatMap((operation) => {
      const balances = reads.includes(operation.action) ? balancesIn(operation) : undefined;
      return balances === undefined ? [] : [{ operation, balances }];
    });
    if (seen[0] === undefined) return unknown(name, 'no read returned the balances of the accounts');
    const expected = total ?? sum(seen[0].balances);
    const anomalies = seen.flatMap(({ operation: { index, node, returnedAt }, balances }): Anomaly[] => {
      const at = returnedAt === undefined ? {} : { at: returnedAt };
      const actual = sum(balances);
      const read = `the read of all accounts at ${node} (operation ${index})`;
      if (actual !== expected) {
        const because = `Wrong total: ${read} has a total of ${actual}, not ${expected}.`;
        return [{ name: 'wrong-total', because, operations: [index], ...at }];
      }
      const negative = mayBeNegative ? [] : balances.filter((balance) => balance < 0);
      if (negative.length === 0) return [];
      const because = `Negative balance: ${read} has a balance of ${negative[0]}.`;
      return [{ name: 'negative-balance', because, operations: [index], values: negative, ...at }];
    });
    const text = `${seen.length} reads of all accounts, ${anomalies.length} of them wrong`;
    if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
    return valid(name, text);
  },
});

/** Accepts an object of balances, a list of balances, or a list of `[account, balance]`. */
function balancesIn({ completion }: Operation): readonly number[] | undefined {
  if (completion.type !== 'ok' || typeof completion.output !== 'object' || completion.output === null) return undefined;
  const values = Object.values(completion.output as Readonly<Record<string, Json>>).map((value) =>
    Array.isArray(value) ? (value as readonly Json[])[1] : value,
  );
  return values.every((value): value is number => typeof value === 'number') ? values : undefined;
}

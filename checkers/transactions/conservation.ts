/**
 * Conservation of a total: transfers move amounts and make none, so every read of all accounts at once has the same sum. A read
 * that saw half of a transfer, or a snapshot that was taken while one was under way, has another (read skew).
 */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';

export interface ConservationOptions {
  /** What the sum is; where absent, what the first read says. */
  readonly total?: number;
  /** The actions that read all accounts. */
  readonly reads?: readonly string[];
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
    const expected = total ?? (seen[0] === undefined ? undefined : sum(seen[0].balances));
    if (expected === undefined) return unknown(name, 'no read of the accounts was answered');
    const anomalies = seen.flatMap(({ operation: { index, node, returnedAt }, balances }): Anomaly[] => {
      const at = returnedAt === undefined ? {} : { at: returnedAt };
      const found = sum(balances);
      const wrong = found !== expected ? `has a total of ${found}, not ${expected}` : undefined;
      const negative = !mayBeNegative && balances.some((balance) => balance < 0) ? 'has a negative balance' : undefined;
      const what = wrong ?? negative;
      if (what === undefined) return [];
      const because = `The read of all accounts at ${node} (operation ${index}) ${what}.`;
      return [{ name: wrong === undefined ? 'negative-balance' : 'wrong-total', because, operations: [index], ...at }];
    });
    const text = `${seen.length} reads of all accounts, ${anomalies.length} of them wrong`;
    if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
    return valid(name, text);
  },
});

const sum = (balances: readonly number[]): number => balances.reduce((all, balance) => all + balance, 0);

/** An object of balances, a list of them, or a list of `[account, balance]`. */
function balancesIn({ completion }: Operation): readonly number[] | undefined {
  if (completion.type !== 'ok' || typeof completion.output !== 'object' || completion.output === null) return undefined;
  const values = Object.values(completion.output as Readonly<Record<string, Json>>).map((value) =>
    Array.isArray(value) ? (value as readonly Json[])[1] : value,
  );
  return values.every((value): value is number => typeof value === 'number') ? values : undefined;
}

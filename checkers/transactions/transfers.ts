/**
 * Detects acknowledged transfers that were lost or applied twice. The total stays right if both sides of a transfer are lost, so
 * each final balance is compared with the account's transfers. A transfer with an unknown outcome may or may not count.
 */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';

export interface TransfersOptions {
  /** The initial balance of each account. Required. */
  readonly initial: number;
}

const name = 'transfers';

interface Bounds {
  min: number;
  max: number;
}

/** @example transfers({ initial: 100 }) */
export const transfers = ({ initial }: TransfersOptions): Checker => ({
  name,
  check({ operations }: History): Verdict {
    const reads = operations.filter(
      ({ action, phase, completion }) => action === 'read' && phase === 'final' && completion.type === 'ok',
    );
    if (reads.length === 0) return unknown(name, 'the accounts were not read at the end');
    const expected = boundsOf(operations, initial);
    const anomalies = reads.flatMap((read): Anomaly[] => {
      const output = read.completion.type === 'ok' ? read.completion.output : null;
      if (typeof output !== 'object' || output === null) {
        const because = `Wrong balance: ${read.node} returned ${JSON.stringify(output)} instead of the balances in the final read (operation ${read.index}).`;
        return [{ name: 'wrong-balance', because, operations: [read.index] }];
      }
      return Object.entries(output).flatMap(([account, balance]: [string, Json]) => {
        const { min, max } = expected.get(account) ?? { min: initial, max: initial };
        if (typeof balance === 'number' && balance >= min && balance <= max) return [];
        const range = min === max ? `${min}` : `${min} to ${max}`;
        const because = `Wrong balance: ${read.node} returned ${balance} for ${account} in the final read (operation ${read.index}), but its transfers give ${range}.`;
        return [{ name: 'wrong-balance', because, operations: [read.index], keys: [account], values: [balance] }];
      });
    });
    const text = `${expected.size} accounts in ${reads.length} final reads, ${anomalies.length} wrong balances`;
    return anomalies.length > 0 ? invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`) : valid(name, text);
  },
});

function boundsOf(operations: readonly Operation[], initial: number): ReadonlyMap<string, Bounds> {
  const accounts = new Map<string, Bounds>();
  const move = (account: string, by: number, certain: boolean): void => {
    const bounds = accounts.get(account) ?? { min: initial, max: initial };
    accounts.set(account, bounds);
    if (certain || by < 0) bounds.min += by;
    if (certain || by > 0) bounds.max += by;
  };
  for (const { action, input, completion } of operations) {
    if (action !== 'transfer' || completion.type === 'fail') continue;
    const [from, to, amount] = input as readonly [string, string, number];
    move(from, -amount, completion.type === 'ok');
    move(to, amount, completion.type === 'ok');
  }
  return accounts;
}

/**
 * Transfers that were acknowledged and are not in the accounts at the end, or are there twice. A total can be right although both sides of
 * a transfer are gone, so each account is held against all that moved to it and from it; what nobody answered may be in it or not.
 */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';

export interface TransfersOptions {
  /** What each account has at first. */
  readonly initial: number;
}

const name = 'transfers';

interface Bounds {
  least: number;
  most: number;
}

export const transfers = ({ initial }: TransfersOptions): Checker => ({
  name,
  check({ operations }: History): Verdict {
    const reads = operations.filter(
      ({ action, phase, completion }) => action === 'read' && phase === 'final' && completion.type === 'ok',
    );
    if (reads.length === 0) return unknown(name, 'the accounts were not read at the end');
    const expected = boundsOf(operations, initial);
    const anomalies = reads.flatMap((read): Anomaly[] => {
      const balances = Object.entries(read.completion.type === 'ok' ? (read.completion.output as object) : {});
      return balances.flatMap(([account, balance]: [string, Json]) => {
        const { least, most } = expected.get(account) ?? { least: initial, most: initial };
        if (typeof balance === 'number' && balance >= least && balance <= most) return [];
        const should = least === most ? `${least}` : `${least} to ${most}`;
        const because = `At the end ${account} has ${balance}, and by all that was answered it should have ${should} (operation ${read.index} at ${read.node}).`;
        return [{ name: 'wrong-balance', because, operations: [read.index] }];
      });
    });
    const text = `${expected.size} accounts in ${reads.length} last reads, ${anomalies.length} wrong balances`;
    return anomalies.length > 0 ? invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`) : valid(name, text);
  },
});

function boundsOf(operations: readonly Operation[], initial: number): ReadonlyMap<string, Bounds> {
  const accounts = new Map<string, Bounds>();
  const move = (account: string, by: number, certain: boolean): void => {
    const bounds = accounts.get(account) ?? { least: initial, most: initial };
    accounts.set(account, bounds);
    if (certain || by < 0) bounds.least += by;
    if (certain || by > 0) bounds.most += by;
  };
  for (const { action, input, completion } of operations) {
    if (action !== 'transfer' || completion.type === 'fail') continue;
    const [from, to, amount] = input as readonly [string, string, number];
    move(from, -amount, completion.type === 'ok');
    move(to, amount, completion.type === 'ok');
  }
  return accounts;
}

/** What holders promise where nothing is wrong but messages that come twice. Only the simulator's times are exact enough to tell. */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import { field, numberField } from '../../parts/fields.ts';

const isFaultless = ({ header, faults }: History): boolean =>
  header.world === 'sim' && faults.every(({ nemesis }) => nemesis === 'duplicate');

/** For a message there and one back. */
const slackOf = (history: History): Nanos => milliseconds(160) + 2 * longestStall(history);

const tokenOf = ({ completion }: Operation): number =>
  completion.type === 'ok' ? numberField(completion.output, 'token', 0) : 0;

/** Who gives up waiting says so: a lease that nobody has heard of is not left to run out. */
export const abandoned = breaches({
  ...{ name: 'abandoned', anomaly: 'granted-to-nobody', what: 'leases without a fault' },
  cases(history) {
    if (!isFaultless(history)) return [];
    const heard = new Set(history.operations.filter(({ action }) => action === 'acquire').map(tokenOf));
    const grantedAt = new Map<number, Nanos>();
    return history.events.flatMap(({ name, at, data = null }) => {
      const token = numberField(data, 'token', 0);
      if (name === 'granted') grantedAt.set(token, at);
      if (name !== 'expired' && name !== 'released') return [];
      const isBrief = at - (grantedAt.get(token) ?? at) < slackOf(history);
      const breach = `Nobody heard of the lease with token ${token}, and it kept ${field(data, 'key')} locked all the same.`;
      return [{ at, breach: heard.has(token) || isBrief ? undefined : breach }];
    });
  },
});

/** A holder acts under the token that it was granted, and begins nothing when that lease is over. */
export const underLease = breaches({
  ...{ name: 'under-lease', anomaly: 'acted-without-lease', what: 'writes and releases without a fault' },
  cases(history) {
    if (!isFaultless(history)) return [];
    const held = new Map<string, { readonly token: number; readonly until: Nanos }>();
    return history.operations.flatMap((operation) => {
      const { action, completion, process, key, index, node, calledAt, returnedAt = calledAt } = operation;
      if (completion.type !== 'ok' || action === 'read') return [];
      const [session, token] = [`${process} ${key}`, tokenOf(operation)];
      if (action === 'acquire') {
        held.set(session, { token, until: returnedAt + milliseconds(numberField(completion.output, 'ttlMs', 0)) });
        return [];
      }
      const lease = held.get(session);
      const breach = `${node} performed \`${action}\` under token ${token}, which it did not hold then.`;
      return [
        {
          at: calledAt,
          operations: [index],
          breach: lease?.token === token && calledAt <= lease.until ? undefined : breach,
        },
      ];
    });
  },
});

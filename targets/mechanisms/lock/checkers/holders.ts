/** Checks on holders in runs whose only fault is message duplication. They need the simulator's exact timing. */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import { field, numberField } from '../../parts/fields.ts';

const isFaultFree = ({ header, faults }: History): boolean =>
  header.world === 'sim' && faults.every(({ nemesis }) => nemesis === 'duplicate');

/** Allows for one round trip. */
const slackOf = (history: History): Nanos => milliseconds(160) + 2 * longestStall(history);

const tokenOf = ({ completion }: Operation): number =>
  completion.type === 'ok' ? numberField(completion.output, 'token', 0) : 0;

/**
 * A holder that stops waiting cancels its request, so a lease that no client received must not run until it expires.
 */
export const abandoned = breaches({
  name: 'abandoned',
  anomaly: 'granted-to-nobody',
  what: 'leases in a fault-free run',
  cases(history) {
    if (!isFaultFree(history)) return [];
    const received = new Set(history.operations.filter(({ action }) => action === 'acquire').map(tokenOf));
    const grantedAt = new Map<number, Nanos>();
    return history.events.flatMap(({ name, at, data = null }) => {
      const token = numberField(data, 'token', 0);
      if (name === 'granted') grantedAt.set(token, at);
      if (name !== 'expired' && name !== 'released') return [];
      const isBrief = at - (grantedAt.get(token) ?? at) < slackOf(history);
      const breach = `No client received the lease with token ${token}, but it kept ${field(data, 'key')} locked.`;
      return [{ at, breach: received.has(token) || isBrief ? undefined : breach }];
    });
  },
});

/** A holder uses the token that it was granted, and starts no operation after the lease has expired. */
export const underLease = breaches({
  name: 'under-lease',
  anomaly: 'acted-without-lease',
  what: 'writes and releases in a fault-free run',
  cases(history) {
    if (!isFaultFree(history)) return [];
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
      const breach = `${node} performed \`${action}\` with token ${token} without holding that lease.`;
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

/**
 * Divides a run among its faults. An incident is a fault with all that begin before clients are seen to be served again. Only what
 * happens in an incident of one fault can be counted under that fault.
 */

import type { Fault, Nanos } from '../model/types.ts';
import { countWhile } from '../util/sorted.ts';
import type { Outage, Requests } from './outages.ts';

export interface Incident {
  /** Earliest first. */
  readonly faults: readonly [Fault, ...Fault[]];
  readonly from: Nanos;
  readonly healedAt: Nanos;
  /** When the first request since then had succeeded. Infinite if none has. */
  readonly recoveredAt: Nanos;
}

/**
 * @param proofs the requests whose success shows a recovery
 * @param outages those of all requests
 */
export function incidentsOf(
  faults: readonly Fault[],
  proofs: Requests,
  outages: readonly Outage[],
  endedAt: Nanos,
): Incident[] {
  const incidents: Incident[] = [];
  for (const fault of faults.toSorted((a, b) => a.from - b.from)) {
    const last = incidents.at(-1);
    const { from, until = endedAt } = fault;
    // A request that was on its way when the fault began shows nothing about the time before.
    const isInOutage = outages.some((outage) => outage.from < from - proofs.slowAnswer && outage.between.to > from);
    const joined = last !== undefined && (last.recoveredAt > from || isInOutage) ? incidents.pop() : undefined;
    const healedAt = Math.max(until, joined?.healedAt ?? 0);
    incidents.push({
      faults: joined === undefined ? [fault] : [...joined.faults, fault],
      from: joined?.from ?? from,
      healedAt,
      recoveredAt: firstSuccessSince(proofs, healedAt),
    });
  }
  return incidents;
}

function firstSuccessSince({ served }: Requests, since: Nanos): Nanos {
  let first = Number.POSITIVE_INFINITY;
  for (let position = countWhile(served, ({ calledAt }) => calledAt < since); ; position++) {
    const operation = served[position];
    if (operation === undefined || operation.calledAt >= first) return first;
    first = Math.min(first, operation.returnedAt ?? first);
  }
}

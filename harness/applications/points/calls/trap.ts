/** Describes a recorded call so that a trap finds it again in another request, beside any background work. */

import { isAmong } from '#harness/core/calls/match';
import { isBoundary } from '#harness/core/calls/transactions';
import type { CallFault, CallPoint } from '#harness/core/faults/cluster';
import { serviceOf } from '#harness/core/faults/topology';
import { defined } from '#harness/core/util/defined';
import { type Batch, lastOf, namesOf } from './batches.ts';
import { type NumberedCall, type OwnCall, signatureOf } from './traffic.ts';

/** A fault at one of the calls of a recorded request. */
export interface CallSite {
  readonly fault: CallFault;
  readonly call: OwnCall;
  readonly calls: readonly OwnCall[];
  /** For a commit: the write that it is named after. */
  readonly write?: OwnCall | undefined;
  readonly holdsReply?: true | undefined;
}

/** The site of a fault at a batch, with its names: `api/hold/db:COMMIT(INSERT orders)` and `db: COMMIT(INSERT orders)`. */
export function siteOf(batch: Batch, calls: readonly NumberedCall[], fault: CallFault, holdsReply?: true) {
  const { idOf, textOf, writeOf } = namesOf(calls, () => false);
  const call = fault === 'kill-after' || fault === 'lose-reply' ? lastOf(batch) : batch[0];
  const caller = serviceOf(call.from);
  const site: CallSite = { fault, call, calls, write: writeOf(call), holdsReply };
  return {
    site,
    caller,
    id: `${caller}/${fault}${holdsReply ? '-reply' : ''}/${serviceOf(call.to)}:${idOf(call)}`,
    text: textOf(batch),
  };
}

/** @param key of the request that is to be trapped */
export function trapOf({ call, calls, fault, write, holdsReply }: CallSite, key: string): CallPoint {
  const before = (one: OwnCall): readonly OwnCall[] =>
    calls.slice(0, calls.indexOf(one)).filter(({ transaction }) => transaction && transaction === one.transaction);
  const earlier = before(call);
  const marked = earlier.findLast(({ hasKey, isPoll }) => hasKey || isPoll);
  const unmarked = isBoundary(call) ? earlier.findLast((other) => !isBoundary(other)) : undefined;
  const anchor = call.hasKey || call.isPoll ? undefined : (write ?? marked ?? unmarked);
  const counted = calls.filter(
    (other) =>
      isLike(other, call) &&
      !isAmong(other.request, call.except) &&
      (anchor === undefined || before(other).some((one) => isLike(one, anchor))),
  );
  const matching = ({ label, hasKey, isPoll, stem }: OwnCall) => ({
    label,
    ...defined({ contains: hasKey ? key : stem }),
    ...(isPoll && { skipEmpty: true }),
  });
  return {
    from: serviceOf(call.from),
    to: serviceOf(call.to),
    ...matching(call),
    occurrence: counted.indexOf(call) + 1,
    fault,
    ...defined({ holdsReply, except: call.except, after: anchor && matching(anchor) }),
  };
}

/** Whether a trap that looks for `wanted` counts the call. */
const isLike = (call: OwnCall, wanted: OwnCall): boolean =>
  signatureOf(call) === signatureOf(wanted) &&
  (wanted.hasKey ? call.hasKey : call.request.includes(wanted.stem ?? '')) &&
  !(wanted.isPoll && call.isEmpty);

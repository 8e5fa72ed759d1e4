/** Chooses the calls before which a request is held. */

import { isSql } from '#harness/core/calls/transactions';
import type { Call } from '#harness/core/model/types';
import { type Batch, batchesOf, isEffect, isRead, mayWrite } from '../calls/batches.ts';
import { type NumberedCall, tableOf } from '../calls/traffic.ts';
import { type Execution, type FlowPoint, injectionOf } from '../model.ts';

export interface Hold {
  readonly batch: Batch;
  /** The hold whose try shows whether this one is needed. */
  readonly after?: Batch;
  readonly holdsReply?: true;
}

const lockingRead = /\bFOR (NO KEY |KEY )?(UPDATE|SHARE)\b|\bLOCK IN SHARE MODE\b|\b(pg_advisory\w*_lock|GET_LOCK)/i;

export const mayLock = (call: Call): boolean => mayWrite(call) || (isSql(call) && lockingRead.test(call.request));

/** An ORM lists so many columns that a `FOR UPDATE` at the end may not be recorded. */
const isCutOff = ({ request }: Call): boolean => request.endsWith('…');

/** The edges, and in each transaction every statement that takes one more lock. */
export function holdsOf(calls: readonly NumberedCall[]): readonly Hold[] {
  const edges = edgesOf(calls);
  const locks = edges
    .filter((batch) => isSql(batch[0]) && batch.some(({ label }) => label.endsWith('COMMIT')))
    .flatMap((commit) =>
      batchesOf(calls)
        .filter(
          (batch) =>
            batch[0].transaction === commit[0].transaction && batch.some((call) => mayLock(call) || isCutOff(call)),
        )
        .filter(([call], index) => index > 0 && !call.isPoll && !edges.some(([edge]) => edge === call))
        .map((batch, index, all) => ({ batch, after: all[index - 1] ?? commit })),
    );
  return [...edges.map((batch) => ({ batch })), ...locks];
}

/**
 * A process often has one connection to Redis, so an eviction would wait behind a held fill. Holding the reply to the query before
 * the fill lets the eviction overtake it.
 */
export function holdsBeforeFills(calls: readonly NumberedCall[]): readonly Hold[] {
  const batches = batchesOf(calls);
  const queries = batches.flatMap((fill, index) =>
    fill[0].protocol === 'redis' && isEffect(fill)
      ? batches
          .slice(0, index)
          .filter((batch) => batch[0].protocol !== 'redis' && isRead(batch))
          .slice(-1)
      : [],
  );
  return [...new Set(queries)].map((batch) => ({ batch, holdsReply: true }));
}

/**
 * Before its commit, a transaction has all of its locks. If the other request does not wait then, the two cannot deadlock. If it
 * does, the locks are tried in order, up to the first at which it waits: that is where it has the most locks of its own.
 */
export function needsNextHold(point: FlowPoint, tried: Execution): boolean {
  return point.unless === undefined ? hasWaited(point, tried) : !hasWaited(point, tried);
}

/** Whether the second request of a race was answered only after the first was released. */
export const hasWaited = (point: FlowPoint, { operations, injected }: Execution): boolean =>
  (operations[injectionOf(point)?.meanwhile ?? -1]?.returnedAt ?? 0) > (injected?.healedAt ?? 0);

/**
 * Every write outside a transaction, and the first write and the commit of each one. A write to a table that the request has read
 * counts as the first, because an application may touch a session or a counter before it reads what it will change.
 */
function edgesOf(calls: readonly NumberedCall[]): readonly Batch[] {
  function isFirstWrite(call: NumberedCall): boolean {
    const writes = calls.filter((other) => other.transaction === call.transaction && mayWrite(other));
    return (
      isSql(call) &&
      call.transaction !== undefined &&
      (writes.find((write) => followsRead(write, calls)) ?? writes[0]) === call
    );
  }
  const batches = batchesOf(calls).filter(([{ isPoll }]) => !isPoll);
  // Requests often share one connection to Redis. The second then waits behind a held write, and only a held read lets both read first.
  function isSharedRead(batch: Batch, index: number): boolean {
    const next = batches.slice(index + 1).find(([{ connection }]) => connection === batch[0].connection);
    return batch[0].protocol === 'redis' && next !== undefined && isEffect(next);
  }
  return batches.filter((batch, index) => isEffect(batch) || batch.some(isFirstWrite) || isSharedRead(batch, index));
}

export const followsRead = (write: Call, calls: readonly Call[]): boolean =>
  calls.slice(0, calls.indexOf(write)).some((call) => !mayWrite(call) && tableOf(call) === tableOf(write));

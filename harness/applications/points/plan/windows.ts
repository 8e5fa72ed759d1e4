/** The window that each fault at a call opens: whether another point opens it too, and how likely it is to hide a bug. */

import { isCommit } from '#harness/core/calls/effects';
import { isControl, isSql } from '#harness/core/calls/transactions';
import { type CallFault, stubFaults } from '#harness/core/faults/cluster';
import type { Nanos } from '#harness/core/model/types';
import { type Batch, endOf, isEffect, isRead, lastOf, mayLast, mayWrite, precedes } from '../calls/batches.ts';
import type { NumberedCall } from '../calls/traffic.ts';

/** What one node did for a request. */
export interface Timeline {
  readonly batches: readonly Batch[];
  /** When it answered the client or another service. A kill before and after that differ. */
  readonly answers: readonly Nanos[];
  /** It does several things at once, so the order of its calls may be another next time. */
  readonly isConcurrent: boolean;
  isRare(batch: Batch): boolean;
  textOf(batch: Batch): string;
}

export interface Window {
  readonly fault: CallFault;
  /** The call of the batch that the trap waits for. */
  readonly call: NumberedCall;
  /** What happened to the caller, such as "killed after `db: COMMIT`, before `redis: LPUSH`". */
  readonly text: string;
  readonly rank: number;
  /** Another point opens the same window. */
  readonly isMerged: boolean;
}

/** Commits and calls to other services, then the other writes and the kills around all effects, then reads. */
const [likely, possible, unlikely] = [0, 1, 2];

export function windowsOf(batch: Batch, timeline: Timeline): readonly Window[] {
  // A poll was sent before the request came.
  const onRequest = batch[0].isPoll
    ? []
    : [killBefore(batch, timeline), hold(batch, timeline), ...refusals(batch, timeline)];
  return [...onRequest, ...loseReply(batch, timeline), killAfter(batch, timeline)];
}

const between = ({ textOf }: Timeline, after: Batch | undefined, before: Batch | undefined): string =>
  [after && `after \`${textOf(after)}\``, before && `before \`${textOf(before)}\``].filter(Boolean).join(', ');

const isData = (batch: Batch): boolean => !batch.every(isControl) || mayLast(batch);
const previousOf = (batch: Batch, { batches }: Timeline, fits: (other: Batch) => boolean): Batch | undefined =>
  batches.findLast((other) => precedes(other, batch) && fits(other));
const nextOf = (batch: Batch, { batches }: Timeline, fits: (other: Batch) => boolean): Batch | undefined =>
  batches.find((other) => precedes(batch, other) && fits(other));

/** Between two calls that may last, all kills leave the same state. The latest one stands for them. */
function killBefore(batch: Batch, timeline: Timeline): Window {
  const lasting = previousOf(batch, timeline, mayLast);
  const isHandover = lasting !== undefined && (isEffect(lasting) || lasting[0].to !== batch[0].to);
  return {
    fault: 'kill-before',
    call: batch[0],
    text: `killed ${between(timeline, lasting ?? previousOf(batch, timeline, isData), batch)}`,
    rank: isHandover ? likely : isEffect(batch) ? possible : unlikely,
    isMerged: !mayLast(batch),
  };
}

function killAfter(batch: Batch, timeline: Timeline): Window {
  const { batches, answers, isConcurrent, isRare } = timeline;
  const next = nextOf(batch, timeline, mayLast);
  const isLikeNext =
    next !== undefined &&
    !isConcurrent &&
    // A rare call and its neighbor are tried with different inputs.
    !isRare(batch) &&
    !isRare(next) &&
    !next[0].isPoll &&
    !answers.some((at) => at > endOf(batch) && at < next[0].sentAt);
  const isOnlyKill = !batches.some(mayLast) && batch === batches.findLast(isData);
  return {
    fault: 'kill-after',
    call: lastOf(batch),
    text: `killed ${between(timeline, batch, next)}`,
    rank: !isEffect(batch) ? unlikely : isConcurrent && next !== undefined ? possible : likely,
    isMerged: mayLast(batch) ? isLikeNext : !isOnlyKill,
  };
}

/** Whichever statement of a transaction loses its reply, the server rolls back. Only a call to someone else in between matters. */
function loseReply(batch: Batch, timeline: Timeline): readonly Window[] {
  const call = batch.findLast(({ isOneWay }) => !isOneWay);
  if (call === undefined) return [];
  const { transaction, to, isPush } = call;
  const isInside = (other: Batch): boolean => other[0].transaction === transaction && isData(other) && !mayLast(other);
  const next = nextOf(batch, timeline, (other) => (other[0].to === to ? isInside(other) : mayLast(other)));
  const isLikeNext = transaction?.isAtomic === true && !mayLast(batch) && next !== undefined && isInside(next);
  return [
    {
      fault: 'lose-reply',
      call,
      text: `lost ${isPush ? '' : 'the reply to '}\`${timeline.textOf(batch)}\``,
      rank: isEffect(batch) ? (call.isPoll ? possible : likely) : isSql(call) ? unlikely : possible,
      isMerged: !isData(batch) || (isLikeNext && !timeline.isRare(next)),
    },
  ];
}

/** After a write of a transaction, the next write holds nothing new back: the hold at the commit stands for it. */
function hold(batch: Batch, timeline: Timeline): Window {
  const [call] = batch;
  const previous = previousOf(batch, timeline, isData);
  const inTransaction = previousOf(batch, timeline, (one) => one[0].transaction === call.transaction && isData(one));
  const isWriting = batch.some(mayWrite);
  const isFurtherWrite = call.transaction?.isAtomic === true && isWriting && inTransaction?.some(mayWrite) === true;
  const isRace = (isWriting && previous !== undefined && isRead(previous)) || (isCommit(call) && isEffect(batch));
  return {
    fault: 'hold',
    call,
    text: `held ${between(timeline, previous, batch)}`,
    rank: isRace ? likely : isWriting && previous !== undefined ? possible : unlikely,
    isMerged: !isData(batch) || (isFurtherWrite && !mayLast(batch) && previous?.[0].to === call.to),
  };
}

const refusals = (batch: Batch, { textOf }: Timeline): readonly Window[] =>
  (batch[0].isToStub ? stubFaults : []).map((fault) => ({
    fault,
    call: batch[0],
    text: `got a ${fault.slice(-3)} for \`${textOf(batch)}\``,
    rank: likely,
    isMerged: false,
  }));

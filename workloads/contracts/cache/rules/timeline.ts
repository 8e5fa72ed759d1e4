/** Sorts a history by key. */

import type { Interval } from '#harness/core/measure/phases';
import type { StubExchange } from '#harness/core/measure/stub-traffic';
import { wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { countWhile, firstAfter, largestSoFar } from '#harness/core/util/sorted';
import type { Dependency } from '../../parts/dependency/dependency.ts';
import { requestsTo } from '../../parts/dependency/dependency.ts';
import { requestsByKey } from '../../parts/dependency/forwarding.ts';
import { keysOf } from '../../parts/dependency/keys.ts';
import { endOf, isOk } from '../../parts/history.ts';
import { latestEnd, never } from '../../parts/intervals.ts';
import { noiseOf } from '../../parts/limits.ts';
import { mayBeCanceled } from '../../parts/sequences/cancellation.ts';
import type { Promises } from '../options.ts';
import { isLoad } from './reads.ts';

/**
 * What happened to one key. The lists are in order of their start. To the functions, a canceled read is both a removal and a
 * failed load, because it may abort a load without the store seeing that.
 */
export interface Timeline {
  readonly key: string;
  readonly reads: readonly Operation[];
  readonly writes: readonly Operation[];
  /** Writes and removals, apart from `clear`. */
  readonly changes: readonly Operation[];
  readonly loads: readonly Load[];
  /** Loads and writes, as the store saw them. */
  readonly requests: readonly StubExchange[];
  /** The start of the first write or removal that may take effect after this time. */
  nextChange(after: Nanos): Nanos;
  /** The same without canceled reads. */
  nextWriteOrRemoval(after: Nanos): Nanos;
  /** When the loads that had arrived by this time were over. */
  loadingUntil(time: Nanos): Nanos;
  /** The same for those that failed. */
  failingUntil(time: Nanos): Nanos;
  /** The same for canceled reads alone. */
  cancelingUntil(time: Nanos): Nanos;
}

/** A cache is busy with a load for longer than the store sees. */
export interface Load extends StubExchange {
  readonly endedAt: Nanos;
  /** The earliest time at which the cache can have decided on it. */
  readonly missedAt: Nanos;
  /** The cache had dealt with its answer by then. */
  readonly settledAt: Nanos;
  /** Of the reads that were sent before it arrived, the one that returned last. */
  readonly read: Operation | undefined;
}

/** A load may leave a cache this long before it arrives, and fill it this long after it was answered. */
export const slackAt = (history: History, time: Nanos): Nanos =>
  milliseconds(25) + noiseOf(history, { from: time, to: time });

/** A write with an unknown outcome may take effect at any later time. */
export const appliedBy = (change: Operation): Nanos => (isOk(change) ? endOf(change) : never);

/** A write or a removal may abort the load for which a read waits, even before the store sees it. */
export const mayLoseLoad = ({ nextChange }: Timeline, read: Operation): boolean =>
  nextChange(read.calledAt) <= endOf(read);

export const removals = ['invalidate', 'refresh', 'clear'] as const;

export const hasFailed = (load: StubExchange): boolean => !wasServed(load) && load.outcome !== 404;

export const timelinesOf = (history: History, { dependency }: Promises): readonly Timeline[] =>
  known(history)(dependency);

const known = memoized((history: History) => memoized((store: Dependency) => readTimelines(history, store)));

function readTimelines(history: History, store: Dependency): Timeline[] {
  const traffic = requestsTo(history, store);
  const requestsWith = requestsByKey(traffic);
  const byKey = groupBy(history.operations, ({ key }) => key);
  const nextClear = nextAmong(history.operations.filter(({ action }) => action === 'clear'));
  const keys = new Set([...history.operations.flatMap(({ key }) => key ?? []), ...traffic.flatMap(keysOf)]);
  return [...keys].map((key) => {
    const operations: readonly Operation[] = byKey.get(key) ?? [];
    const reads = operations.filter(({ action }) => action === 'read');
    const requests = requestsWith(key);
    const loads = withReads(history, requests.filter(isLoad), reads);
    const changes = operations.filter(({ action }) => action !== 'read');
    const nextOwn = nextAmong(changes);
    const canceled = reads
      .filter(mayBeCanceled)
      .map((read): Interval => ({ from: read.calledAt, to: endOf(read) + slackAt(history, endOf(read)) }));
    const nextCanceled = (after: Nanos): Nanos => canceled.find(({ to }) => to > after)?.from ?? never;
    const busyUntil = (some: readonly Load[]): ((time: Nanos) => Nanos) =>
      latestEnd([...some.map(({ startedAt, settledAt }) => ({ from: startedAt, to: settledAt })), ...canceled]);
    return {
      key,
      reads,
      writes: operations.filter(({ action }) => action === 'write'),
      changes,
      loads,
      requests,
      nextChange: (after) => Math.min(nextOwn(after), nextClear(after), nextCanceled(after)),
      nextWriteOrRemoval: (after) => Math.min(nextOwn(after), nextClear(after)),
      loadingUntil: busyUntil(loads),
      failingUntil: busyUntil(loads.filter(hasFailed)),
      cancelingUntil: latestEnd(canceled),
    };
  });
}

function nextAmong(changes: readonly Operation[]): Timeline['nextChange'] {
  const lastToApply = largestSoFar(changes, appliedBy);
  return (after) => firstAfter(lastToApply, (change) => appliedBy(change) <= after)?.calledAt ?? never;
}

function withReads(history: History, loads: readonly StubExchange[], reads: readonly Operation[]): Load[] {
  const lastToEnd = largestSoFar(reads, endOf);
  return loads.map((load) => {
    const { startedAt, endedAt = never } = load;
    const sentAt = startedAt - slackAt(history, startedAt);
    const firstOpen = firstAfter(lastToEnd, (one) => endOf(one) < startedAt);
    const read = lastToEnd[countWhile(reads, ({ calledAt }) => calledAt <= startedAt) - 1];
    const missedAt = Math.min(sentAt, firstOpen?.calledAt ?? never);
    const settledAt = Math.max(endedAt + slackAt(history, endedAt), read?.returnedAt ?? 0);
    return { ...load, endedAt, read, missedAt, settledAt };
  });
}

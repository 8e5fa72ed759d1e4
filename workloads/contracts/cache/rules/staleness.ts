/** How old the answers of a cache are: since their load, and since a write or a removal. */

import { breaches, type Case } from '#checkers/lib/breaches';
import { precedes } from '#harness/core/history/precedes';
import { formatLongDuration } from '#harness/core/measure/format';
import type { StubExchange } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import { firstAfter, lastWhile, runningMax } from '#harness/core/util/sorted';
import { isRateLimited } from '../../parts/completions.ts';
import { countBefore } from '../../parts/dependency/dependency.ts';
import { isServerError } from '../../parts/dependency/statuses.ts';
import { endOf, indicesOf, isOk, successesOf } from '../../parts/history.ts';
import { latestEnd, never, timeOf } from '../../parts/intervals.ts';
import type { Measurement } from '../../parts/limits.ts';
import { limit, transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { firstAtEachNode, hasValue, valueRead } from './reads.ts';
import type { Timeline } from './timeline.ts';
import { appliedBy, mayLoseLoad, removals, slackAt, timelinesOf } from './timeline.ts';

export const expires = (promises: Promises): Checker =>
  limit({
    promise: 'ttl',
    atMost: promises.ttl,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'too-stale',
    measure: (history) =>
      timelinesOf(history, promises).flatMap((timeline) =>
        promises.extendsOnRead
          ? idleTimes(timeline)
          : [...ages(timeline, servedBy(timeline)), ...readsAfterWrites(history, timeline)],
      ),
  });

export const refreshes = (promises: Promises): Checker =>
  limit({
    promise: 'refreshesAfter',
    atMost: promises.refreshesAfter,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'too-stale',
    measure(history) {
      const refreshedBy = (read: Operation): Nanos => endOf(read) + slackAt(history, endOf(read)) + transitMargin;
      return timelinesOf(history, promises).flatMap((timeline) =>
        ages({ ...timeline, reads: timeline.reads.filter((read) => refreshedBy(read) < history.endedAt) }, refreshedBy),
      );
    },
  });

/** One checker for the writes that overtook a load, and one for the others. */
export const invalidates = (promises: Promises): Checker[] =>
  [false, true].map((overtook) =>
    limit({
      promise: overtook ? 'refusesLateFills' : 'invalidatesWithin',
      atMost: overtook && !promises.refusesLateFills ? undefined : promises.invalidatesWithin,
      unit: 'time',
      anomaly: 'too-stale',
      measure: (history) =>
        timelinesOf(history, promises)
          .flatMap((timeline) => readsAfterWrites(history, timeline))
          .filter((read) => read.overtook === overtook)
          // "At once" is a matter of order, which a busy host does not change.
          .map((read) => (promises.invalidatesWithin === 0 ? { ...read, noise: 0 } : read)),
    }),
  );

/** A cache may give up on a load after this time, and fall back to an old value. */
const leastTimeout = milliseconds(50);

/** Returns a function that gives the latest start of a request whose answer a read can have returned. */
function servedBy({ requests }: Timeline): (read: Operation) => Nanos {
  return (read) => {
    const earlier = countBefore(requests, read.calledAt);
    const [own, another] = requests.slice(earlier, earlier + 2);
    const isRefresh = (own?.endedAt ?? never) > endOf(read) && (another?.startedAt ?? never) > endOf(read);
    return isRefresh && timeOf(read) < leastTimeout && hasValue(read) ? read.calledAt - 1 : endOf(read);
  };
}

/** How long before each read the cache can last have been filled. This needs no values. */
function ages(timeline: Timeline, askedBy: (read: Operation) => Nanos): Measurement[] {
  const { key, reads, writes, requests, cancelingUntil } = timeline;
  const lastAnswer = runningMax(requests, ({ endedAt = never }) => endedAt);
  const lastWrite = runningMax(writes, appliedBy);
  return reads.flatMap((read) => {
    if (mayLoseLoad(timeline, read)) return [];
    const deadline = askedBy(read);
    const isEarlier = ({ startedAt }: StubExchange): boolean => startedAt <= deadline;
    const last = lastWhile(requests, isEarlier);
    // No value for a written key is a fallback, which has no age.
    const isServed = isOk(read) && (hasValue(read) || writes.length === 0);
    const isLimited = isRateLimited(read.completion);
    if (last === undefined || isLimited || (!isServed && !isServerError(last.outcome))) return [];
    const from = Math.max(
      lastAnswer(isEarlier),
      cancelingUntil(endOf(read)),
      lastWrite((write) => !precedes(read, write)),
    );
    const to = read.calledAt;
    if (from >= to) return [];
    const seen = `a read of ${key} ${isOk(read) ? 'was answered' : 'still failed'} ${formatLongDuration(to - from)} after the store was last asked for it`;
    const loader = lastWhile(reads, ({ calledAt }) => calledAt <= last.startedAt);
    return { from, to, value: to - from, seen, operations: indicesOf([loader, read]) };
  });
}

/** The same for a cache in which each hit starts the TTL again. */
function idleTimes(timeline: Timeline): Measurement[] {
  const { key, reads } = timeline;
  const lastRead = runningMax(reads, endOf);
  return ages(timeline, servedBy(timeline)).map((age) => {
    const from = Math.min(
      age.to,
      Math.max(
        age.from,
        lastRead(({ calledAt }) => calledAt < age.to),
      ),
    );
    const seen = `a read of ${key} was answered without a load ${formatLongDuration(age.to - from)} after its last use`;
    return { ...age, from, value: age.to - from, seen };
  });
}

interface Overwrite {
  readonly write: Operation;
  readonly overtook: boolean;
  /** A read may join a load that is still open, so the time counts from the end of those. */
  readonly from: Nanos;
}

function overwritesOf(history: History, { reads, writes, loads, loadingUntil }: Timeline): Overwrite[] {
  const lastRead = runningMax(reads, endOf);
  const lastLoad = runningMax(loads, ({ settledAt }) => settledAt);
  return writes.filter(isOk).map((write) => {
    const readUntil = lastRead((read) => !precedes(write, read));
    // A load during the write is the write's own, unless a read has just started it in the background.
    const followsRead = readUntil + slackAt(history, write.calledAt) > write.calledAt;
    const loadUntil = followsRead
      ? loadingUntil(endOf(write) - 1)
      : lastLoad(({ startedAt }) => startedAt < write.calledAt);
    const busyUntil = Math.max(readUntil, loadUntil);
    return { write, overtook: busyUntil > write.calledAt, from: Math.max(endOf(write), busyUntil) };
  });
}

/** How stale each read was, since the first write of either kind that replaced its value. */
function readsAfterWrites(history: History, timeline: Timeline): (Measurement & Pick<Overwrite, 'overtook'>)[] {
  const { key, reads, writes, loads, failingUntil } = timeline;
  const sources = new Map(writes.filter(isOk).map((write) => [write.input, write]));
  const firstValues = firstAtEachNode(reads.filter(hasValue));
  const slowLoads = loads.filter(({ startedAt, endedAt }) => endedAt - startedAt > leastTimeout);
  const slowUntil = latestEnd(slowLoads.map(({ startedAt, settledAt }) => ({ from: startedAt, to: settledAt })));

  function missedBy(read: Operation, overwrites: readonly [Overwrite, ...Overwrite[]]): Overwrite | undefined {
    const source = sources.get(valueRead(read) ?? null);
    if (source !== undefined) return firstAfter(overwrites, ({ write }) => !precedes(source, write));
    // "Not found" looks like a fallback, so it counts only if it could have been cached, and until a value is read.
    const wasMissing = (reads[0]?.calledAt ?? never) < (writes[0]?.calledAt ?? 0);
    return wasMissing && read.index < (firstValues.get(read.node)?.index ?? never) ? overwrites[0] : undefined;
  }
  const follows = (read: Operation, { write, from }: Overwrite): boolean =>
    precedes(write, read) && read.calledAt >= from;
  const mayFallBack = (read: Operation, { write }: Overwrite): boolean =>
    failingUntil(endOf(read)) > write.calledAt || slowUntil(endOf(read)) > read.calledAt;

  return [...groupBy(overwritesOf(history, timeline), (one) => one.overtook)].flatMap(([overtook, overwrites]) => {
    const what = overtook ? 'a write that overtook a load' : 'a write';
    const later = reads.filter((read) => isOk(read) && follows(read, overwrites[0]));
    return later.map((read) => {
      const to = read.calledAt;
      const missed = missedBy(read, overwrites);
      if (missed === undefined || !follows(read, missed) || mayFallBack(read, missed))
        return { from: to, to, overtook, value: 0, seen: `no read was stale after ${what}` };
      const { write, from } = missed;
      const settled =
        from > endOf(write) ? `, which ended at least ${formatLongDuration(to - from)} before this read` : '';
      const load = overtook ? `. The write overtook a load${settled}` : '';
      const answer = `${read.node} returned ${valueRead(read) ?? 'no value'} for ${key}`;
      const seen = `${answer} ${formatLongDuration(to - endOf(write))} after a write had set ${write.input}${load}`;
      const before = lastWhile(reads, ({ index }) => index < write.index);
      // A read that follows in the same nanosecond is later too.
      return { from, to, overtook, value: Math.max(1, to - from), seen, operations: indicesOf([before, write, read]) };
    });
  });
}

/** After `invalidate`, `refresh` or `clear`, a node must ask the store again. */
export const reloads = (promises: Promises): Checker =>
  breaches({
    name: 'removals',
    anomaly: 'too-stale',
    what: 'reads after a removal',
    cases(history) {
      const { invalidatesWithin = 0 } = promises;
      const byPlace = groupBy(successesOf(history, ...removals), ({ node, key = 'all' }) => `${node} ${key}`);
      if (byPlace.size === 0) return [];
      /** The last removal of the key and the last `clear`, if they must have taken effect. */
      function removalsBefore({ node, key, calledAt }: Operation): Operation[] {
        const dueBy = calledAt - invalidatesWithin;
        return [`${node} ${key}`, `${node} all`]
          .flatMap((place) => lastWhile(byPlace.get(place) ?? [], (removal) => removal.calledAt < dueBy) ?? [])
          .filter((removal) => endOf(removal) <= dueBy);
      }
      return timelinesOf(history, promises).flatMap((timeline) =>
        readsAfterRemovals(history, timeline, removalsBefore),
      );
    },
  });

function readsAfterRemovals(
  history: History,
  timeline: Timeline,
  removalsBefore: (read: Operation) => Operation[],
): Case[] {
  const { key, reads, writes, loadingUntil } = timeline;
  const lastWrite = runningMax(writes, appliedBy);
  return reads.filter(isOk).flatMap((read) => {
    const at = endOf(read);
    const loadedBy = at + slackAt(history, at);
    if (loadedBy > history.endedAt || mayLoseLoad(timeline, read)) return [];
    const writtenAt = lastWrite((write) => !precedes(read, write));
    const filledAt = Math.max(loadingUntil(loadedBy), writtenAt);
    return removalsBefore(read).map((removal) => {
      const breach = `Too stale: ${read.node} answered a read of ${key} after \`${removal.action}\`, without asking the store again.`;
      return { at, operations: indicesOf([removal, read]), breach: filledAt <= removal.calledAt ? breach : undefined };
    });
  });
}

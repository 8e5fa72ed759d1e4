/** A cache holds no more than its capacity, and no less. */

import type { Case } from '#checkers/lib/breaches';
import { breaches } from '#checkers/lib/breaches';
import { precedes } from '#harness/core/history/precedes';
import type { Interval } from '#harness/core/measure/phases';
import { wasServed } from '#harness/core/measure/stub-traffic';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { runningMax } from '#harness/core/util/sorted';
import { countBefore, requestsDuring } from '../../parts/dependency/dependency.ts';
import { endOf, indicesOf, isOk } from '../../parts/history.ts';
import { never, overlapCounter } from '../../parts/intervals.ts';
import { limit, transitMargin } from '../../parts/limits.ts';
import { mayBeCanceled } from '../../parts/sequences/cancellation.ts';
import type { Promises } from '../options.ts';
import { loadsOf } from './reads.ts';
import type { Timeline } from './timeline.ts';
import { appliedBy, slackAt, timelinesOf } from './timeline.ts';

export const staysWithinCapacity = (promises: Promises): Checker =>
  limit({
    promise: 'staysWithinCapacity',
    atMost: promises.staysWithinCapacity ? promises.capacity : undefined,
    unit: 'keys',
    anomaly: 'over-capacity',
    measure(history) {
      const timelines = timelinesOf(history, promises);
      if (timelines.length <= (promises.capacity ?? never)) return [];
      const stays = timelines.flatMap((timeline) => staysOf(history, timeline));
      const countDuring = overlapCounter(stays);
      return stays.map(({ to, hit }) => {
        const value = countDuring({ from: to - 1, to });
        return { from: to, to: endOf(hit), value, seen: `${value} keys were cached at once`, operations: [hit.index] };
      });
    },
  });

/** The time from a load or a write to the last hit on it, less the time that an eviction in the background may take. */
function staysOf(
  history: History,
  { reads, writes, loadingUntil }: Timeline,
): (Interval & { readonly hit: Operation })[] {
  const lastWrite = runningMax(writes, appliedBy);
  const stays = reads.filter(isOk).flatMap((hit) => {
    const slack = slackAt(history, endOf(hit));
    const from = Math.max(
      loadingUntil(endOf(hit) + slack),
      lastWrite((write) => !precedes(hit, write)),
    );
    const to = hit.calledAt - transitMargin - slack;
    return 0 <= from && from < to ? { from, to, hit } : [];
  });
  return [...new Map(stays.map((stay) => [stay.from, stay])).values()];
}

export const evictsLeastRecent = (promises: Promises): Checker =>
  breaches({
    name: 'evictsLeastRecent',
    anomaly: 'low-hit-rate',
    what: 'reads of a recent key in a full cache',
    cases: (history) => (promises.evictsLeastRecent ? readsOfRecentKeys(history, promises) : []),
  });

/** Follows the order of use. It is known only while one operation or load runs at a time. */
function readsOfRecentKeys(history: History, promises: Promises): Case[] {
  const { capacity = 0, keepsFor = 0, invalidatesWithin = 0 } = promises;
  const timelines = new Map(timelinesOf(history, promises).map((timeline) => [timeline.key, timeline]));
  const allLoads = loadsOf(history, promises);
  const loadsEnd = runningMax(allLoads, ({ endedAt = never }) => endedAt);
  /** No load outlasts the use, and none but its own has started since that time. */
  function hasOnlyOwnLoads(use: Operation, ownLoads: number, since: Nanos): boolean {
    const end = endOf(use);
    if (loadsEnd(({ startedAt }) => startedAt <= end) > end) return false;
    const started = countBefore(allLoads, end + 1) - countBefore(allLoads, since + 1);
    return started <= ownLoads;
  }
  /** Nothing but an eviction can have removed the value that `loader` brought. */
  function isStillValid(loader: Operation, use: Operation, timeline: Timeline): boolean {
    if (loader.node !== use.node) return false;
    const mayHaveExpired = endOf(use) + slackAt(history, use.calledAt) >= loader.calledAt + keepsFor;
    return !mayHaveExpired && timeline.nextChange(loader.calledAt - invalidatesWithin) > endOf(use);
  }
  /** The least recent key comes first. Each has the read that loaded its value, if that is known. */
  const recent = new Map<string, Operation | undefined>();
  const cases: Case[] = [];
  let busyUntil = 0;
  for (const [position, use] of history.operations.entries()) {
    const { key = '', calledAt } = use;
    const timeline = timelines.get(key);
    const loads = requestsDuring(timeline?.loads ?? [], use);
    const nextCallAt = history.operations[position + 1]?.calledAt ?? never;
    const isAlone = busyUntil <= calledAt && endOf(use) <= nextCallAt && hasOnlyOwnLoads(use, loads.length, busyUntil);
    busyUntil = Math.max(busyUntil, endOf(use));
    if (timeline === undefined || !isAlone || !isOk(use) || mayBeCanceled(use)) {
      recent.clear();
      continue;
    }
    const loader = recent.get(key);
    const isKept = loader !== undefined && isStillValid(loader, use, timeline);
    // Only a hit on the least recent key tells an LRU from another policy.
    const isTelling = loads.length > 0 || key === recent.keys().next().value;
    if (isTelling && isKept && recent.size === capacity) {
      const breach = `Low hit rate: ${key} was loaded again, although it was among the ${capacity} keys that were used last.`;
      cases.push({
        at: endOf(use),
        operations: indicesOf([loader, use]),
        breach: loads.length > 0 ? breach : undefined,
      });
    }
    recent.delete(key);
    if (loads.length === 0) recent.set(key, loader);
    else recent.set(key, loads.every(wasServed) ? use : undefined);
    if (recent.size > capacity) recent.delete(recent.keys().next().value ?? '');
  }
  return cases;
}

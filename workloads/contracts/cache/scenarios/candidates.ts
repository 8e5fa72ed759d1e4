/** The promises that a cache may keep without making them. */

import { seconds } from '#harness/core/model/define';
import type { History, Nanos } from '#harness/core/model/types';
import { firstAfter } from '#harness/core/util/sorted';
import type { Candidate, Given } from '../../parts/definition.ts';
import { transitMargin } from '../../parts/limits.ts';
import { durationText } from '../../parts/unpromised.ts';
import type { Promises } from '../options.ts';
import type { Timeline } from '../rules/timeline.ts';
import { timelinesOf } from '../rules/timeline.ts';

/** Shares of the TTL. Jitter and a time for stale values make a value's life shorter. */
const keptShares = [0.25, 0.5, 1];
const usualFlags = ['readsThrough', 'forgetsFailures'];
const withoutTtl = seconds(1);

export function candidates({ promises, service }: Given<Promises>, history: History): Candidate[] {
  const { ttl, keepsFor, staleWhileRevalidate } = promises;
  const timelines = timelinesOf(history, promises);
  const text = (time: Nanos): string => durationText(time, Math.floor);
  const flags = [
    'readsThrough',
    'forgetsFailures',
    'refusesLateFills',
    'resistsScans',
    'staysWithinCapacity',
    'evictsLeastRecent',
  ];
  const found: Candidate[] = [
    ...flags.map((promise) => ({ promise, value: true, isUsual: usualFlags.includes(promise) })),
    { promise: 'invalidatesWithin', value: '0s', isUsual: true },
    ...keptShares.map((share) => ({
      promise: 'keepsFor',
      value: text(share * (ttl ?? withoutTtl)),
      rank: share,
      isUsual: ttl !== undefined && share < 1,
    })),
  ];
  if (timelines.some(hasReadDuringLoad)) {
    for (const value of new Set([1, service.clientNodes.length]))
      found.push({ promise: 'loadsPerMiss', value, rank: -value, isUsual: value === service.clientNodes.length });
  }
  if (keepsFor === undefined) return found;
  if (timelines.some(({ writes }) => writes.length > 1))
    found.push({ promise: 'keepsWrites', value: true, rule: 'keepsFor' });
  if (timelines.some(({ reads, loads }) => reads.length > 1 && loads[0]?.outcome === 404))
    found.push({ promise: 'keepsNotFound', value: true, rule: 'keepsFor' });
  // With a `ttl`, the user has promised that hits do not extend it.
  if (ttl === undefined) found.push({ promise: 'extendsOnRead', value: true, rule: 'keepsFor' });
  const staleFor = ttl === undefined ? withoutTtl : ttl - keepsFor;
  found.push(
    { promise: 'staleWhileRevalidate', value: text(staleFor) },
    { promise: 'staleIfError', value: text(staleFor || withoutTtl) },
  );
  if (staleWhileRevalidate !== undefined)
    found.push({ promise: 'refreshesAfter', value: durationText(keepsFor, Math.ceil) });
  return found;
}

const hasReadDuringLoad = ({ reads, loads }: Timeline): boolean =>
  loads.some(({ startedAt, endedAt }) => {
    const next = firstAfter(reads, ({ calledAt }) => calledAt <= startedAt);
    return next !== undefined && next.calledAt + transitMargin < endedAt;
  });

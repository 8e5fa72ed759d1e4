/** Counts the loads of one key that are open at once. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { countWhile, firstAfter, largestSoFar } from '#harness/core/util/sorted';
import { keysOf } from '../../parts/dependency/keys.ts';
import { endOf, indicesOf } from '../../parts/history.ts';
import type { Measurement } from '../../parts/limits.ts';
import { limit, transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import type { Load, Timeline } from './timeline.ts';
import { timelinesOf } from './timeline.ts';

/** After this time, a cache may take a load for lost, and start another. */
export const longestLoad = seconds(1);
/** If a load ends within this time, nothing shows whether a read waited for it. */
const briefLoad = milliseconds(50);

export const sharesLoads = (promises: Promises): Checker =>
  limit({
    promise: 'loadsPerMiss',
    atMost: promises.loadsPerMiss,
    unit: 'at once',
    anomaly: 'cache-stampede',
    measure: (history) =>
      timelinesOf(history, promises).flatMap((timeline) =>
        groupsOf(timeline.loads, kindOf).flatMap((same) => openAtEach(same, timeline)),
      ),
  });

/** One miss may need several different requests. A value may also expire during its refresh, which is a miss of its own. */
function kindOf(load: Load): string {
  const isAwaited = load.read !== undefined && endOf(load.read) >= load.endedAt;
  return `${load.method} ${load.path.split('?')[0]} ${keysOf(load)} ${isAwaited}`;
}

function openAtEach(loads: readonly Load[], timeline: Timeline): Measurement[] {
  const { key, requests, nextWriteOrRemoval, cancelingUntil } = timeline;
  function sharedUntil({ startedAt, endedAt, missedAt, outcome }: Load): Nanos {
    // A retry may arrive before the stub sees that the earlier attempt was given up.
    const mayBeGivenUp = outcome === 'abandoned' || cancelingUntil(endedAt) > missedAt;
    const end = endedAt - (mayBeGivenUp ? transitMargin : 0);
    // A write makes an open load useless, so it may start another.
    return Math.max(startedAt, Math.min(end, nextWriteOrRemoval(missedAt)));
  }
  const shared = loads.filter((load) => sharedUntil(load) > load.startedAt);
  const ends = shared.map(sharedUntil).sort((a, b) => a - b);
  const lastToEnd = largestSoFar(shared, sharedUntil);
  let earlier = 0;
  return loads.map((load) => {
    const to = load.startedAt;
    const others = earlier - countWhile(ends, (end) => end <= to);
    if (shared[earlier] === load) earlier++;
    const first = firstAfter(lastToEnd, (one) => sharedUntil(one) <= to);
    const alone = { from: to, to, value: 1, seen: 'each key had 1 load at a time' };
    if (others === 0 || first === undefined) return alone;
    const from = first.startedAt;
    const hadValue = requests[0] !== undefined && requests[0].startedAt < from;
    const mayIncludeRefresh = hadValue && Math.min(first.endedAt, load.endedAt) - to < briefLoad;
    const value = mayIncludeRefresh ? others : others + 1;
    if (value === 1) return alone;
    return {
      from,
      to,
      value,
      seen: `${value} loads of ${key} ran at once`,
      operations: indicesOf([first.read, load.read]),
      noise: to > from + longestLoad ? value - 1 : 0,
    };
  });
}

/** Locates the windows of a limiter whose window starts with the first request after the end of the last one. */
import type { Interval } from '#harness/core/measure/phases';
import type { Nanos } from '#harness/core/model/types';
import { runningMin } from '#harness/core/util/sorted';
import type { Promises } from '../options.ts';
import { boundsOf } from './bounds.ts';
import type { Request } from './counters.ts';

/** A request after `from` belongs to no earlier window, and one before `to` to no later one. */
export interface Window extends Interval {
  readonly earliestStart: Nanos;
}

/** In order of time. Empty without the promise. */
export function windowsOf(requests: readonly Request[], promises: Promises): Window[] {
  if (!promises.startsAtFirstRequest) return [];
  const longest = boundsOf(promises).surelyAfter(1);
  // The uncertainty grows with each window, and ends with a silence.
  const episodes: Request[][] = [];
  // A health check may have opened a window that all users share.
  let openUntil = promises.scope === 'global' ? longest : Number.NEGATIVE_INFINITY;
  for (const request of requests) {
    if (request.from > openUntil) episodes.push([]);
    episodes.at(-1)?.push(request);
    openUntil = Math.max(openUntil, request.to + longest);
  }
  return episodes.flatMap((episode) => windowsAfterSilence(episode, promises));
}

function windowsAfterSilence(requests: readonly Request[], promises: Promises): Window[] {
  const { surelyAfter, surelyWithin } = boundsOf(promises);
  const firstCall = earliest(requests, 'from', 'to');
  // Any other request may leave the limiter as it was.
  const opening = requests.filter(({ outcome, cost }) => outcome !== 'unknown' && cost <= promises.limit);
  const firstDecision = earliest(opening, 'to', 'from');
  const windows: Window[] = [];
  const start = firstCall(Number.NEGATIVE_INFINITY);
  let lastEnd: Interval = { from: start, to: start };
  while (Number.isFinite(firstDecision(lastEnd.to))) {
    const earliestStart = Math.max(lastEnd.from, firstCall(lastEnd.from));
    const end = { from: earliestStart + surelyWithin(1), to: firstDecision(lastEnd.to) + surelyAfter(1) };
    windows.push({ earliestStart, from: lastEnd.to, to: end.from });
    lastEnd = end;
  }
  return windows;
}

/** Returns a function that gives the earliest `edge` of the requests whose `other` edge is not before a time. */
function earliest(requests: readonly Request[], edge: keyof Interval, other: keyof Interval): (time: Nanos) => Nanos {
  const lastFirst = requests.toSorted((a, b) => b[other] - a[other]);
  const earliestEdge = runningMin(lastFirst, (request) => request[edge]);
  return (time) => earliestEdge((request) => request[other] >= time);
}

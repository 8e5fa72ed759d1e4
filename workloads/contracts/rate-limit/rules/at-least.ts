/** Finds a request that a limiter had to admit. Every request that may have come before it counts. */
import { formatCount, formatLongDuration } from '#harness/core/measure/format';
import type { Interval } from '#harness/core/measure/phases';
import type { Nanos, NodeId } from '#harness/core/model/types';
import type { Anomaly } from '#harness/core/model/verdict';
import { lastWhile } from '#harness/core/util/sorted';
import type { Promises } from '../options.ts';
import { boundsOf } from './bounds.ts';
import { bestTime, type Counter, costBefore, costOf, type Request } from './counters.ts';
import type { Window } from './windows.ts';

/** The node may reject everything. */
export interface Outage extends Interval {
  readonly node: NodeId;
}

/** Reports the first rejection that no interval before it justifies. */
export function admittedTooLittle(
  { owner, requests }: Counter,
  promises: Promises,
  windows: readonly Window[],
  outages: readonly Outage[],
): Anomaly[] {
  const { algorithm, limit, per, tolerance = 0 } = promises;
  const { capacity, surelyAfter } = boundsOf(promises);
  const counted = requests.filter((request) => mayCount(request, promises));
  const begunBefore = costBefore(counted, 'from');
  const endedBefore = costBefore(counted, 'to');
  const usedSince = (time: Nanos, request: Request): number =>
    begunBefore(request.to + 1) - endedBefore(time) - (mayCount(request, promises) ? request.cost : 0);
  const periodsThatCount = algorithm === 'sliding-counter' ? 2 : capacity / limit;
  function windowStartOf({ from: called }: Request): Nanos {
    const byAge = called - surelyAfter(periodsThatCount);
    const window = lastWhile(windows, ({ from }) => from <= called);
    return window === undefined ? byAge : Math.max(byAge, window.earliestStart);
  }
  const leastLeft =
    algorithm === 'token-bucket'
      ? leastInBucket(requests, promises, outages, { endedBefore, usedSince })
      : (request: Request): number => limit - tolerance - usedSince(windowStartOf(request), request);

  const wrong = requests.find((request) => {
    const refused = refusedCostOf(request);
    return refused !== undefined && refused <= leastLeft(request) && !outages.some((one) => covers(one, request));
  });
  if (wrong === undefined) return [];

  const since = windowStartOf(wrong);
  const recent = counted.filter((other) => other !== wrong && other.to >= since && other.from <= wrong.to);
  const room =
    algorithm === 'token-bucket'
      ? `the bucket must have held at least ${formatCount(Math.floor(leastLeft(wrong)))}`
      : `at most ${formatCount(costOf(recent))} had counted in its window`;
  const promised = `limit: ${formatCount(limit)} per ${formatLongDuration(per)}, and ${formatCount(capacity)} at once`;
  const facts = `at ${formatLongDuration(wrong.from)}, although ${room} (${promised})`;
  const proof = { operations: [wrong, ...recent].map(({ index }) => index), at: wrong.from };
  if (wrong.remaining !== undefined) {
    const because = `Wrong remaining: \`remaining\`${owner} returned ${formatCount(wrong.remaining)} ${facts}.`;
    return [{ name: 'wrong-remaining', because, ...proof }];
  }
  const cost = wrong.cost === 1 ? '' : ` with a cost of ${formatCount(wrong.cost)}`;
  const because = `False limiting: a request${owner}${cost} was rejected ${facts}.`;
  return [{ name: 'false-limiting', because, ...proof }];
}

/** A cost for which the limiter said that it had no room. */
function refusedCostOf({ outcome, cost, remaining }: Request): number | undefined {
  if (remaining !== undefined) return remaining + 1;
  return outcome === 'rejected' ? cost : undefined;
}

const covers = ({ node, from, to }: Outage, request: Request): boolean =>
  node === request.node && from <= request.to && request.from <= to;

function mayCount({ outcome, cost }: Request, { algorithm, ignoresRejected }: Promises): boolean {
  if (outcome !== 'rejected') return true;
  if (ignoresRejected || algorithm === 'token-bucket') return false;
  // A fixed window that rejects a cost of 1 is full anyway.
  return algorithm !== 'fixed-window' || cost > 1;
}

interface Usage {
  endedBefore(time: Nanos): number;
  usedSince(time: Nanos, request: Request): number;
}

/** Returns a function that gives the fewest tokens that the bucket can have had for a request. */
function leastInBucket(
  requests: readonly Request[],
  promises: Promises,
  outages: readonly Outage[],
  { endedBefore, usedSince }: Usage,
): (request: Request) => number {
  const { capacity, slowestRefill, surelyAfter } = boundsOf(promises);
  const clockError = surelyAfter(0);
  const gainSince = (time: Nanos, request: Request): number =>
    Math.floor(slowestRefill * Math.max(0, request.from - time - clockError)) - usedSince(time, request);
  // What the bucket would hold if it could neither overflow nor run dry.
  const balanceAt = (time: Nanos): number => slowestRefill * time - endedBefore(time);
  const ends = requests.map(({ to }) => to);
  const fullest = bestTime(ends, balanceAt);

  // A bucket is created by the first request, and perhaps again after an outage. It may start empty, but never holds less than nothing.
  const creations = [0, ...outages.map(({ to }) => to).sort((a, b) => a - b)].map((since) => {
    const decided = requests.filter(
      ({ from, outcome, cost }) => from >= since && outcome !== 'unknown' && cost <= capacity,
    );
    const times = decided.map(({ to }) => to + 1);
    return { since, emptiest: bestTime(times, (time) => -balanceAt(time)) };
  });

  return (request) => {
    const latest = request.from - clockError;
    const ifFull = capacity + Math.min(gainSince(fullest(latest) ?? latest, request), gainSince(latest, request));
    const emptiest = creations.findLast(({ since }) => since <= request.from)?.emptiest(latest);
    const ifEmpty = emptiest === undefined ? 0 : gainSince(emptiest, request);
    return (promises.startsFull ? ifFull : Math.min(ifFull, ifEmpty)) - (promises.tolerance ?? 0);
  };
}

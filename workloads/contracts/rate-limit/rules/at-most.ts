/** Finds an interval in which a limiter admitted too much. Only requests that were certainly inside it count. */
import { formatCount, formatLongDuration } from '#harness/core/measure/format';
import type { Nanos } from '#harness/core/model/types';
import type { Anomaly } from '#harness/core/model/verdict';
import { lastWhile } from '#harness/core/util/sorted';
import type { Promises } from '../options.ts';
import { boundsOf, describeLimit } from './bounds.ts';
import { bestTime, type Counter, costBefore, costOf, type Request } from './counters.ts';
import type { Window } from './windows.ts';

/** The allowance of fixed windows has one window to spare, so a small excess shows only over several. */
const spansInWindows = [1, 2, 3, 4, 5, 6, 8, 12];

/** An interval that ends with a request. */
interface Allowance {
  readonly from: Nanos;
  readonly allowed: number;
}

/** Reports the interval that exceeds the limit the most. */
export function admittedTooMuch(
  { owner, requests }: Counter,
  promises: Promises,
  windows: readonly Window[],
): Anomaly[] {
  const { mostWithin, surelyWithin, fastestRefill } = boundsOf(promises);
  const admitted = requests.filter(({ outcome }) => outcome === 'admitted');
  const begunBefore = costBefore(admitted, 'from');
  const endedBefore = costBefore(admitted, 'to');
  // If any interval is too much for a bucket, so is the one from the last moment when it was full.
  const lastFull = bestTime(
    admitted.map(({ from }) => from),
    (time) => fastestRefill * time - begunBefore(time),
  );

  function allowancesOf({ from: called, to }: Request): Allowance[] {
    const starts = [lastFull(called) ?? called, ...spansInWindows.map((count) => to - surelyWithin(count))];
    const allowances = starts.map((from) => ({ from, allowed: mostWithin(to - from) }));
    const window = lastWhile(windows, ({ from }) => from <= called);
    if (window !== undefined && to < window.to) {
      allowances.push({ from: window.from, allowed: promises.limit + (promises.tolerance ?? 0) });
    }
    return allowances.filter(({ from }) => from <= called);
  }

  let worst: (Allowance & { readonly request: Request; readonly excess: number }) | undefined;
  for (const request of requests) {
    if (request.outcome !== 'admitted' && !request.remaining) continue;
    for (const allowance of allowancesOf(request)) {
      const used = endedBefore(countsUntil(request) + 1) - begunBefore(allowance.from);
      const excess = used + (request.remaining ?? 0) - allowance.allowed;
      if (excess > (worst?.excess ?? 0)) worst = { ...allowance, request, excess };
    }
  }
  return worst === undefined ? [] : [anomalyOf(owner, admitted, worst.request, worst, promises)];
}

/** `remaining` may not have seen the requests that overlap with it. */
const countsUntil = ({ from, to, remaining }: Request): Nanos => (remaining === undefined ? to : from - 1);

function anomalyOf(
  owner: string,
  admitted: readonly Request[],
  last: Request,
  { from, allowed }: Allowance,
  promises: Promises,
): Anomaly {
  const inside = admitted.filter((request) => request.from >= from && request.to <= countsUntil(last));
  const cost = costOf(inside) === inside.length ? '' : ` with a total cost of ${formatCount(costOf(inside))}`;
  const [noun, verb] = inside.length === 1 ? ['request', 'was'] : ['requests', 'were'];
  const span = formatLongDuration(last.to - (inside[0] ?? last).from);
  const promised = `limit for that time: ${formatCount(allowed)}, from ${describeLimit(promises)}`;
  const facts = `${formatCount(inside.length)} ${noun}${owner}${cost} ${verb} admitted in ${span} (${promised})`;
  const proof = { operations: [...new Set([...inside, last])].map(({ index }) => index), at: last.to };
  if (last.remaining === undefined) return { name: 'over-admission', because: `Over-admission: ${facts}.`, ...proof };
  const because = `Wrong remaining: \`remaining\` returned ${formatCount(last.remaining)} after ${facts}.`;
  return { name: 'wrong-remaining', because, ...proof };
}

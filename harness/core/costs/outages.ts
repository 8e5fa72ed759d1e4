/**
 * Finds the times in which clients were not served. A test may aim its requests at one node, or send none for a while, so the absence
 * of a success is not enough: requests must have failed or waited throughout, at each node that could have served them.
 */

import { maxBy } from 'es-toolkit';
import { latencyOf, percentile } from '../measure/latency.ts';
import type { Interval } from '../measure/phases.ts';
import type { Nanos, NodeId, Operation } from '../model/types.ts';
import { groupBy } from '../util/groups.ts';
import { ascending, countWhile, maxOf } from '../util/sorted.ts';

/** The operations of one access, in the order of their calls. */
export interface Requests {
  readonly served: readonly Operation[];
  /** When each of those returned, in ascending order. */
  readonly returns: readonly Nanos[];
  /** From their call to their failure. A slow success is among them too. */
  readonly unserved: readonly Wait[];
  /** A success that took this long has waited for the service. */
  readonly slowAnswer: Nanos;
}

export interface Wait extends Interval {
  readonly node: NodeId;
}

/** What the requests have shown. */
export interface Outage extends Interval {
  /** From the last success before it to the first one after it, which is at infinity if there was none. */
  readonly between: Interval;
}

/** An answer is slow if it exceeds both this time and this multiple of the median latency. */
const slow = { time: 250e6, factor: 3 };
/** A shorter time without a success is no outage. */
export const shortestOutage: Nanos = 100e6;
/** A longer time without requests leaves too much of an interval of this length unknown. */
export const longestSilenceIn = (length: Nanos): Nanos => Math.max(1e9, length / 4);

/** @param downtimes count as requests that failed */
export function requestsOf(
  operations: readonly Operation[],
  isServed: (operation: Operation) => boolean,
  downtimes: readonly Wait[],
  endedAt: Nanos,
): Requests {
  const served = operations.filter((operation) => operation.returnedAt !== undefined && isServed(operation));
  const slowAnswer = Math.max(slow.time, slow.factor * (percentile(served.map(latencyOf), 0.5) ?? 0));
  const waits = operations.flatMap((operation) => {
    const { node, calledAt: from, returnedAt } = operation;
    const wait = { node, from, to: returnedAt ?? endedAt };
    const hasFailed = returnedAt !== undefined && !isServed(operation);
    return hasFailed || wait.to - from >= slowAnswer ? wait : [];
  });
  const unserved = [...waits, ...downtimes].sort((a, b) => a.from - b.from);
  return { served, returns: ascending(served.map(({ returnedAt = 0 }) => returnedAt)), unserved, slowAnswer };
}

/** The nodes that must each have failed, unless a fault had taken them away at the time. */
interface Servers {
  readonly nodes: readonly NodeId[];
  readonly absences: readonly Wait[];
}

export function outagesIn({ returns, unserved }: Requests, servers: Servers): Outage[] {
  const outages: Outage[] = [];
  let open: Wait[] = [];
  let next = 0;
  for (let position = 0; position <= returns.length; position++) {
    const between = { from: returns[position - 1] ?? 0, to: returns[position] ?? Number.POSITIVE_INFINITY };
    if (between.to - between.from < shortestOutage) continue;
    const end = countWhile(unserved, ({ from }) => from < between.to);
    open = [...open, ...unserved.slice(next, end)].filter(({ to }) => to > between.from);
    next = end;
    const waits = open.map((wait) => within(wait, between));
    const shown = stretchesOf(waits).flatMap((stretch) => provenBy(stretch, servers) ?? []);
    const longest = maxBy(shown, ({ from, to }) => to - from);
    if (longest !== undefined && longest.to - longest.from >= shortestOutage) outages.push({ ...longest, between });
  }
  return outages;
}

const within = (wait: Wait, { from, to }: Interval): Wait => ({
  node: wait.node,
  from: Math.max(wait.from, from),
  to: Math.min(wait.to, to),
});

/** @param waits earliest first */
const spanOf = (waits: readonly Wait[]): Interval => ({
  from: waits[0]?.from ?? 0,
  to: maxOf(waits.map(({ to }) => to)),
});

/** Splits the waits at each silence that is too long. */
function stretchesOf(waits: readonly Wait[]): (readonly Wait[])[] {
  if (waits.length === 0) return [];
  const { from, to } = spanOf(waits);
  let longest = { length: 0, position: 0 };
  let coveredUntil = from;
  for (const [position, wait] of waits.entries()) {
    if (wait.from - coveredUntil > longest.length) longest = { length: wait.from - coveredUntil, position };
    coveredUntil = Math.max(coveredUntil, wait.to);
  }
  if (longest.length <= longestSilenceIn(to - from)) return [waits];
  return [waits.slice(0, longest.position), waits.slice(longest.position)].flatMap(stretchesOf);
}

/** The time in which all of these nodes failed or were away. Without any, that in which a request failed. */
function provenBy(waits: readonly Wait[], { nodes, absences }: Servers): Interval | undefined {
  const whole = spanOf(waits);
  const during = absences.filter(({ from, to }) => from <= whole.to && to >= whole.from);
  const all = [...waits, ...during].sort((a, b) => a.from - b.from);
  const byNode = groupBy(all, ({ node }) => node);
  if (nodes.some((node) => !byNode.has(node))) return undefined;
  const spans = [whole, ...nodes.map((node) => spanOf(byNode.get(node) ?? []))];
  const proven = { from: Math.max(...spans.map(({ from }) => from)), to: Math.min(...spans.map(({ to }) => to)) };
  return proven.to > proven.from ? proven : undefined;
}

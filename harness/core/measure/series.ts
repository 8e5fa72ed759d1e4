/** Time series of a run: throughput and latency per bin, recovery after each fault, and the nodes' own metrics. */

import type { History, JsonObject, Nanos, NodeId, Observation, Operation } from '../model/types.ts';
import { defined } from '../util/defined.ts';
import { percentileOfSorted } from './latency.ts';
import { type CompletionSummary, succeeded } from './outcomes.ts';
import { type Interval, injectedFaults } from './phases.ts';

/** The parts of an operation that the series need. */
export interface Outcome {
  readonly calledAt: Nanos;
  readonly returnedAt?: Nanos;
  readonly completion: CompletionSummary;
}

export interface Bin {
  readonly from: Nanos;
  readonly to: Nanos;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Latencies of the `ok` operations that were called in this bin. Absent if there were none. */
  readonly median?: Nanos;
  readonly p99?: Nanos;
  readonly slowest?: Nanos;
}

/** Bin widths, as round numbers. */
const steps: readonly Nanos[] = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 300_000,
].map((milliseconds) => milliseconds * 1_000_000);

/** Counts each outcome in the bin in which it returned, and each latency in the bin in which it was called. */
export function binsOf(outcomes: readonly Outcome[], endedAt: Nanos, atMost = 120): Bin[] {
  const step = steps.find((candidate) => endedAt / candidate <= atMost) ?? Math.ceil(endedAt / atMost);
  const count = Math.max(1, Math.ceil(endedAt / step));
  const counts = Array.from({ length: count }, () => ({ ok: 0, fail: 0, info: 0 }));
  const latencies: Nanos[][] = Array.from({ length: count }, () => []);
  const bin = (at: Nanos): number => Math.min(count - 1, Math.max(0, Math.floor(at / step)));
  for (const { completion, calledAt, returnedAt } of outcomes) {
    const tally = counts[bin(returnedAt ?? endedAt)];
    if (tally !== undefined) tally[completion.type]++;
    if (completion.type === 'ok' && returnedAt !== undefined) latencies[bin(calledAt)]?.push(returnedAt - calledAt);
  }
  return counts.map((outcomes, index) => {
    const sorted = Float64Array.from(latencies[index] ?? []).sort();
    return { from: index * step, to: Math.min(endedAt, (index + 1) * step), ...outcomes, ...summarize(sorted) };
  });
}

/** Leaves out a shorter last bin, which would look like a drop. */
export const wholeBins = (outcomes: readonly Outcome[], endedAt: Nanos, atMost: number): Bin[] =>
  binsOf(outcomes, endedAt, atMost).filter(({ from, to }, _, [first]) => to - from === first?.to);

function summarize(sorted: Float64Array): Pick<Bin, 'median' | 'p99' | 'slowest'> {
  const median = percentileOfSorted(sorted, 0.5);
  const p99 = percentileOfSorted(sorted, 0.99);
  const slowest = sorted.at(-1);
  return median === undefined || p99 === undefined || slowest === undefined ? {} : { median, p99, slowest };
}

export interface Recovery {
  readonly fault: number;
  /** The longest interval between two successes that overlaps the fault or the time until the next fault. */
  readonly longestGap?: { readonly from: Nanos; readonly to?: Nanos };
  /** From the heal to the first success of an operation that was called after it. */
  readonly afterHeal?: Nanos;
}

/** Measures recovery from the clients' side, regardless of what the nodes report. */
export function recoveriesOf(outcomes: readonly Outcome[], history: Pick<History, 'faults' | 'endedAt'>): Recovery[] {
  const successes = outcomes
    .filter((outcome) => succeeded(outcome) && outcome.returnedAt !== undefined)
    .map(({ calledAt, returnedAt }) => ({ calledAt, at: returnedAt as Nanos }))
    .sort((a, b) => a.at - b.at);
  const times = successes.map(({ at }) => at);
  const faults = injectedFaults(history);
  return faults.map(({ id, from, until }) => {
    const horizon = faults.find((other) => other.from > (until ?? from))?.from ?? history.endedAt;
    const first = successes.find(({ calledAt, at }) => until !== undefined && calledAt >= until && at <= horizon);
    const afterHeal = first === undefined || until === undefined ? undefined : first.at - until;
    return { fault: id, ...defined({ longestGap: longestGap(times, from, horizon, history.endedAt), afterHeal }) };
  });
}

function longestGap(times: readonly Nanos[], from: Nanos, horizon: Nanos, endedAt: Nanos): Recovery['longestGap'] {
  if (times.length === 0) return undefined;
  let previous = 0;
  let best: { from: Nanos; to?: Nanos; length: number } | undefined;
  for (const at of [...times, undefined]) {
    const end = at ?? endedAt;
    const length = end - previous;
    if (end > from && previous < horizon && (best === undefined || length > best.length)) {
      best = { from: previous, ...defined({ to: at }), length };
    }
    previous = end;
  }
  return best === undefined ? undefined : { from: best.from, ...defined({ to: best.to }) };
}

/** A node without metrics, as those of a service are, can report the number as a field of its state. */
export function metricOf({ metrics, state }: Observation, name: string): number | undefined {
  const value = metrics[name] ?? (state as JsonObject | null)?.[name];
  return typeof value === 'number' ? value : undefined;
}

/** The nodes' metrics as `[at, value]` points, by metric and then by node. */
export function metricsOf(history: History): Map<string, Map<string, [Nanos, number][]>> {
  const metrics = new Map<string, Map<string, [Nanos, number][]>>();
  for (const observation of history.observations) {
    for (const [name, value] of Object.entries(observation.metrics)) {
      const nodes = metrics.get(name) ?? new Map<string, [Nanos, number][]>();
      metrics.set(name, nodes);
      const points = nodes.get(observation.node) ?? [];
      nodes.set(observation.node, points);
      points.push([observation.at, value]);
    }
  }
  return metrics;
}

const second: Nanos = 1_000_000_000;

/** The time from which at least `share` of the calls in every one-second window succeeded, if there is one. */
export function recoveredAt(
  { operations }: { readonly operations: readonly (Outcome & Pick<Operation, 'phase'>)[] },
  since: Nanos,
  share = 0.9,
): Nanos | undefined {
  const calls = operations
    .filter(({ calledAt, phase }) => calledAt >= since && phase !== 'final')
    .toSorted((a, b) => a.calledAt - b.calledAt);
  let recovered: Nanos | undefined;
  let successes = 0;
  let first = 0;
  for (const [index, call] of calls.entries()) {
    successes += succeeded(call) ? 1 : 0;
    for (; call.calledAt - (calls[first] as Outcome).calledAt >= second; first++) {
      successes -= succeeded(calls[first] as Outcome) ? 1 : 0;
    }
    if (successes < share * (index - first + 1)) recovered = undefined;
    else recovered ??= (calls[first] as Outcome).calledAt;
  }
  return recovered;
}

export interface Increase extends Interval {
  readonly node: NodeId;
  readonly by: number;
}

/** How much a counter grew between consecutive observations of a node. A restart resets the counter to zero. */
export function increasesOf({ observations }: Pick<History, 'observations'>, metric: string): readonly Increase[] {
  const last = new Map<NodeId, { readonly at: Nanos; readonly value: number }>();
  return observations.flatMap((observation): Increase[] => {
    const { at, node } = observation;
    // A counter does not exist until it is first incremented.
    const value = metricOf(observation, metric) ?? 0;
    const before = last.get(node) ?? { at: 0, value: 0 };
    last.set(node, { at, value });
    return [{ node, from: before.at, to: at, by: value < before.value ? value : value - before.value }];
  });
}

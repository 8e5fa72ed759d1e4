/**
 * What can be counted over time: operations per second by outcome, latencies, how long clients were without an answer
 * around each fault, times without a fault, and the metrics that the nodes exported.
 */

import type { Completion, History, Nanos, NodeId, Operation } from '../model/types.ts';
import { defined } from '../util/defined.ts';

/** When an operation was called and returned, and how it ended: all that is counted here. Operations are such. */
export interface Outcome {
  readonly calledAt: Nanos;
  readonly returnedAt?: Nanos;
  readonly completion: Pick<Completion, 'type'>;
}

export interface Bin {
  readonly from: Nanos;
  readonly to: Nanos;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Latencies of the `ok` ones that were called in this bin; absent where there were none. */
  readonly median?: Nanos;
  readonly p99?: Nanos;
  readonly slowest?: Nanos;
}

/** Steps that a person can name. */
const steps: readonly Nanos[] = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 300_000,
].map((milliseconds) => milliseconds * 1_000_000);

/** Outcomes are counted when they came, latencies where the operation was called. */
export function binsOf(outcomes: readonly Outcome[], endedAt: Nanos, atMost = 120): Bin[] {
  const step = steps.find((candidate) => endedAt / candidate <= atMost) ?? Math.ceil(endedAt / atMost);
  const count = Math.max(1, Math.ceil(endedAt / step));
  const counts = Array.from({ length: count }, () => ({ ok: 0, fail: 0, info: 0 }));
  const latencies: Nanos[][] = Array.from({ length: count }, () => []);
  const bin = (at: Nanos): number => Math.min(count - 1, Math.max(0, Math.floor(at / step)));
  for (const { completion, calledAt, returnedAt } of outcomes) {
    const of = counts[bin(returnedAt ?? endedAt)];
    if (of !== undefined) of[completion.type]++;
    if (completion.type === 'ok' && returnedAt !== undefined) latencies[bin(calledAt)]?.push(returnedAt - calledAt);
  }
  return counts.map((outcomes, index) => {
    const sorted = Float64Array.from(latencies[index] ?? []).sort();
    return { from: index * step, to: Math.min(endedAt, (index + 1) * step), ...outcomes, ...spread(sorted) };
  });
}

/** Of 0.5 the median; undefined where there are no values. */
export const quantile = (values: readonly number[], share: number): number | undefined =>
  quantileOf(
    values.toSorted((a, b) => a - b),
    share,
  );

const quantileOf = (sorted: ArrayLike<number>, share: number): number | undefined =>
  sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))];

function spread(sorted: Float64Array): Pick<Bin, 'median' | 'p99' | 'slowest'> {
  const median = quantileOf(sorted, 0.5);
  const p99 = quantileOf(sorted, 0.99);
  const slowest = sorted.at(-1);
  return median === undefined || p99 === undefined || slowest === undefined ? {} : { median, p99, slowest };
}

export interface Recovery {
  readonly fault: number;
  /** The longest time without a success that touches the fault: from one success to the next. */
  readonly longestGap?: { readonly from: Nanos; readonly to?: Nanos };
  /** From the heal to the first success of an operation that was called after it. */
  readonly afterHeal?: Nanos;
}

/** Recovery as a client sees it: by answers, not by what the nodes say of themselves. */
export function recoveriesOf(outcomes: readonly Outcome[], history: Pick<History, 'faults' | 'endedAt'>): Recovery[] {
  const successes = outcomes
    .filter(({ completion, returnedAt }) => completion.type === 'ok' && returnedAt !== undefined)
    .map(({ calledAt, returnedAt }) => ({ calledAt, at: returnedAt as Nanos }))
    .sort((a, b) => a.at - b.at);
  return history.faults
    .filter((fault) => fault.skipped === undefined)
    .map((fault) => {
      const next = history.faults.find(
        (other) => other.from > (fault.until ?? fault.from) && other.skipped === undefined,
      );
      const horizon = next?.from ?? history.endedAt;
      const until = fault.until;
      const first =
        until === undefined ? undefined : successes.find(({ calledAt, at }) => calledAt >= until && at <= horizon);
      const gap = longestGap(
        successes.map(({ at }) => at),
        fault.from,
        horizon,
        history.endedAt,
      );
      return {
        fault: fault.id,
        ...defined({ longestGap: gap }),
        ...(first === undefined || until === undefined ? {} : { afterHeal: first.at - until }),
      };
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

/** The nodes' own metrics over time, one list a node: `[at, value]`. */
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

export interface Stretch {
  readonly from: Nanos;
  readonly to: Nanos;
}

/**
 * The times in which no fault was at work and clients still asked, each from `after` the last heal before it. What a system
 * does there cannot be blamed on a fault; checks that wait for a recovery look at these and at nothing else.
 */
export function quietAfterHeals(
  { faults, operations }: Pick<History, 'faults' | 'operations'>,
  after: Nanos,
): readonly Stretch[] {
  const ended = operations.reduce(
    (latest, { calledAt, phase }) => (phase === 'final' ? latest : Math.max(latest, calledAt)),
    0,
  );
  const real = faults.filter(({ skipped }) => skipped === undefined).sort((a, b) => a.from - b.from);
  const quiet: Stretch[] = [];
  let healed = 0;
  for (const [place, { until = ended }] of real.entries()) {
    healed = Math.max(healed, until);
    const to = Math.min(ended, real[place + 1]?.from ?? ended);
    if (to > healed + after) quiet.push({ from: healed + after, to });
  }
  return quiet;
}

/** When clients were served again: from then on at least this share of the calls of each second, or what is left of one, succeeded. */
export function servedAgain(
  { operations }: { readonly operations: readonly (Outcome & Pick<Operation, 'phase'>)[] },
  since: Nanos,
  share = 0.9,
): Nanos | undefined {
  const calls = operations
    .filter(({ calledAt, phase }) => calledAt >= since && phase !== 'final')
    .toSorted((a, b) => a.calledAt - b.calledAt);
  const isServed = ({ completion }: Outcome): boolean => completion.type === 'ok';
  let recovered: Nanos | undefined;
  let served = 0;
  let first = 0;
  for (const [place, call] of calls.entries()) {
    served += isServed(call) ? 1 : 0;
    for (; call.calledAt - (calls[first] as Outcome).calledAt >= second; first++) {
      served -= isServed(calls[first] as Outcome) ? 1 : 0;
    }
    if (served < share * (place - first + 1)) recovered = undefined;
    else recovered ??= (calls[first] as Outcome).calledAt;
  }
  return recovered;
}

const second: Nanos = 1_000_000_000;

/** Whether a fault was at work in that time, or had been until `after` before it. Those of the nemeses in `besides` do not count. */
export const isDisturbed = (
  { faults, endedAt }: Pick<History, 'faults' | 'endedAt'>,
  { from, to }: Stretch,
  { after = 0, besides = [] }: { readonly after?: Nanos; readonly besides?: readonly string[] } = {},
): boolean =>
  faults.some(
    ({ nemesis, skipped, from: begun, until = endedAt }) =>
      skipped === undefined && !besides.includes(nemesis) && begun <= to && until + after >= from,
  );

export interface Increase extends Stretch {
  readonly node: NodeId;
  readonly by: number;
}

/** How much a counter of the nodes grew from one look at a node to the next. A restarted process begins to count anew. */
export function increasesOf({ observations }: Pick<History, 'observations'>, metric: string): readonly Increase[] {
  const last = new Map<NodeId, { readonly at: Nanos; readonly value: number }>();
  return observations.flatMap(({ at, node, metrics }): Increase[] => {
    const value = metrics[metric] ?? 0;
    const before = last.get(node) ?? { at: 0, value: 0 };
    last.set(node, { at, value });
    return [{ node, from: before.at, to: at, by: value < before.value ? value : value - before.value }];
  });
}

/** Alerts on the metrics that nodes export, as a monitoring system would define them. */
import { percent } from '#harness/core/measure/format';
import type { History, Nanos, NodeId } from '#harness/core/model/types';
import type { Signal } from '../../catalogue/flaws.ts';

export interface Threshold {
  readonly metric: string;
  readonly limit: number;
  /** Describes the metric in the alert text, after its value. Example: `queries waited`. */
  readonly what: string;
  /** Ignore observations before this time. Default: 0. */
  readonly fromMs?: number;
}

/** Fires if a node's gauge exceeds `limit`. */
export const above = (name: string, quote: string, { metric, limit, what, fromMs = 0 }: Threshold): Signal => ({
  name,
  quote,
  fires({ header, observations, endedAt }) {
    // Ignore the final reads, which request everything at once.
    const until = header.load?.duration ?? endedAt;
    const sample = observations.find(
      ({ at, metrics }) => at >= fromMs * 1e6 && at <= until && (metrics[metric] ?? 0) > limit,
    );
    return sample && { at: sample.at, because: `${Math.round(sample.metrics[metric] ?? 0)} ${what} at ${sample.node}` };
  },
});

/** Fires if a node's counter grows by more than `limit` per second, measured over about one second. */
export const rateAbove = (name: string, quote: string, { metric, limit, what, fromMs = 0 }: Threshold): Signal => ({
  name,
  quote,
  fires(history) {
    for (const { node, at, rates } of ratesOf(history, [metric])) {
      const [perSecond = 0] = rates;
      if (at >= fromMs * 1e6 && perSecond > limit)
        return { at, because: `${Math.round(perSecond)} ${what} per second at ${node}` };
    }
    return undefined;
  },
});

/** Minimum number of events per second for a meaningful ratio. */
const minEvents = 20;

/** Fires if the ratio of the counter `metric` to the counter `of` exceeds `limit` (0 to 1) over about one second. */
export const ratioAbove = (
  name: string,
  quote: string,
  { metric, of, limit, what }: Omit<Threshold, 'fromMs'> & { readonly of: string },
): Signal => ({
  name,
  quote,
  fires(history) {
    for (const { node, at, rates } of ratesOf(history, [metric, of])) {
      const [part = 0, total = 0] = rates;
      if (total >= minEvents && part > limit * total)
        return { at, because: `${percent(part / total)} of ${what} at ${node}` };
    }
    return undefined;
  },
});

interface CounterRates {
  readonly node: NodeId;
  readonly at: Nanos;
  /** The increase per second of each counter. */
  readonly rates: readonly number[];
}

/** Computes counter rates. A counter that decreases was reset by a restart, so its window starts over. */
function* ratesOf(
  { observations }: Pick<History, 'observations'>,
  counters: readonly string[],
): Iterable<CounterRates> {
  const samples = new Map<NodeId, readonly { readonly at: Nanos; readonly values: readonly number[] }[]>();
  for (const { at, node, metrics } of observations) {
    const values = counters.map((name) => metrics[name] ?? 0);
    const before = samples.get(node) ?? [];
    const wasReset = before.at(-1)?.values.some((value, index) => value > (values[index] ?? 0)) === true;
    const recent = wasReset ? [] : before.filter((sample) => at - sample.at < 1.3e9);
    samples.set(node, [...recent, { at, values }]);
    const [first] = recent;
    if (first === undefined || at - first.at < 0.7e9) continue;
    const seconds = (at - first.at) / 1e9;
    yield { node, at, rates: values.map((value, index) => (value - (first.values[index] ?? 0)) / seconds) };
  }
}

/** Alerts over what nodes export, as an operator's monitoring would have them. */
import type { Signal } from '../../../harness/core/model/target.ts';
import type { History, Nanos, NodeId } from '../../../harness/core/model/types.ts';

export interface Threshold {
  readonly metric: string;
  readonly limit: number;
  /** What the metric counts, as the middle of a sentence: `queries waited`. */
  readonly what: string;
  /** What happens before that is no reason for an alert. */
  readonly fromMs?: number;
}

/** Fires where a node shows more than `limit`. */
export const above = (name: string, quote: string, { metric, limit, what, fromMs = 0 }: Threshold): Signal => ({
  name,
  quote,
  fires({ header, observations, endedAt }) {
    // The last reads ask for everything at once.
    const until = header.load?.duration ?? endedAt;
    const look = observations.find(
      ({ at, metrics }) => at >= fromMs * 1e6 && at <= until && (metrics[metric] ?? 0) > limit,
    );
    return look && { at: look.at, because: `${Math.round(look.metrics[metric] ?? 0)} ${what} at ${look.node}` };
  },
});

/** Fires where a counter of a node grows by more than `limit` a second, over about a second. */
export const faster = (name: string, quote: string, { metric, limit, what, fromMs = 0 }: Threshold): Signal => ({
  name,
  quote,
  fires(history) {
    for (const { node, at, grown } of growthOf(history, [metric])) {
      const [perSecond = 0] = grown;
      if (at >= fromMs * 1e6 && perSecond > limit)
        return { at, because: `${Math.round(perSecond)} ${what} a second at ${node}` };
    }
    return undefined;
  },
});

/** Fewer in a second say nothing about a share. */
const fewest = 20;

/** Fires where more than `limit`, from 0 to 1, of what a node counts in `of` is counted in `metric` too, over about a second. */
export const portion = (
  name: string,
  quote: string,
  { metric, of, limit, what }: Omit<Threshold, 'fromMs'> & { readonly of: string },
): Signal => ({
  name,
  quote,
  fires(history) {
    for (const { node, at, grown } of growthOf(history, [metric, of])) {
      const [part = 0, whole = 0] = grown;
      if (whole >= fewest && part > limit * whole)
        return { at, because: `${Math.round((100 * part) / whole)} % of ${what} at ${node}` };
    }
    return undefined;
  },
});

interface Growth {
  readonly node: NodeId;
  readonly at: Nanos;
  /** By so much a second, counter by counter. */
  readonly grown: readonly number[];
}

/** Counters that fell were restarted with their process, and begin anew. */
function* growthOf({ observations }: Pick<History, 'observations'>, counters: readonly string[]): Iterable<Growth> {
  const looks = new Map<NodeId, readonly { readonly at: Nanos; readonly values: readonly number[] }[]>();
  for (const { at, node, metrics } of observations) {
    const values = counters.map((name) => metrics[name] ?? 0);
    const before = looks.get(node) ?? [];
    const isNew = before.at(-1)?.values.some((value, place) => value > (values[place] ?? 0)) === true;
    const recent = isNew ? [] : before.filter((look) => at - look.at < 1.3e9);
    looks.set(node, [...recent, { at, values }]);
    const [first] = recent;
    if (first === undefined || at - first.at < 0.7e9) continue;
    const seconds = (at - first.at) / 1e9;
    yield { node, at, grown: values.map((value, place) => (value - (first.values[place] ?? 0)) / seconds) };
  }
}

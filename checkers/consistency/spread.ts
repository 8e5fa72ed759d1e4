/**
 * Measures how long a value takes to reach every node: the time from its acknowledgement, or the first read that saw it, to the
 * last read that missed it. These are the stable latencies of Jepsen's `set-full`, which Maelstrom prints for `broadcast`.
 *
 * Only reads observe the delay, so infrequent reads underestimate it, and a value that no read missed counts as 0. The checker
 * fails only if a limit is given.
 */
import { formatDuration } from '../../harness/core/measure/format.ts';
import { percentileOfSorted } from '../../harness/core/measure/latency.ts';
import type { History, Json, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { invalid, measured, unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'spread';

const quantiles = { median: 0.5, p95: 0.95, p99: 0.99, max: 1 } as const;
export type Quantile = keyof typeof quantiles;
export const quantileNames = Object.keys(quantiles) as readonly Quantile[];

/**
 * @param below Exclusive limits in nanoseconds for `median`, `p95`, `p99` and `max`. Default: no limits.
 * @example spread({ median: milliseconds(400), max: milliseconds(600) })
 */
export const spread = (below: Readonly<Partial<Record<Quantile, Nanos>>> = {}): Checker => ({
  name,
  check(history) {
    const latencies = latenciesOf(history).sort((a, b) => a - b);
    const hasLimit = quantileNames.some((quantile) => below[quantile] !== undefined);
    if (latencies.length === 0) return measured((hasLimit ? unknown : valid)(name, 'no value reached every node'));
    const found = quantileNames.map((quantile) => ({
      quantile,
      latency: percentileOfSorted(latencies, quantiles[quantile]) as Nanos,
    }));
    const figures = found.map(({ quantile, latency }) => `${quantile} ${formatDuration(latency)}`);
    const text = `time to reach every node: ${figures.join(', ')} (${latencies.length} values)`;
    const details = Object.fromEntries(found.map(({ quantile, latency }) => [`${quantile}Ms`, latency / 1e6]));
    const anomalies = found.flatMap(({ quantile, latency }): Anomaly[] => {
      const limit = below[quantile];
      if (limit === undefined || latency < limit) return [];
      const because = `Too slow: the ${quantile} time to reach every node was ${formatDuration(latency)} (limit: below ${formatDuration(limit)}).`;
      return [{ name: 'too-slow', because, operations: [] }];
    });
    return measured(anomalies.length === 0 ? valid(name, text, details) : invalid(name, anomalies, text, details));
  },
});

/** The latencies of the stable values: those that are in the last read. */
function latenciesOf({ operations }: History): Nanos[] {
  const ids = new Map<string, number>();
  const knownAt: Nanos[] = [];
  for (const { action, input, completion, returnedAt } of operations) {
    if (action === 'read') continue;
    ids.set(JSON.stringify(input), knownAt.length);
    knownAt.push(completion.type === 'ok' ? (returnedAt ?? Infinity) : Infinity);
  }
  const lastPresent = new Float64Array(knownAt.length).fill(-1);
  const lastAbsent = new Float64Array(knownAt.length).fill(-1);
  const seen = new Uint8Array(knownAt.length);
  for (const { action, completion, calledAt, returnedAt = Infinity } of operations) {
    if (action !== 'read' || completion.type !== 'ok' || !Array.isArray(completion.output)) continue;
    seen.fill(0);
    for (const value of completion.output as readonly Json[]) {
      const id = ids.get(JSON.stringify(value));
      if (id === undefined) continue;
      seen[id] = 1;
      knownAt[id] = Math.min(knownAt[id] as Nanos, returnedAt);
    }
    // Operations are in call order, so each assignment is later than the previous one.
    for (let id = 0; id < seen.length; id++) (seen[id] === 1 ? lastPresent : lastAbsent)[id] = calledAt;
  }
  return knownAt.flatMap((since, id) => {
    const [present, absent] = [lastPresent[id] as Nanos, lastAbsent[id] as Nanos];
    return since === Infinity || present < absent || present < 0 ? [] : [Math.max(0, absent - since)];
  });
}

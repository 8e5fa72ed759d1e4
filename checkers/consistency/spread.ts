/**
 * How long a value takes until every node has it (the stable latencies of Jepsen's `set-full`, which Maelstrom prints for
 * `broadcast`): from the first moment at which somebody knew that it was there to the last read that missed it.
 *
 * It is seen by reads alone, so that few reads make it look shorter than it was, and a value that no read
 * missed took no time. It measures always, and convicts only where a bound is given.
 */
import type { History, Json, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { invalid, measured, valid } from '../../harness/core/model/verdict.ts';

const name = 'spread';

const quantiles = { median: 0.5, p95: 0.95, p99: 0.99, max: 1 } as const;
export type Quantile = keyof typeof quantiles;
export const quantileNames = Object.keys(quantiles) as readonly Quantile[];

/** @param below what must not be reached, for each quantile that has a bound */
export const spread = (below: Readonly<Partial<Record<Quantile, Nanos>>> = {}): Checker => ({
  name,
  check(history) {
    const latencies = latenciesOf(history).sort((a, b) => a - b);
    if (latencies.length === 0) return measured(valid(name, 'no value was seen everywhere'));
    const at = (share: number): Nanos =>
      latencies[Math.min(latencies.length - 1, Math.floor(latencies.length * share))] as Nanos;
    const found = quantileNames.map((quantile) => ({ quantile, latency: at(quantiles[quantile]) }));
    const [median, p95, p99, max] = found.map(({ latency }) => inMs(latency));
    const text = `everywhere after ${median} (median), ${p95} (95 %), ${p99} (99 %), ${max} at most (${latencies.length} values)`;
    const details = Object.fromEntries(found.map(({ quantile, latency }) => [`${quantile}Ms`, latency / 1e6]));
    const anomalies = found.flatMap(({ quantile, latency }): Anomaly[] => {
      const bound = below[quantile];
      if (bound === undefined || latency < bound) return [];
      const because = `A value was everywhere after ${inMs(latency)} (${quantile}), and that is to be below ${inMs(bound)}.`;
      return [{ name: 'too-slow', because, operations: [] }];
    });
    return measured(anomalies.length === 0 ? valid(name, text, details) : invalid(name, anomalies, text, details));
  },
});

const inMs = (time: Nanos): string => `${Math.round(time / 1e6)} ms`;

/** Of each value that was acknowledged or seen, and that no read missed after the last one that saw it. */
function latenciesOf({ operations }: History): Nanos[] {
  const places = new Map<string, number>();
  const known: Nanos[] = [];
  for (const { action, input, completion, returnedAt } of operations) {
    if (action === 'read') continue;
    places.set(JSON.stringify(input), known.length);
    known.push(completion.type === 'ok' ? (returnedAt ?? Infinity) : Infinity);
  }
  const present = new Float64Array(known.length).fill(-1);
  const absent = new Float64Array(known.length).fill(-1);
  const seen = new Uint8Array(known.length);
  for (const { action, completion, calledAt, returnedAt = Infinity } of operations) {
    if (action !== 'read' || completion.type !== 'ok' || !Array.isArray(completion.output)) continue;
    seen.fill(0);
    for (const value of completion.output as readonly Json[]) {
      const place = places.get(JSON.stringify(value));
      if (place === undefined) continue;
      seen[place] = 1;
      known[place] = Math.min(known[place] as Nanos, returnedAt);
    }
    // Operations are in the order of their calls, so that the last one to say something is the latest.
    for (let place = 0; place < seen.length; place++) (seen[place] === 1 ? present : absent)[place] = calledAt;
  }
  return known.flatMap((since, place) => {
    const [last, missed] = [present[place] as Nanos, absent[place] as Nanos];
    return since === Infinity || last < missed || last < 0 ? [] : [Math.max(0, missed - since)];
  });
}

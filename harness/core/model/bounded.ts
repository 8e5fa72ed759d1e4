/** Limits the size of a verdict. A set can have a million elements, and the history has them all anyway. */
import { defined } from '../util/defined.ts';
import type { Json } from './types.ts';
import type { Anomaly, Counterexample } from './verdict.ts';

const maxAnomaliesPerName = 10_000;
export const maxEntries = 1_000;
const maxCharacters = 10_000;

/** Keeps both ends of a text that is too long, because a sentence often ends with its conclusion. */
export const boundedText = (text: string): string =>
  text.length > maxCharacters ? `${text.slice(0, 400)}…${text.slice(-200)}` : text;

export function boundedAnomalies(anomalies: readonly Anomaly[]): Anomaly[] {
  const counts = new Map<string, number>();
  return anomalies.flatMap((anomaly) => {
    const count = counts.get(anomaly.name) ?? 0;
    counts.set(anomaly.name, count + 1);
    return count < maxAnomaliesPerName ? [boundedAnomaly(anomaly)] : [];
  });
}

function boundedAnomaly(anomaly: Anomaly): Anomaly {
  const { because, operations, keys, values, counterexample, cycle } = anomaly;
  return {
    ...anomaly,
    // A checker in plain JavaScript may leave out any field.
    ...defined({
      because: because && boundedText(because),
      operations: operations && boundedList(operations),
      keys: keys && boundedList(keys).map(boundedValue),
      values: values && boundedList(values).map(boundedValue),
      counterexample: counterexample && boundedCounterexample(counterexample),
      cycle: cycle && boundedList(cycle).map((step) => ({ ...step, because: boundedText(step.because) })),
    }),
  };
}

const boundedCounterexample = (counterexample: Counterexample): Counterexample => ({
  ...counterexample,
  stations: counterexample.stations.map(({ operation, state }) => ({ operation, state: boundedText(state) })),
  state: boundedText(counterexample.state),
  blocked: boundedList(counterexample.blocked).map(({ operation, why }) => ({ operation, why: boundedText(why) })),
});

/** Keeps the last entry, which in a proof is usually the read that shows the anomaly. */
const boundedList = <T>(list: readonly T[]): readonly T[] =>
  list.length > maxEntries ? [...list.slice(0, maxEntries - 1), ...list.slice(-1)] : list;

function boundedValue(value: Json): Json {
  if (typeof value === 'string') return boundedText(value);
  const text = typeof value === 'object' ? JSON.stringify(value) : '';
  return text.length > maxCharacters ? boundedText(text) : value;
}

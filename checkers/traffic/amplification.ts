/**
 * Amplification: how many requests reach a dependency for each call of a client. Retries at several layers multiply, and an
 * overloaded service gets more load the less it can serve.
 */
import { increasesOf } from '../../harness/core/measure/series.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

export interface AmplificationOptions {
  /** Counters that the nodes export: calls that came from clients, and attempts that were made for them. */
  readonly calls: string;
  readonly attempts: string;
  /** Attempts for each call that are too many. */
  readonly atMost?: number;
  /** Over how long they are counted; a single call may well be tried several times. */
  readonly windowMs?: number;
  /** Retries that budgets may have saved up. They are not counted: in a window of few calls they would look like a storm. */
  readonly saved?: number;
}

export interface Amplification {
  readonly at: Nanos;
  readonly factor: number;
}

/** Fewer calls than this say nothing about a rate. */
const leastCalls = 20;

/** Attempts for each call in each window, over all nodes. */
export function amplificationOf(
  history: Pick<History, 'observations'>,
  { windowMs = 1000, saved = 0, ...counters }: AmplificationOptions,
): readonly Amplification[] {
  const windows = new Map<number, { calls: number; attempts: number }>();
  const add = (metric: string, kind: 'calls' | 'attempts'): void => {
    for (const { to, by } of increasesOf(history, metric)) {
      const place = Math.floor(to / (windowMs * 1e6));
      const window = windows.get(place) ?? { calls: 0, attempts: 0 };
      window[kind] += by;
      windows.set(place, window);
    }
  };
  add(counters.calls, 'calls');
  add(counters.attempts, 'attempts');
  return [...windows]
    .filter(([, window]) => window.calls >= leastCalls)
    .map(([place, { calls, attempts }]) => {
      // What is tried again was called before: where the load has just fallen, those calls are gone and their retries are not.
      const most = Math.max(calls, windows.get(place - 1)?.calls ?? 0);
      return {
        at: (place + 1) * windowMs * 1e6,
        factor: (attempts - Math.min(saved, Math.max(0, attempts - most))) / most,
      };
    });
}

const name = 'amplification';

export const amplification = (options: AmplificationOptions): Checker => ({
  name,
  check(history) {
    const { atMost = 2, windowMs = 1000 } = options;
    const windows = amplificationOf(history, options);
    const [first, ...rest] = windows;
    if (first === undefined) return unknown(name, `no ${windowMs} ms with at least ${leastCalls} calls`);
    const worst = rest.reduce((most, window) => (window.factor > most.factor ? window : most), first);
    const text = `at most ${worst.factor.toFixed(2)} attempts a call, counted over ${windowMs} ms`;
    if (worst.factor <= atMost) return valid(name, text, { worst: worst.factor });
    const because = `${worst.factor.toFixed(1)} attempts were made for each call around ${Math.round(worst.at / 1e6)} ms; ${atMost} are allowed.`;
    return invalid(name, [{ name: 'retry-storm', because, operations: [], at: worst.at }], because, {
      worst: worst.factor,
    });
  },
});

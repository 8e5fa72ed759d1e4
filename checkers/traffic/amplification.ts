/**
 * Checks how many requests reach a dependency per client call. Retries at several layers multiply, so an overloaded
 * service gets more load the less it can handle.
 *
 * Anomaly: `retry-storm`.
 */
import { formatDuration } from '../../harness/core/measure/format.ts';
import { increasesOf } from '../../harness/core/measure/series.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

export interface AmplificationOptions {
  /** Name of the nodes' counter of client calls. */
  readonly calls: string;
  /** Name of the nodes' counter of attempts made for those calls. */
  readonly attempts: string;
  /** Maximum attempts per call, averaged over a window. Default: 2. */
  readonly atMost?: number;
  /** Length of the window, in ms. Default: 1,000. */
  readonly windowMs?: number;
  /** Retries per window that do not count, because a retry budget may have saved them up. Default: 0. */
  readonly saved?: number;
}

export interface Amplification {
  readonly at: Nanos;
  readonly factor: number;
}

/** Windows with fewer calls are ignored. */
const minCalls = 20;

/** Attempts per call in each window, summed over all nodes. */
export function amplificationOf(
  history: Pick<History, 'observations'>,
  { windowMs = 1000, saved = 0, ...counters }: AmplificationOptions,
): readonly Amplification[] {
  const windows = new Map<number, { calls: number; attempts: number }>();
  const add = (metric: string, kind: 'calls' | 'attempts'): void => {
    for (const { to, by } of increasesOf(history, metric)) {
      const index = Math.floor(to / (windowMs * 1e6));
      const window = windows.get(index) ?? { calls: 0, attempts: 0 };
      window[kind] += by;
      windows.set(index, window);
    }
  };
  add(counters.calls, 'calls');
  add(counters.attempts, 'attempts');
  return [...windows]
    .filter(([, window]) => window.calls >= minCalls)
    .map(([index, { calls, attempts }]) => {
      // Retries lag behind their calls. If the load has just dropped, compare them with the previous window.
      const base = Math.max(calls, windows.get(index - 1)?.calls ?? 0);
      return {
        at: (index + 1) * windowMs * 1e6,
        factor: (attempts - Math.min(saved, Math.max(0, attempts - base))) / base,
      };
    });
}

const name = 'amplification';

/** @example amplification({ calls: 'calls_total', attempts: 'attempts_total', atMost: 1.5 }) */
export const amplification = (options: AmplificationOptions): Checker => ({
  name,
  check(history) {
    const { atMost = 2, windowMs = 1000 } = options;
    const windows = amplificationOf(history, options);
    const [first, ...rest] = windows;
    const length = formatDuration(windowMs * 1e6);
    if (first === undefined) return unknown(name, `no window of ${length} had at least ${minCalls} calls`);
    const worst = rest.reduce((peak, window) => (window.factor > peak.factor ? window : peak), first);
    const text = `at most ${worst.factor.toFixed(2)} attempts per call in any window of ${length}`;
    if (worst.factor <= atMost) return valid(name, text, { worst: worst.factor });
    const because = `Retry storm: ${worst.factor.toFixed(1)} attempts per call at around ${formatDuration(worst.at)} (limit: ${atMost}).`;
    return invalid(name, [{ name: 'retry-storm', because, operations: [], at: worst.at }], because, {
      worst: worst.factor,
    });
  },
});

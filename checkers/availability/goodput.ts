/**
 * Checks that the success rate recovers after each fault. One success does not prove recovery: a system's own retries can
 * keep it overloaded long after the trigger is gone (Bronson et al., "Metastable Failures in Distributed Systems", 2021).
 *
 * Anomaly: `metastable-failure`.
 */

import { formatDuration } from '../../harness/core/measure/format.ts';
import { latencyOf } from '../../harness/core/measure/latency.ts';
import { succeeded } from '../../harness/core/measure/outcomes.ts';
import { intervalsAfterFaults, isDisturbed, loadOperations } from '../../harness/core/measure/phases.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { stallsWithBacklog } from '../lib/stalls.ts';
import { rates } from '../traffic/rates.ts';

export interface GoodputOptions {
  /** Minimum share of calls that must succeed, from 0 to 1. Default: 0.9. */
  readonly atLeast?: number;
  /** Time allowed for recovery after a heal, in ms. Default: 5,000. */
  readonly afterMs?: number;
  /** Slower responses count as failures, in ms. Default: no limit. */
  readonly withinMs?: number;
}

/** A gap between faults with fewer calls is ignored, rather than making the run inconclusive. */
const minCalls = 20;

export const goodput = ({ atLeast = 0.9, afterMs = 5000, withinMs = Infinity }: GoodputOptions = {}): Checker =>
  rates({
    name: 'goodput',
    anomaly: 'metastable-failure',
    events: 'calls that succeeded in time',
    because: 'although no fault was active',
    claim: { atLeast },
    alpha: 1e-6,
    // There is no sample if faults last until the end of the load.
    optional: true,
    samples(history) {
      const recovery = seconds(afterMs / 1000);
      // Calls queued behind a stall fail together, but the test assumes independent trials.
      const stalls = stallsWithBacklog(history);
      const load = loadOperations(history);
      return intervalsAfterFaults(history, recovery).flatMap(({ from, to }) => {
        const calls = load.filter(
          ({ calledAt, returnedAt = history.endedAt }) =>
            calledAt >= from &&
            calledAt < to &&
            !stalls.some((stall) => calledAt >= stall.from && calledAt < stall.to) &&
            // The next fault may break calls that are in flight when it begins.
            !isDisturbed(history, { from: calledAt, to: returnedAt }),
        );
        if (calls.length < minCalls) return [];
        const failures = calls.filter((call) => !succeeded(call) || latencyOf(call) > withinMs * 1e6);
        return {
          what: `From ${formatDuration(recovery)} after the heal at ${formatDuration(from - recovery)}`,
          events: calls.length - failures.length,
          trials: calls.length,
          at: from,
          operations: failures.slice(0, 5).map(({ index }) => index),
        };
      });
    },
  });

/**
 * Checks bulkheads: while one dependency is degraded, calls to the others must be unaffected. It looks only at faults of
 * the `dependency` nemesis, and only while no other fault is active: no bulkhead helps against a partition or a dead caller.
 *
 * Anomaly: `spread-failure`.
 */

import { formatDuration } from '../../harness/core/measure/format.ts';
import { latencyOf } from '../../harness/core/measure/latency.ts';
import { succeeded } from '../../harness/core/measure/outcomes.ts';
import { injectedFaults, isDisturbed, loadOperations } from '../../harness/core/measure/phases.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { History, Operation } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { rates, type Sample } from './rates.ts';

export interface IsolationOptions {
  /** Maximum latency of calls to healthy dependencies, in ms, including any wait for a free client. */
  readonly withinMs: number;
  /** Minimum share of those calls that must succeed in time, from 0 to 1. Default: 0.95. */
  readonly atLeast?: number;
}

const dependencyNemesis = 'dependency';

/** The dependency that an operation calls: the `to` field of its input. */
const dependencyOf = ({ input }: Operation): unknown =>
  typeof input === 'object' && input !== null && 'to' in input ? input.to : undefined;

/** @example isolation({ withinMs: 200, atLeast: 0.99 }) */
export const isolation = ({ withinMs, atLeast = 0.95 }: IsolationOptions): Checker =>
  rates({
    name: 'isolation',
    anomaly: 'spread-failure',
    events: 'calls to healthy dependencies that succeeded in time',
    because: 'although only another dependency was degraded',
    claim: { atLeast },
    alpha: 1e-6,
    optional: true,
    samples: (history) => samplesOf(history, withinMs),
  });

/** A fault with fewer calls is ignored, rather than making the run inconclusive. */
const minCalls = 20;

function samplesOf(history: History, withinMs: number): readonly Sample[] {
  const otherFaults = { after: milliseconds(1000), besides: [dependencyNemesis] };
  return injectedFaults(history)
    .filter(({ nemesis }) => nemesis === dependencyNemesis)
    .flatMap(({ nodes, from, until = history.endedAt }) => {
      const calls = loadOperations(history).filter((operation) => {
        const { calledAt, returnedAt = history.endedAt } = operation;
        if (calledAt < from || calledAt >= until || nodes.some((node) => node === dependencyOf(operation)))
          return false;
        return !isDisturbed(history, { from: calledAt, to: returnedAt }, otherFaults);
      });
      if (calls.length < minCalls) return [];
      const failures = calls.filter((call) => !succeeded(call) || latencyOf(call) > milliseconds(withinMs));
      return {
        what: `While ${nodes.join(' ')} was degraded from ${formatDuration(from)}`,
        events: calls.length - failures.length,
        trials: calls.length,
        at: from,
        operations: failures.slice(0, 5).map(({ index }) => index),
      };
    });
}

/**
 * Checks that calls succeed, and that most are fast, while no fault is active. This catches a target that rejects part of
 * its work, or always needs a second attempt, without violating any other guarantee. Simulator only.
 *
 * Anomalies: `unserved`, `slow-service`.
 */

import { formatDuration } from '../../harness/core/measure/format.ts';
import { succeeded } from '../../harness/core/measure/outcomes.ts';
import { loadOperations } from '../../harness/core/measure/phases.ts';
import type { History, Operation } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { type FaultFreeOptions, faultFreeChecker, type Sample } from '../lib/fault-free.ts';

export interface ServedOptions extends FaultFreeOptions {
  /** Maximum median latency, in ms. Default: no limit. */
  readonly medianMs?: number;
  /** Decides whether a call succeeded. Default: it was `ok` or failed its precondition. */
  isWell?(operation: Operation): boolean;
}

export function served({
  medianMs = Number.POSITIVE_INFINITY,
  isWell: isSuccess = succeeded,
  ...options
}: ServedOptions = {}): Checker {
  const failed = (call: Operation): string | undefined => {
    if (isSuccess(call)) return undefined;
    const { completion } = call;
    return `ended with ${completion.type === 'ok' ? JSON.stringify(completion.output) : `"${completion.error}"`}`;
  };
  const slow = ({ calledAt, returnedAt = calledAt }: Operation): string | undefined => {
    const latency = returnedAt - calledAt;
    return latency / 1e6 > medianMs
      ? `took ${formatDuration(latency)} (limit: ${formatDuration(medianMs * 1e6)})`
      : undefined;
  };
  return faultFreeChecker(
    'served',
    options,
    { anomaly: 'unserved', tolerated: 0, samples: (history) => samplesOf(history, failed) },
    { anomaly: 'slow-service', tolerated: 0.5, samples: (history) => samplesOf(history, slow) },
  );
}

const samplesOf = (history: History, problemOf: (call: Operation) => string | undefined): Sample[] =>
  loadOperations(history).map((call) => {
    const { index, action, node, calledAt, returnedAt = history.endedAt } = call;
    const problem = problemOf(call);
    return { from: calledAt, to: returnedAt, operation: index, problem: problem && `${action} on ${node} ${problem}` };
  });

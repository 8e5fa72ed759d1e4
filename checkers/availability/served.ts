/**
 * Where no fault excuses it, calls succeed (`unserved`), and most of them quickly (`slow-service`). A target that refuses a part of its
 * work, or does all of it only at the second attempt, breaks no other promise. `calm.ts` says what counts as calm.
 */

import { isServed } from '../../harness/core/measure/outages.ts';
import type { History, Operation } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { type CalmOptions, inCalm, type Sample } from '../lib/calm.ts';

export interface ServedOptions extends CalmOptions {
  /** Half of the calls are answered within this. */
  readonly medianMs?: number;
  /** Whether a call got what it was owed. Without it: an `ok`, or a `precondition` that did not hold. */
  isWell?(operation: Operation): boolean;
}

export function served({
  medianMs = Number.POSITIVE_INFINITY,
  isWell = isServed,
  ...options
}: ServedOptions = {}): Checker {
  const failed = (call: Operation): string | undefined => {
    if (isWell(call)) return undefined;
    const { completion } = call;
    return `ended with ${completion.type === 'ok' ? JSON.stringify(completion.output) : `"${completion.error}"`}`;
  };
  const slow = ({ calledAt, returnedAt = calledAt }: Operation): string | undefined => {
    const tookMs = (returnedAt - calledAt) / 1e6;
    return tookMs > medianMs ? `took ${Math.round(tookMs)} ms, where ${medianMs} ms are enough` : undefined;
  };
  return inCalm(
    'served',
    options,
    { anomaly: 'unserved', tolerated: 0, samples: (history) => callsOf(history, failed) },
    { anomaly: 'slow-service', tolerated: 0.5, samples: (history) => callsOf(history, slow) },
  );
}

const callsOf = ({ operations, endedAt }: History, troubleOf: (call: Operation) => string | undefined): Sample[] =>
  operations
    .filter(({ phase }) => phase !== 'final')
    .map((call) => {
      const { index, action, node, calledAt, returnedAt = endedAt } = call;
      const trouble = troubleOf(call);
      return {
        from: calledAt,
        to: returnedAt,
        operation: index,
        trouble: trouble && `${action} at ${node} ${trouble}`,
      };
    });

/** Finds operations and leaders by their time, also in a long history. */

import { countWhile } from '#harness/core/util/sorted';
import type { Interval } from '../../harness/core/measure/phases.ts';
import type { History, Nanos, NodeId, Operation } from '../../harness/core/model/types.ts';

/** The operations that were called in the interval, but not at its end. They must be in the order of the history. */
export const calledIn = (operations: readonly Operation[], { from, to }: Interval): Operation[] =>
  operations.slice(
    countWhile(operations, ({ calledAt }) => calledAt < from),
    countWhile(operations, ({ calledAt }) => calledAt < to),
  );

/** The node that was last seen to lead. */
export function leaderAt({ observations }: History, at: Nanos): NodeId | undefined {
  for (let position = countWhile(observations, (sample) => sample.at <= at) - 1; position >= 0; position--) {
    const sample = observations[position];
    if (sample?.leads !== undefined) return sample.node;
  }
  return undefined;
}

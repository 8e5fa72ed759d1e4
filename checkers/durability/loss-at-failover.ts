/** With asynchronous replication, a failover may lose the old primary's most recent writes, but no older ones. */
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import { reignsOf, takeoversOf } from '../coordination/leadership.ts';

/** Returns a test of whether a write was acknowledged at most `within` before the last acknowledgement that preceded a failover. */
export function lossAtFailover(history: History, within: Nanos): (write: Operation) => boolean {
  const acknowledged = history.operations
    .flatMap(({ action, completion, returnedAt }) =>
      action !== 'read' && completion.type === 'ok' && returnedAt !== undefined ? [returnedAt] : [],
    )
    .sort((a, b) => a - b);
  const failovers = failoversOf(history);
  return ({ calledAt, returnedAt = calledAt }) => {
    // The reply may still be in transit when the next primary takes over.
    const failover = failovers.find((time) => time >= calledAt);
    const until = failover === undefined ? undefined : Math.max(failover, returnedAt);
    const last = until === undefined ? undefined : acknowledged.findLast((time) => time <= until);
    return last !== undefined && last - returnedAt <= within;
  };
}

/** The times at which a primary with a new highest term took over. Without terms, every new primary counts. */
function failoversOf(history: History): readonly Nanos[] {
  const failovers: Nanos[] = [];
  let highest: number | undefined;
  for (const { term, from } of reignsOf(history)) {
    if (term === undefined) return takeoversOf(history);
    if (highest !== undefined && term > highest) failovers.push(from);
    highest = Math.max(highest ?? term, term);
  }
  return failovers;
}

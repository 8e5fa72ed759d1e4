/**
 * What asynchronous replication may lose: a primary that dies takes along what it has acknowledged and not yet passed on, so the newest
 * writes of its time and no older ones.
 */
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import { reignsOf } from '../coordination/leadership.ts';

/** Whether a write was among the last that its primary acknowledged, before another came. */
export function lossAtFailover(history: History, within: Nanos): (write: Operation) => boolean {
  const acknowledged = history.operations
    .flatMap(({ action, completion, returnedAt }) =>
      action !== 'read' && completion.type === 'ok' && returnedAt !== undefined ? [returnedAt] : [],
    )
    .sort((a, b) => a - b);
  /** When each primary but the first came: one of a later term than all before. */
  const failovers: Nanos[] = [];
  let term: number | undefined;
  for (const reign of reignsOf(history)) {
    if (term !== undefined && reign.term > term) failovers.push(reign.from);
    term = Math.max(term ?? reign.term, reign.term);
  }
  return ({ calledAt, returnedAt = calledAt }) => {
    // The answer may be under way while the next primary comes.
    const failover = failovers.find((time) => time >= calledAt);
    const until = failover === undefined ? undefined : Math.max(failover, returnedAt);
    const last = until === undefined ? undefined : acknowledged.findLast((time) => time <= until);
    return last !== undefined && last - returnedAt <= within;
  };
}

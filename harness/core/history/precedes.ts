/** The real-time order of operations. */
import type { Operation } from '../model/types.ts';

type Timed = Pick<Operation, 'index' | 'calledAt' | 'returnedAt'>;

/**
 * Whether `first` had returned when `second` was called. In the simulator, a call can start in the nanosecond in which the last one
 * returned. The order of the history breaks that tie.
 *
 * An operation with an unknown outcome may still take effect after it has returned.
 */
export function precedes(first: Timed, second: Timed): boolean {
  if (first.returnedAt === undefined) return false;
  if (first.returnedAt === second.calledAt) return first.index < second.index;
  return first.returnedAt < second.calledAt;
}

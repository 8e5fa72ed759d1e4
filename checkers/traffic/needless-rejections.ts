/**
 * Checks that a node rejects a call for lack of room only if it can have been full. Every call that it held at that moment
 * overlaps the rejected one, unless a client gave up early. So use it only if clients wait longer than the node.
 *
 * Anomaly: `needless-rejection`.
 */
import type { Operation } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { breaches } from '../lib/breaches.ts';

export interface NeedlessRejectionsOptions {
  /** The number of calls that a node must be able to hold. */
  readonly capacity: number;
  /** The error with which it rejects the others. */
  readonly error: string;
}

export function needlessRejections({ capacity, error }: NeedlessRejectionsOptions): Checker {
  const isRejected = ({ completion }: Operation): boolean => completion.type === 'fail' && completion.error === error;
  return breaches({
    name: 'needless-rejections',
    anomaly: 'needless-rejection',
    what: 'rejections',
    cases({ operations, endedAt }) {
      const accepted = operations.filter((operation) => !isRejected(operation));
      return operations.filter(isRejected).map(({ index, node, calledAt, returnedAt = endedAt }) => {
        const { length: held } = accepted.filter(
          (other) => other.node === node && other.calledAt <= returnedAt && calledAt <= (other.returnedAt ?? endedAt),
        );
        const breach = `Needless rejection: ${node} rejected a call while it held at most ${held} (capacity: ${capacity}).`;
        return { at: calledAt, operations: [index], breach: held < capacity ? breach : undefined };
      });
    },
  });
}

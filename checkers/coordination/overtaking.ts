import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { isOfService } from '../lib/services.ts';

const name = 'overtaking';
/** Further anomalies are only counted. */
const maxReported = 5;

export interface OvertakingOptions {
  /** The number of later requests that may be granted while one request waits. Default: 5. */
  readonly most?: number;
}

/**
 * Checks that a lock is fair: few later `acquire` requests for the same key are granted while one waits. Reports
 * `starvation`.
 *
 * Some overtaking is legal, because requests need not arrive in the order in which they were sent. A lost request is
 * overtaken by all others, so requests are ignored if they overlap a fault or were sent before the first grant, when the
 * service may not have been up.
 */
export const overtaking = ({ most = 5 }: OvertakingOptions = {}): Checker => ({
  name,
  check(history) {
    const requests = history.operations.filter(({ action }) => action === 'acquire');
    const firstGrantAt = Math.min(...requests.filter(({ completion }) => completion.type === 'ok').map(endOf));
    const waits = requests.filter(
      (request) =>
        request.completion.type !== 'fail' && request.calledAt >= firstGrantAt && !overlapsFault(history, request),
    );
    if (waits.length === 0)
      return abstained(name, 'no fault-free lock request followed the first grant', ['starvation']);
    let worst = 0;
    const starved: Anomaly[] = [];
    for (const operation of waits) {
      const overtakers = requests.filter((other) => overtakes(other, operation));
      worst = Math.max(worst, overtakers.length);
      if (overtakers.length > most) starved.push(starvation(operation, overtakers, most));
    }
    const text = `${formatCount(waits.length)} requests, overtaken at most ${worst} times (limit: ${most})`;
    const details = { requests: waits.length, worst, starved: starved.length };
    const refused = requests.filter(
      (request) => request.completion.type === 'fail' && !overlapsFault(history, request),
    );
    if (starved.length === 0 && isOfService(history) && refused.length > waits.length) {
      return unknown(name, 'most requests were refused: fairness shows only if `acquire` waits for the lock', details);
    }
    if (starved.length === 0) return valid(name, text, details);
    return invalid(name, starved.slice(0, maxReported), `${text}. ${starved[0]?.because}`, details);
  },
});

const endOf = ({ returnedAt = Number.POSITIVE_INFINITY }: Operation): Nanos => returnedAt;

/** Whether `other` was requested later but granted earlier. */
const overtakes = (other: Operation, waiting: Operation): boolean =>
  other.key === waiting.key &&
  other.completion.type === 'ok' &&
  other.calledAt > waiting.calledAt &&
  endOf(other) < endOf(waiting);

const overlapsFault = ({ faults }: History, operation: Operation): boolean =>
  faults.some(
    ({ from, until = Number.POSITIVE_INFINITY, skipped }) =>
      skipped === undefined && from < endOf(operation) && until > operation.calledAt,
  );

function starvation(waiting: Operation, overtakers: readonly Operation[], most: number): Anomaly {
  const { index, process, node, key, calledAt, completion } = waiting;
  const waited = formatDuration(Math.max(...overtakers.map(endOf)) - calledAt);
  const outcome = completion.type === 'ok' ? '' : ' It was never seen to get the lock.';
  return {
    name: 'starvation',
    because: `Starvation: client ${process} on ${node} requested ${key === undefined ? 'the lock' : `lock ${key}`} (operation ${index}) and was overtaken by ${overtakers.length} later requests within ${waited} (limit: ${most}).${outcome}`,
    operations: [index, ...overtakers.slice(0, most + 1).map((other) => other.index)],
    ...(key === undefined ? {} : { keys: [key] }),
    at: calledAt,
  };
}

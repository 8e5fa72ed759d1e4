/** Checkers of what a proxy or a guard answers, by the clients' own operations. */
import type { History, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';

/** Fewer say nothing about a share. */
const leastCalls = 20;

export const errorOf = ({ completion }: Operation): string => (completion.type === 'ok' ? '' : completion.error);

/** Those that were called while a fault stood, and had stood for so long. */
export const duringFaults = ({ operations, faults, endedAt }: History, after: Nanos = 0): readonly Operation[] =>
  operations.filter(({ calledAt }) =>
    faults.some(
      ({ from, until = endedAt, skipped }) => skipped === undefined && calledAt >= from + after && calledAt < until,
    ),
  );

interface FewErrors {
  readonly anomaly: string;
  /** Other errors do not count: a time-out may be the machine's. */
  readonly error: RegExp;
  /** A share. */
  readonly atMost: number;
  /** What `among` chooses, as a plural. */
  readonly what: string;
  among(history: History): readonly Operation[];
}

export const fewErrors = ({ anomaly, error, atMost, what, among }: FewErrors): Checker => ({
  name: 'few-errors',
  check(history) {
    const calls = among(history).filter((call) => call.completion.type === 'ok' || error.test(errorOf(call)));
    if (calls.length < leastCalls)
      return unknown('few-errors', `only ${calls.length} ${what} were answered: give the load more time`);
    const wrong = calls.filter(({ completion }) => completion.type !== 'ok');
    const [first] = wrong;
    const text = `${wrong.length} of ${calls.length} ${what} failed`;
    if (first === undefined || wrong.length <= atMost * calls.length) return valid('few-errors', text);
    const because = `${text} (${errorOf(first)}); ${atMost * 100} % may.`;
    const operations = wrong.slice(0, 10).map(({ index }) => index);
    return invalid('few-errors', [{ name: anomaly, because, operations, at: first.calledAt }], because);
  },
});

/** For the workload `deliveries`: how often a request reached the back-ends while they were ill, on the average. */
export const fewAttempts = (atMost: number): Checker => ({
  name: 'few-attempts',
  check(history) {
    const calls = duringFaults(history);
    const read = history.operations.findLast(({ action }) => action === 'read')?.completion;
    if (read?.type !== 'ok') return unknown('few-attempts', 'the back-ends were not read in the end');
    if (calls.length < leastCalls)
      return unknown('few-attempts', `only ${calls.length} requests met a fault: give the load more time`);
    const ids = new Set(calls.map(({ input }) => input));
    const factor = (read.output as readonly number[]).filter((id) => ids.has(id)).length / calls.length;
    const text = `${calls.length} requests reached the back-ends ${factor.toFixed(1)} times each`;
    if (factor <= atMost) return valid('few-attempts', text);
    return invalid(
      'few-attempts',
      [{ name: 'retry-storm', because: `${text}; ${atMost} are allowed.`, operations: [] }],
      text,
    );
  },
});

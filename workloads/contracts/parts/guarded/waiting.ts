/** For how long a guarded call is waited for, and what follows if that was not enough. */
import { formatDuration } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { seconds } from '#harness/core/model/define';
import { type StepControls, untestedNote } from '#harness/core/model/steps';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { ContractService } from '#harness/service/contracts/contract';
import { type Dependency, promisesOf } from '../dependency/dependency.ts';
import { notesOf } from '../limits.ts';
import { unfinishedNote } from '../unpromised.ts';
import { callsOf, wasAnswered } from './calls.ts';

/** Node.js's `fetch` gives up after five minutes, which must not pass for the timeout of a breaker. */
const longestRequest = seconds(240);
/** How long a client waits for each further attempt, with its backoff. A service without a timeout uses all of that time. */
const longestRetry = seconds(600);
const longestCall = seconds(24 * 3600);

export const attemptsPerCall = (service: ContractService): number =>
  promisesOf<{ readonly attempts: number }>(service, 'retry')?.attempts ?? 1;

export const simulatedWait = (service: ContractService): Nanos =>
  Math.min(longestCall, longestRequest + (attemptsPerCall(service) - 1) * longestRetry);

export const describeUnfinished = (waited: Nanos): string =>
  `a call had not ended after ${formatDuration(waited)}: shorten the service's times, or raise \`http.timeoutMs\``;

/** A call may break any promise after its client has stopped waiting, so a pass is then partial. */
export function notingUnfinished(controls: StepControls, dependency: Dependency): StepControls['send'] {
  const { send, soFar, note } = controls;
  return async (invocation) => {
    const operation = await send(invocation);
    if (isUnfinished(soFar(), dependency, operation) && notesOf(soFar(), unfinishedNote).length === 0) {
      note(unfinishedNote, operation.index);
      note(untestedNote, describeUnfinished(operation.returnedAt - operation.calledAt));
    }
    return operation;
  };
}

function isUnfinished(history: History, dependency: Dependency, operation: Operation): boolean {
  const { action, completion, index, returnedAt = history.endedAt } = operation;
  if (action !== 'call' || wasAnswered(operation) || !hasErrorKind(completion, 'timeout')) return false;
  const first = callsOf(history, dependency).find((call) => call.index === index)?.requests[0];
  // A service need not have a timeout, and then waits for as long as the test withholds the answer.
  const awaitsFirstAnswer = first !== undefined && (first.endedAt === undefined || first.endedAt >= returnedAt);
  return !awaitsFirstAnswer;
}

import { wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import { untestedNote } from '#harness/core/model/steps';
import type { JsonObject } from '#harness/core/model/types';
import { type Given, needsOperation, needsPromise } from '../../parts/definition.ts';
import { nameOf, requestsTo } from '../../parts/dependency/dependency.ts';
import { delayed } from '../../parts/guarded/answers.ts';
import { type GuardedCall, wasAnswered } from '../../parts/guarded/calls.ts';
import { breakerOf, type Caller, failures, manyCalls, scenario } from '../../parts/guarded/scenario.ts';
import { describeUnfinished } from '../../parts/guarded/waiting.ts';
import type { Kind, Promises } from '../options.ts';
import { askedWait, honoredWait, retriesOf } from '../rules/attempts.ts';
import { independentCalls, successesToEarn } from '../rules/decisions.ts';
import {
  askedBeyondBackoff,
  backoffSample,
  jitterSample,
  jitterSamples,
  lateTogether,
  measuredBackoffs,
  plainRetries,
} from '../rules/pauses.ts';

export const failureOf = (kind: Kind = '5xx'): JsonObject =>
  kind === '429' ? { status: 429, retryAfterAs: 'none' } : failures[kind];

const eachFailure = scenario<Promises>({
  name: 'each-failure',
  about:
    'One call at a time meets HTTP 503, a closed connection, HTTP 429, HTTP 400 and a dependency that never answers.',
  duration: ({ timeout, service }) => timeout + 5 * (breakerOf(service)?.resetTimeout ?? 0),
  shows: ['attempts', 'deadline', 'maxBackoff', 'givesUpWithin'],
  async steps(caller, { promises }) {
    const { call, during, recover, sleep, soFar, inAnyOrder, giveUp } = caller;
    const { dependency, attempts, idempotent, backoff = 0 } = promises;
    const counts = new Map<string, number>();
    await recover(successesToEarn(promises));
    for (const kind of inAnyOrder(['5xx', 'disconnect', 'HTTP 429', 'HTTP 400', 'timeout'] as const)) {
      // `times` ends a loop that has no limit.
      await during({ ...failures[kind], times: attempts + 100 }, async () => {
        const sent = await call();
        const { calledAt, returnedAt, requests } = sent;
        // In real time, the wait is too short to show that the service has no timeout.
        const mayTimeOutLater = !caller.skipsIdleTime && !wasAnswered(sent) && requests[0]?.endedAt === undefined;
        if (mayTimeOutLater) caller.note(untestedNote, describeUnfinished(returnedAt - calledAt));
        // An inner layer may still be retrying.
        if (requests.length > 1 || requests[0]?.endedAt === undefined)
          await sleep(milliseconds(200) + 2 * backoff + Math.min(seconds(2), returnedAt - calledAt));
        counts.set(kind, requestsTo(soFar(), dependency, calledAt).length);
      });
      if (counts.get(kind) === 0) giveUp(`the call that was to meet '${kind}' did not reach ${nameOf(dependency)}`);
      await recover(successesToEarn(promises));
    }
    if (attempts > 1 && Math.max(...counts.values()) === 1)
      giveUp('no failure was retried: check that the retries apply to this request and its method');
    if (idempotent && requestsTo(soFar(), dependency).every(({ key }) => key === undefined))
      giveUp('no request had an idempotency key: the service sends none, or the stub lacks `idempotencyKey`');
    return `the attempts of one call were ${[...counts].map(([kind, count]) => `${count} for ${kind}`).join(', ')}`;
  },
});

const callsAtOnce = 12;
const volleysOf = ({ budget }: Promises): number => 2 + Math.ceil((3 * (budget?.burst ?? 0)) / callsAtOnce);

const longOutage = scenario<Promises>({
  name: 'long-outage',
  about: 'The dependency fails every request while many calls arrive together.',
  duration: ({ promises }) => volleysOf(promises) * (promises.deadline ?? seconds(1)),
  shows: ['attempts', 'budget'],
  async steps({ volley, during, now, soFar, vary, giveUp }, { promises }) {
    const atOnce = callsAtOnce + vary(0, 2, 4);
    const since = now();
    const calls = (volleysOf(promises) + vary(0, 1)) * atOnce;
    await during({ ...failureOf(promises.retriesOn?.[0]), times: calls * (promises.attempts + 10) }, async () => {
      for (let sent = 0; sent < calls; sent += atOnce) await volley(atOnce);
    });
    const { length } = requestsTo(soFar(), promises.dependency, since);
    if (length === 0) giveUp('no call reached the dependency');
    return `${calls} calls sent ${length} requests during the outage`;
  },
});

const retryAfter = scenario<Promises>({
  name: 'retry-after',
  about: 'HTTP 429 and 503 ask for a wait, in seconds and with a date, on the first attempt and on a later one.',
  needs: [manyCalls],
  duration: ({ promises }) => seconds(15) + 2 * backoffSample * (promises.backoff ?? 0),
  async steps(caller, given) {
    const { promises } = given;
    const plain = quickFailure(promises);
    const asking = [503, 429].flatMap((status): JsonObject[][] => [
      [{ status, retryAfter: 2 }, plain],
      [{ status, retryAfter: 1, retryAfterAs: 'date' }],
      [plain, { status, retryAfter: 1 }],
      [{ status, retryAfter: 0 }],
    ]);
    // These show the usual backoff, for comparison.
    await meetInTurn(caller, promises, [[failureOf('429')], ...Array(backoffSample).fill([plain])]);
    asking.push(...waitsBeyondBackoff(caller, given));
    await meetInTurn(caller, promises, caller.inAnyOrder(asking));
    const retried = retriesOf(caller.soFar(), promises).filter(({ request }) => askedWait(request) !== undefined);
    if (promises.retryAfter !== undefined && retried.length === 0)
      caller.giveUp('no answer with `Retry-After` was retried');
    const mustHonor = promises.retryAfter === 'honored' || promises.retryAfter === 'seconds';
    if (mustHonor && askedBeyondBackoff(caller.soFar(), promises).length === 0)
      caller.note(
        untestedNote,
        'no retry followed a `Retry-After` above a measured backoff: test with a shorter backoff',
      );
    return `${asking.length} calls were to meet \`Retry-After\`, and ${retried.length} retried after it`;
  },
});

/** A longer backoff may hide whether a wait of one second was honored. */
const shortBackoff = milliseconds(700);

/** They ask for only a little more than the backoff, because a service may limit the wait. */
function waitsBeyondBackoff({ soFar, skipsIdleTime }: Caller, { promises, timeout }: Given<Promises>): JsonObject[][] {
  const backoff = measuredBackoffs(soFar(), promises).get(0);
  if (backoff === undefined || backoff < shortBackoff) return [];
  const retryAfter = Math.ceil(backoff / seconds(1)) + 1;
  const longestCall = promises.deadline ?? (skipsIdleTime ? Number.POSITIVE_INFINITY : timeout);
  // The service may add its backoff to the wait, and a date is rounded up.
  if (backoff + seconds(retryAfter + 1) >= longestCall) return [];
  return [503, 429].flatMap((status) =>
    ['seconds', 'date'].map((retryAfterAs) => [{ status, retryAfter, retryAfterAs }]),
  );
}

const longRetryAfter = scenario<Promises>({
  name: 'long-retry-after',
  about: 'HTTP 429 and 503 ask for a wait of an hour.',
  needs: [needsPromise('maxRetryAfter')],
  duration: ({ promises: { maxRetryAfter = 0, backoff = 0 } }) => 4 * maxRetryAfter + backoffSample * backoff,
  async steps(caller, { promises }) {
    const asking = [503, 429].flatMap((status) =>
      ['seconds', 'date'].map((retryAfterAs) => [{ status, retryAfter: 3600, retryAfterAs }]),
    );
    await meetInTurn(caller, promises, [...Array(backoffSample).fill([quickFailure(promises)]), ...asking]);
    return `${asking.length} calls were asked to wait for an hour`;
  },
});

const growingPauses = scenario<Promises>({
  name: 'growing-pauses',
  about: 'Several calls in a row fail on every attempt.',
  needs: [needsPromise('delays')],
  duration: ({ timeout }) => timeout,
  async steps(caller, { promises }) {
    const failing = Array(promises.attempts).fill(quickFailure(promises));
    await meetInTurn(caller, promises, Array(lateTogether + 1).fill(failing));
    const { length } = plainRetries(caller.soFar(), promises);
    return length > 0 ? `${length} pauses were measured` : caller.giveUp('no error was retried');
  },
});

/** Some pauses cannot be measured. With too few others, the scenario gives up. */
const spareCalls = 8;

const equalFailures = scenario<Promises>({
  name: 'equal-failures',
  about: 'Many calls fail in the same way, and their pauses are compared.',
  needs: [needsPromise('jitter')],
  duration: ({ timeout }) => timeout,
  async steps(caller, given) {
    const { promises } = given;
    const failure = quickFailure(promises);
    const calls: JsonObject[][] = Array(jitterSample + spareCalls).fill([failure, failure]);
    // In a burst, the calls would delay each other, which looks like jitter.
    const meetLater = (answers: JsonObject[], position: number): Promise<unknown> =>
      caller.sleep(position * milliseconds(150)).then(() => caller.meet(answers));
    if (caller.passesKeys && independentCalls.isMet(given)) await Promise.all(calls.map(meetLater));
    else await meetInTurn(caller, promises, calls);
    if (jitterSamples(caller.soFar(), promises).length === 0)
      caller.giveUp(`the pauses of fewer than ${jitterSample} calls could be measured`);
    return `${calls.length} calls met the same failures`;
  },
});

/** The attempt must outlast the time until the call is canceled, or no call is canceled during one. */
const slowAttempt = milliseconds(600);
const cancelAfterMs = 150;

const canceledCall = scenario<Promises>({
  name: 'canceled-call',
  about: 'A call is canceled during an attempt, and another after a failure.',
  needs: [needsOperation('callAndCancel')],
  duration: () => seconds(8),
  async steps({ meet, during, recover, sleep, giveUp }, { promises }) {
    const failure = quickFailure(promises);
    const slow = delayed(failure, slowAttempt);
    for (const first of [slow, failure]) {
      await recover(successesToEarn(promises));
      await during({ answers: [first, ...Array(promises.attempts).fill(slow)] }, async () => {
        const { requests } = await meet([], cancelAfterMs);
        if (requests.length === 0) giveUp('`callAndCancel` did not reach the dependency');
        await sleep(seconds(1) + (promises.maxBackoff ?? seconds(2)));
      });
    }
    return '2 calls were canceled while the dependency failed';
  },
});

export const scenarios = [
  eachFailure,
  longOutage,
  retryAfter,
  longRetryAfter,
  growingPauses,
  equalFailures,
  canceledCall,
];

export const quickFailure = ({ retriesOn }: Promises): JsonObject =>
  failureOf(retriesOn?.find((kind) => kind !== 'timeout'));

/** Sends one call for each list of answers, each after the budget has been earned and any circuit has closed. */
export async function meetInTurn(
  { meet, recover, sleep, passesKeys }: Caller,
  promises: Promises,
  lists: readonly (readonly JsonObject[])[],
): Promise<GuardedCall[]> {
  const calls: GuardedCall[] = [];
  for (const answers of lists) {
    await recover(successesToEarn(promises));
    const call = await meet(answers);
    calls.push(call);
    const last = call.requests.at(-1);
    if (passesKeys || last === undefined) continue;
    const hasFinished = wasServed(last) || call.requests.length >= promises.attempts;
    if (hasFinished) continue;
    // An inner layer may still be retrying, and its request would be taken for one of the next call.
    await sleep(milliseconds(200) + (honoredWait(last, promises) ?? 0) + call.returnedAt - call.calledAt);
  }
  return calls;
}

/** The rules about whether a request is retried. */
import { breaches, type Case } from '#checkers/lib/breaches';
import { formatLongDuration } from '#harness/core/measure/format';
import { succeeded } from '#harness/core/measure/outcomes';
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { Checker } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import { groupsOf } from '#harness/core/util/groups';
import type { Given, Need } from '../../parts/definition.ts';
import { isClientError } from '../../parts/dependency/statuses.ts';
import { callsOf, followsSuccesses, slackOf, wasAnswered } from '../../parts/guarded/calls.ts';
import { breakerOf, hasAny, narrowerListHint } from '../../parts/guarded/scenario.ts';
import { transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { type Attempt, attemptsOf, failedWith, honoredWait, isPrompt } from './attempts.ts';
import { delayAt } from './pauses.ts';

export const decisionRules = (given: Given<Promises>): Checker[] => [
  retriesFailures(given),
  ...[usesAllAttempts, skipsClientErrors, stopsAtSuccess, stopsIfCanceled].map((rule) => rule(given.promises)),
];

/** The successes that earn the budget for all retries of one call. */
export const successesToEarn = ({ budget, attempts }: Promises): number =>
  budget === undefined ? 1 : Math.ceil(attempts / budget.share);

/** Nothing that calls share can stop a retry. */
export const independentCalls: Need<Promises> = {
  text: 'a service without a `budget`, a breaker, a bulkhead or a rate limit, because those may stop a retry',
  isMet: ({ promises, service }) =>
    promises.budget === undefined && !hasAny(service, 'circuit-breaker', 'bulkhead', 'rate-limit'),
};

/** A service may have a budget without promising it. That is taken to last for this many failing calls. */
const leastBudget = 5;

/** A service may end the call if it is asked to wait for longer than it wants to. */
function mayRefuseWait(request: StubExchange, promises: Promises): boolean {
  const wait = honoredWait(request, promises);
  if (wait === undefined) return false;
  const { retryAfter, maxRetryAfter } = promises;
  return (
    retryAfter === undefined ||
    wait === maxRetryAfter ||
    (retryAfter === 'seconds' && request.retryAfter?.as === 'date')
  );
}

function describeFailure({ outcome }: StubExchange): string {
  if (typeof outcome === 'number') return `HTTP ${outcome}`;
  return outcome === 'closed' ? 'a closed connection' : 'a timeout';
}

const retriesFailures = ({ promises, service }: Given<Promises>): Checker =>
  breaches({
    name: 'retriesOn',
    anomaly: 'missing-retry',
    what: 'failures that must be retried',
    cases(history) {
      const { dependency, retriesOn, deadline, budget } = promises;
      const resetTimeout = breakerOf(service)?.resetTimeout;
      let failing = 0;
      return callsOf(history, dependency).flatMap((call, position, calls): Case[] => {
        const { index, calledAt, returnedAt: at } = call;
        const [first, second] = call.requests;
        if (first === undefined || wasServed(first)) return [];
        failing++;
        const kind = retriesOn?.find((one) => failedWith(first, one));
        if (kind === undefined || !call.isAlone || !wasAnswered(call)) return [];
        if (second !== undefined) return [{ at, breach: undefined }];
        const mayBeOutOfBudget = budget === undefined && failing > leastBudget;
        if (mayBeOutOfBudget || !followsSuccesses(calls, position, successesToEarn(promises))) return [];
        if (mayRefuseWait(first, promises)) return [];

        const slack = slackOf(history, calledAt, at);
        const nextRequestAt = calls[position + 1]?.requests[0]?.startedAt ?? Number.POSITIVE_INFINITY;
        const silence = nextRequestAt - (first.endedAt ?? at);
        // The failure may have opened the circuit.
        if (resetTimeout !== undefined && silence + slack >= resetTimeout) return [];

        const delay = slack + (honoredWait(first, promises) ?? 0);
        // Too little time may have been left for a retry.
        if (deadline !== undefined && delay > deadline / 2) return [];

        const hint = narrowerListHint('retriesOn', retriesOn ?? [], [first.outcome]);
        const breach = `Missing retry: a call gave up after its first request met ${describeFailure(first)} (\`retriesOn\`: promised for '${kind}').${hint}`;
        return [{ at, operations: [index], breach }];
      });
    },
  });

/** A service may give up as soon as its next pause would pass the deadline. */
function isNearDeadline({ call, position, request, slack }: Attempt, promises: Promises): boolean {
  const { deadline, maxBackoff } = promises;
  if (deadline === undefined) return false;
  const took = call.returnedAt - call.calledAt;
  const backoff = delayAt(promises, position)?.most ?? maxBackoff ?? Math.max(2 * took, deadline / 2);
  return took + backoff + (honoredWait(request, promises) ?? 0) + slack >= deadline;
}

const usesAllAttempts = (promises: Promises): Checker =>
  breaches({
    name: 'usesAllAttempts',
    anomaly: 'missing-retry',
    what: 'calls that gave up',
    cases: (history) =>
      (promises.usesAllAttempts ? attemptsOf(history, promises) : []).flatMap((last): Case[] => {
        const { attempts, retriesOn = ['503'] } = promises;
        const { call, position, request, retry, slack } = last;
        const kind = retriesOn.find((one) => failedWith(request, one));
        if (retry !== undefined || kind === undefined || !wasAnswered(call)) return [];
        const { index, returnedAt: at } = call;
        if (position + 1 >= attempts) return [{ at, breach: undefined }];
        // In a stall, an attempt may time out before it is sent.
        if (slack > transitMargin || mayRefuseWait(request, promises) || isNearDeadline(last, promises)) return [];
        const seen = `a call gave up on ${describeFailure(request)} after ${position + 1} of ${attempts} attempts`;
        const hint = position === 0 ? narrowerListHint('retriesOn', retriesOn, [request.outcome]) : '';
        const breach = `Missing retry: ${seen} (\`usesAllAttempts\`: promised).${hint}`;
        return [{ at, operations: [index], breach }];
      }),
  });

const skipsClientErrors = (promises: Promises): Checker =>
  breaches({
    name: 'skipsClientErrors',
    anomaly: 'needless-retry',
    what: 'client errors',
    cases: (history) =>
      (promises.skipsClientErrors ? attemptsOf(history, promises) : [])
        .filter(({ request, wasSeen }) => isClientError(request.outcome) && wasSeen)
        .map(({ call, request, retry }) => ({
          at: call.returnedAt,
          operations: [call.index],
          breach: retry && `Needless retry: HTTP ${request.outcome} was retried (\`skipsClientErrors\`: promised).`,
        })),
  });

/** An answer can cross a timeout. So it takes this many cases, and most of the successes at that attempt. */
const lostTogether = 3;

const stopsAtSuccess = (promises: Promises): Checker =>
  breaches({
    name: 'stops-at-success',
    anomaly: 'ignored-success',
    what: 'retries that were served',
    cases(history) {
      const successes = attemptsOf(history, promises).filter(
        ({ call, position, request, wasSeen }) =>
          position > 0 && wasSeen && wasServed(request) && isPrompt(request) && wasAnswered(call),
      );
      const isLost = ({ call, retry }: Attempt): boolean => retry !== undefined || !succeeded(call);
      return groupsOf(successes, ({ position }) => String(position)).map((all): Case => {
        const lost = all.filter(isLost);
        const { call, position, retry } = lost.at(-1) ?? all[0];
        const seen = `attempt ${position + 1} was served, but the call ${retry ? 'made another' : 'failed'}`;
        const breach = `Ignored success: ${seen} (${lost.length} of ${all.length} such calls).`;
        const isRule = lost.length >= lostTogether && lost.length > all.length / 2;
        return {
          at: call.returnedAt,
          operations: lost.map((one) => one.call.index),
          breach: isRule ? breach : undefined,
        };
      });
    },
  });

const stopsIfCanceled = (promises: Promises): Checker =>
  breaches({
    name: 'stops-if-canceled',
    anomaly: 'needless-retry',
    what: 'attempts of canceled calls',
    cases: (history) =>
      attemptsOf(history, promises)
        .filter(({ call }) => call.action === 'callAndCancel')
        .map(({ call, request: { startedAt: at } }) => {
          const canceledBy = itemAt(call.requests, 0).startedAt + milliseconds(Number(call.input));
          const isLate = at - canceledBy > transitMargin + slackOf(history, call.calledAt, at);
          const breach = `Needless retry: a request came at least ${formatLongDuration(Math.max(0, at - canceledBy))} after its call was canceled.`;
          return { at, operations: [call.index], breach: isLate ? breach : undefined };
        }),
  });

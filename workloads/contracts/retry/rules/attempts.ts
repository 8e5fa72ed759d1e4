/** Reads the attempts of each call from a history. */
import type { StubExchange } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { History, Nanos } from '#harness/core/model/types';
import { isServerError } from '../../parts/dependency/statuses.ts';
import { callsOf, followsSuccesses, type GuardedCall, slackOf } from '../../parts/guarded/calls.ts';
import { remembered } from '../../parts/remembered.ts';
import type { Kind, Promises } from '../options.ts';

export interface Attempt {
  readonly call: GuardedCall;
  /** 0 for the first. */
  readonly position: number;
  readonly request: StubExchange;
  readonly endedAt: Nanos;
  /** Absent for the last. */
  readonly retry: StubExchange | undefined;
  /** The service got the answer, or saw the connection close, before it went on. */
  readonly wasSeen: boolean;
  /** See `slackOf`. */
  readonly slack: Nanos;
}

export type Retry = Attempt & { readonly retry: StubExchange };

/** During a longer stall, the service may have timed out without seeing the response. */
const longestStall = milliseconds(400);

/** Of the calls whose requests are certainly their own. Without keys, an earlier call that failed may still be retrying. */
export const attemptsOf = remembered((history: History, { dependency }: Promises): readonly Attempt[] =>
  callsOf(history, dependency)
    .filter(({ isKeyed, isAlone }, position, calls) => isKeyed || (isAlone && followsSuccesses(calls, position, 1)))
    .flatMap((call) => {
      const slack = slackOf(history, call.calledAt, call.returnedAt);
      return call.requests.map((request, position) => {
        const { outcome = 'abandoned', endedAt = history.endedAt } = request;
        const retry = call.requests[position + 1];
        const wasSeen =
          outcome !== 'abandoned' && slack < longestStall && endedAt <= (retry?.startedAt ?? call.returnedAt);
        return { call, position, request, endedAt, retry, wasSeen, slack };
      });
    }),
);

export const retriesOf = (history: History, promises: Promises): Retry[] =>
  attemptsOf(history, promises).filter((attempt): attempt is Retry => attempt.retry !== undefined);

/** A slower answer may have come after the service's timeout. */
export const isPrompt = ({ startedAt, endedAt = Number.POSITIVE_INFINITY }: StubExchange): boolean =>
  endedAt - startedAt < milliseconds(100);

/** Whether it failed in this way, and the service must have seen that. */
export function failedWith(request: StubExchange, kind: Kind): boolean {
  const { outcome } = request;
  if (kind === 'disconnect') return outcome === 'closed';
  if (kind === 'timeout') return outcome === 'abandoned';
  return isPrompt(request) && (kind === '5xx' ? isServerError(outcome) : outcome === Number(kind));
}

/** What the answer's `Retry-After` asked for, if it had one. */
export function askedWait({ retryAfter, outcome }: StubExchange): Nanos | undefined {
  if (retryAfter === undefined) return outcome === 429 ? seconds(1) : undefined;
  return retryAfter.as === 'none' ? undefined : seconds(retryAfter.seconds);
}

/** The stub rounds a date up to a whole second, and the service may do the same with the time until then. */
const dateRounding = seconds(2);

/** The longest wait that the answer's `Retry-After` explains. Undefined if the backoff applies in any case. */
export function honoredWait(request: StubExchange, { retryAfter, maxRetryAfter }: Promises): Nanos | undefined {
  const asked = askedWait(request);
  if (asked === undefined || retryAfter === 'ignored') return undefined;
  return Math.min(
    asked + (request.retryAfter?.as === 'date' ? dateRounding : 0),
    maxRetryAfter ?? Number.POSITIVE_INFINITY,
  );
}

/** The rules about the time between a failure and what follows it. */
import { breaches, type Case } from '#checkers/lib/breaches';
import { formatCount, formatLongDuration } from '#harness/core/measure/format';
import { wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds } from '#harness/core/model/define';
import type { History, Nanos } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { itemAt } from '#harness/core/util/asserted';
import { groupBy } from '#harness/core/util/groups';
import { maxOf } from '#harness/core/util/sorted';
import { callsOf, usualTime, wasAnswered } from '../../parts/guarded/calls.ts';
import { indicesOf } from '../../parts/history.ts';
import { limit, type Measurement, transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { type Attempt, askedWait, attemptsOf, honoredWait, isPrompt, type Retry, retriesOf } from './attempts.ts';

export const pauseRules = (promises: Promises): Checker[] =>
  [keepsBackoff, keepsMaxBackoff, waitsDelays, endsDelays, hasJitter, waitsAsAsked, waitsNoLonger, givesUpInTime].map(
    (rule) => rule(promises),
  );

/** A timer may start from a clock that was read a little earlier. */
const timerError = milliseconds(5);
/** A date is compared with the container's clock, which may differ from the host's. */
const clockError = milliseconds(250);

/** The service paused for at most this long. */
export const pauseBefore = ({ request, retry }: Retry): Nanos => retry.startedAt - request.startedAt;

/** The service paused for this long, with the time in transit. A call that is never answered may still be in its pause. */
const pauseAfter = ({ call, retry, endedAt }: Attempt): Nanos => (retry?.startedAt ?? call.returnedAt) - endedAt;

const caseOf = ({ call, retry }: Attempt, breach: string | false): Case => ({
  at: retry?.startedAt ?? call.returnedAt,
  operations: [call.index],
  breach: breach || undefined,
});

/** The retries of error responses. A short `Retry-After` may replace the backoff. */
export const backedOff = (history: History, promises: Promises): Retry[] =>
  retriesOf(history, promises).filter(
    ({ wasSeen, request }) =>
      wasSeen && typeof request.outcome === 'number' && honoredWait(request, promises) === undefined,
  );

/** The retries whose pause only the backoff decides. After a `Retry-After`, it may go on or start again. */
export const plainRetries = (history: History, promises: Promises): Retry[] =>
  retriesOf(history, promises).filter(
    ({ wasSeen, request, call }) =>
      wasSeen && isPrompt(request) && call.requests.every((one) => askedWait(one) === undefined),
  );

const byPosition = (retries: readonly Retry[]): Map<number, [Retry, ...Retry[]]> =>
  groupBy(retries, ({ position }) => position);

const keepsBackoff = (promises: Promises): Checker =>
  breaches({
    name: 'backoff',
    anomaly: 'early-retry',
    what: 'pauses after an error response',
    cases(history) {
      const { backoff } = promises;
      if (backoff === undefined) return [];
      const promised = `\`backoff\`: promised at least ${formatLongDuration(backoff)}`;
      return backedOff(history, promises).map((one) =>
        caseOf(
          one,
          pauseBefore(one) + timerError < backoff &&
            `Early retry: HTTP ${one.request.outcome} was retried after ${formatLongDuration(pauseBefore(one))} (${promised}).`,
        ),
      );
    },
  });

function measurementOf(attempt: Attempt, describe: (pause: string) => string): Measurement {
  const { call, endedAt: from } = attempt;
  const value = Math.max(0, pauseAfter(attempt));
  return { from, to: from + value, value, seen: describe(formatLongDuration(value)), operations: [call.index] };
}

/** A call that was neither retried nor answered is in a pause, unless it was canceled. */
const wasPaused = ({ retry, call, request }: Attempt): boolean =>
  retry !== undefined || (call.action === 'call' && !wasAnswered(call) && !wasServed(request));

const keepsMaxBackoff = (promises: Promises): Checker =>
  limit({
    promise: 'maxBackoff',
    atMost: promises.maxBackoff,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-retry',
    isReached: () => true,
    measure: (history) =>
      attemptsOf(history, promises)
        .filter((one) => wasPaused(one) && askedWait(one.request) === undefined)
        .map((one) => measurementOf(one, (pause) => `a call paused for ${pause} after attempt ${one.position + 1}`)),
  });

const givesUpInTime = (promises: Promises): Checker =>
  limit({
    promise: 'givesUpWithin',
    atMost: promises.givesUpWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-answer',
    isReached: () => true,
    measure: (history) =>
      attemptsOf(history, promises)
        .filter(({ position, retry, request }) => position + 1 === promises.attempts && !retry && !wasServed(request))
        .map((one) => measurementOf(one, (pause) => `a call ended ${pause} after its last attempt had failed`)),
  });

export const delayAt = ({ delays }: Promises, position: number) => delays?.[position] ?? delays?.at(-1);

const waitsDelays = (promises: Promises): Checker =>
  breaches({
    name: 'delays',
    anomaly: 'early-retry',
    what: 'pauses with `delays` promised',
    cases: (history) =>
      (promises.delays ? plainRetries(history, promises) : []).map((one) => {
        const { least = 0 } = delayAt(promises, one.position) ?? {};
        return caseOf(
          one,
          pauseBefore(one) + timerError < least &&
            `Early retry: retry ${one.position + 1} came after ${formatLongDuration(pauseBefore(one))} (\`delays\`: promised at least ${formatLongDuration(least)}).`,
        );
      }),
  });

/** A pause that is a little too long counts if at least this many are, and most of those before the same retry. */
export const lateTogether = 3;

const endsDelays = (promises: Promises): Checker =>
  breaches({
    name: 'delays-end',
    anomaly: 'late-retry',
    what: 'pauses with `delays` promised',
    cases(history) {
      if (promises.delays === undefined) return [];
      const usual = usualTime(callsOf(history, promises.dependency));
      return [...byPosition(plainRetries(history, promises))].flatMap(([position, retries]) => {
        const { most = 0 } = delayAt(promises, position) ?? {};
        const excessOf = (one: Retry): Nanos => pauseAfter(one) - usual - one.slack - most;
        const late = retries.filter((one) => excessOf(one) > 0).length;
        const areMostLate = late >= lateTogether && late > retries.length / 2;
        const margin = areMostLate ? 0 : transitMargin;
        return retries.map((one) =>
          caseOf(
            one,
            excessOf(one) > margin &&
              `Late retry: retry ${position + 1} came after ${formatLongDuration(pauseAfter(one))} (\`delays\`: promised at most ${formatLongDuration(most)}).`,
          ),
        );
      });
    },
  });

/** Four fifths of this many uniform pauses lie in a quarter of their range less than once in 100,000 times. */
export const jitterSample = 20;
/** The share of the promised range that the pauses must span. With a larger one, correct jitter would fail more often. */
const leastSpread = 1 / 4;

/** The first and the second retries, or nothing if there are too few of either. */
export function jitterSamples(history: History, promises: Promises): readonly (readonly Retry[])[] {
  const retries = byPosition(plainRetries(history, promises));
  const samples = [0, 1].slice(0, promises.attempts - 1).map((position) => retries.get(position) ?? []);
  return samples.every(({ length }) => length >= jitterSample) ? samples : [];
}

/** Without the shortest and the longest tenth, so that a few delayed requests do not pass for jitter. */
function spreadOf(retries: readonly Retry[]): Nanos {
  const pauses = retries.map(pauseAfter).sort((a, b) => a - b);
  const tenth = Math.floor(pauses.length / 10);
  return itemAt(pauses, pauses.length - 1 - tenth) - itemAt(pauses, tenth);
}

const hasJitter = (promises: Promises): Checker =>
  breaches({
    name: 'jitter',
    anomaly: 'missing-jitter',
    what: 'samples of pauses with `jitter` promised',
    cases(history) {
      const { jitter } = promises;
      if (jitter === undefined) return [];
      const samples = jitterSamples(history, promises);
      const calls = samples.at(-1)?.map(({ call }) => call);
      if (calls === undefined) return [];
      const spread = maxOf(samples.map(spreadOf));
      const seen = `most pauses of ${formatCount(calls.length)} calls were within ${formatLongDuration(spread)} of each other`;
      const breach = `Missing jitter: ${seen} (\`jitter\`: promised a range of ${formatLongDuration(jitter)}).`;
      return [
        {
          at: history.endedAt,
          operations: indicesOf(calls),
          breach: spread < leastSpread * jitter ? breach : undefined,
        },
      ];
    },
  });

const describeWait = ({ request }: Attempt): string =>
  `HTTP ${request.outcome} asked for a wait of ${formatLongDuration(askedWait(request) ?? 0)}${request.retryAfter?.as === 'date' ? ' with a date' : ''}`;

/** The shortest pause that honors the `Retry-After` before this retry. It is negative if none was asked for. */
function leastPause({ request }: Retry, { maxRetryAfter = Number.POSITIVE_INFINITY }: Promises): Nanos {
  const error = request.retryAfter?.as === 'date' ? clockError : timerError;
  return Math.min(askedWait(request) ?? 0, maxRetryAfter) - error;
}

/** The longest pause that was seen without `Retry-After`, by the position of the attempt before it. */
export function measuredBackoffs(history: History, promises: Promises): ReadonlyMap<number, Nanos> {
  const samples = [...byPosition(plainRetries(history, promises))];
  return new Map(samples.map(([position, retries]) => [position, maxOf(retries.map(pauseBefore))]));
}

/** Only these retries can show that `Retry-After` is honored: the others would have waited long enough without it. */
export function askedBeyondBackoff(history: History, promises: Promises): Retry[] {
  const backoffs = measuredBackoffs(history, promises);
  return retriesOf(history, promises).filter(
    (one) => leastPause(one, promises) > (backoffs.get(one.position) ?? Number.POSITIVE_INFINITY),
  );
}

const waitsAsAsked = (promises: Promises): Checker =>
  breaches({
    name: 'retryAfter',
    anomaly: 'early-retry',
    what: 'retries after `Retry-After`',
    cases(history) {
      const { retryAfter = 'ignored' } = promises;
      if (retryAfter === 'ignored') return [];
      const beyondBackoff = new Set(askedBeyondBackoff(history, promises));
      return retriesOf(history, promises).flatMap((one) => {
        const isDate = one.request.retryAfter?.as === 'date';
        if (!one.wasSeen || (isDate && retryAfter === 'seconds')) return [];
        const isEarly = pauseBefore(one) < leastPause(one, promises);
        if (!isEarly && !beyondBackoff.has(one)) return [];
        return caseOf(
          one,
          isEarly &&
            `Early retry: ${describeWait(one)}, and was retried after ${formatLongDuration(pauseBefore(one))} (\`retryAfter\`: promised '${retryAfter}').`,
        );
      });
    },
  });

/** Even with full jitter, this many pauses are all below a third of their maximum only once in 50,000 times. */
export const backoffSample = 10;
/** A backoff may be this many times the longest pause in that sample. With less, a correct retry could count as late. */
const unseenBackoff = 3;

/** Returns a function that gives the longest backoff after an attempt, as promised or else as seen. */
function longestBackoffs(history: History, promises: Promises): (position: number) => Nanos | undefined {
  const samples = [...byPosition(plainRetries(history, promises))].filter(([, { length }]) => length >= backoffSample);
  const seen = new Map(
    samples.map(([position, retries]) => [position, unseenBackoff * maxOf(retries.map(pauseAfter))]),
  );
  return (position) => delayAt(promises, position)?.most ?? promises.maxBackoff ?? seen.get(position);
}

/** A service may add its backoff to the wait, or up to this share of the wait as jitter. */
const waitJitter = 0.25;

const waitsNoLonger = (promises: Promises): Checker =>
  breaches({
    name: 'retryAfter-end',
    anomaly: 'late-retry',
    what: 'pauses after `Retry-After`',
    cases(history) {
      if (promises.retryAfter === undefined) return [];
      const backoffAt = longestBackoffs(history, promises);
      return attemptsOf(history, promises).flatMap((one) => {
        const backoff = backoffAt(one.position);
        if (askedWait(one.request) === undefined || backoff === undefined || !wasPaused(one)) return [];
        const most = (1 + waitJitter) * (honoredWait(one.request, promises) ?? 0) + backoff + transitMargin;
        const promised = `\`retryAfter\`: promised '${promises.retryAfter}', which allows ${formatLongDuration(most)}`;
        return caseOf(
          one,
          pauseAfter(one) - one.slack > most &&
            `Late retry: ${describeWait(one)}, and the call paused for ${formatLongDuration(pauseAfter(one))} (${promised}).`,
        );
      });
    },
  });

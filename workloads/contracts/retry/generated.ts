/** Each move is one call, with the answers that its attempts get. */
import { formatCount } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { JsonObject } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import type { Given } from '../parts/definition.ts';
import { clientErrors, serverErrors, withAnyStatus } from '../parts/dependency/statuses.ts';
import { delayed, describeAnswer, describeCancellation, served } from '../parts/guarded/answers.ts';
import { callsOf } from '../parts/guarded/calls.ts';
import { type Caller, failures, manyCalls, startCalling } from '../parts/guarded/scenario.ts';
import type { Player, Sequences } from '../parts/sequences/definition.ts';
import { someOf } from '../parts/sequences/draw.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { varied } from '../parts/sequences/varied.ts';
import { model } from './model.ts';
import { type Promises, retriedKinds } from './options.ts';
import { retriesOf } from './rules/attempts.ts';
import { independentCalls } from './rules/decisions.ts';
import { failureOf, meetInTurn, quickFailure } from './scenarios/scripts.ts';

export const generated = sequencesPattern({
  mechanism: 'retry',
  about:
    'Calls come in bursts and steady streams. Each attempt gets another answer: an error, a wait, a slow one, none, or a success.',
  needs: [manyCalls],
  model,
  sequences,
});

interface Move {
  /** One for each attempt. */
  readonly answers: readonly JsonObject[];
  readonly cancelAfterMs?: number;
}

const slowness = milliseconds(170);
/** A service with few workers must still answer them all in time. */
const mostOpenCalls = 12;
/** The share of the failing calls that meet a `Retry-After` or a timeout. */
const longShare = 0.3;

function sequences(given: Given<Promises>): Sequences<Move> {
  const { promises } = given;
  return {
    nemeses: ['dependency'],
    times: [promises.backoff, milliseconds(500)],
    count: 4,
    shows: ['attempts'],
    timingAnomalies: ['late-answer', 'late-retry', 'early-retry', 'missing-retry', 'needless-retry', 'ignored-success'],
    moveMix: varied<Move>(
      (random) => moveMixOf(random, promises),
      (random, move) => vary(random, move, given),
    ),
    describe: ({ answers, cancelAfterMs }) =>
      `call, which meets ${answers.map(describeAnswer).join(', then ')}${describeCancellation(cancelAfterMs)}`,
    async prepare(controls) {
      const caller = await startCalling(controls, given);
      // The sequences may lack the only kind of failure that the service retries.
      for (const kind of promises.retriesOn ?? retriedKinds) {
        const [call] = await meetInTurn(caller, promises, [[failureOf(kind)]]);
        if (call?.requests[1] !== undefined) break;
      }
      return {
        // Calls may share a budget or a pool of connections.
        lanes: 1,
        firstMoves: [...serverErrors, ...clientErrors].map((status) => ({ answers: [{ status }, served] })),
        async begin() {
          await caller.recover();
          return playerOf(caller, given);
        },
        reached(history) {
          const calls = callsOf(history, promises.dependency);
          const retries = retriesOf(history, promises).length;
          if (retries === 0 && promises.attempts > 1) caller.giveUp('no failure was retried');
          const overlap = caller.passesKeys ? '' : ', one call at a time because no request had its `key`';
          return `${formatCount(calls.length)} calls made ${formatCount(retries)} retries${overlap}`;
        },
      };
    },
  };
}

function moveMixOf(random: Random, promises: Promises): () => Move {
  const quick = [
    quickFailure(promises),
    ...someOf(random, [failures['5xx'], failures.disconnect, failureOf('429'), delayed(failures['5xx'], slowness)]),
  ];
  const status = random.pick([429, 503]);
  const long = someOf<JsonObject>(random, [
    { status, retryAfter: random.int(0, 2) },
    { status, retryAfter: 1, retryAfterAs: 'date' },
    // Without a timeout, each such call would last until the client gives up.
    ...(promises.retriesOn?.includes('timeout') || promises.deadline ? [failures.timeout] : []),
  ]);
  const endings = someOf(random, [served, delayed(served, slowness), failures['HTTP 400']]);
  return () => {
    const answers = Array.from({ length: random.int(0, promises.attempts) }, () => random.pick(quick));
    if (answers.length > 0 && random.chance(longShare)) {
      const position = random.int(0, answers.length - 1);
      answers[position] = random.pick(long);
    }
    return { answers: [...answers, random.pick(endings)] };
  };
}

/** The longest outlasts most timeouts, and still lets a service without one answer in time. */
const latencies = [20, 60, 600, 2500].map(milliseconds);
const cancelTimesMs = [20, 80, 150, 400, 1000];
/** Of all calls. */
const shares = { delayed: 0.15, canceled: 0.15 };

function vary(random: Random, move: Move, { has }: Given<Promises>): Move {
  const slow = random.chance(shares.delayed) ? random.int(0, move.answers.length - 1) : undefined;
  const answers = move.answers
    .map((answer) => withAnyStatus(random, answer))
    // The wait that `Retry-After` asks for is measured from the arrival of the request.
    .map((answer, position) =>
      position === slow && answer.retryAfter === undefined ? delayed(answer, random.pick(latencies)) : answer,
    );
  const isCanceled = has('callAndCancel') && random.chance(shares.canceled);
  return isCanceled ? { answers, cancelAfterMs: random.pick(cancelTimesMs) } : { answers };
}

function playerOf(caller: Caller, given: Given<Promises>): Player<Move> {
  const mayOverlap = caller.passesKeys && independentCalls.isMet(given);
  let open = 0;
  return {
    async play({ answers, cancelAfterMs }) {
      // The last request of a canceled call may overlap the next call.
      if (cancelAfterMs !== undefined && !mayOverlap) return 'skipped';
      if (open >= (mayOverlap ? mostOpenCalls : 1)) return 'skipped';
      open++;
      const calls = mayOverlap
        ? [await caller.meet(answers, cancelAfterMs)]
        : await meetInTurn(caller, given.promises, [answers]);
      open--;
      return calls;
    },
  };
}

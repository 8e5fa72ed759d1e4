/** All calls share the circuit, so one sequence runs at a time. Each starts and ends with a closed circuit. */
import { formatCount } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { JsonObject, Nanos } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import type { Given } from '../parts/definition.ts';
import { clientErrors, serverErrors, withAnyStatus } from '../parts/dependency/statuses.ts';
import { delayed, describeAnswer, describeCancellation, served } from '../parts/guarded/answers.ts';
import { callsOf, type GuardedCall, wasRejected } from '../parts/guarded/calls.ts';
import {
  type Caller,
  failures,
  forEachAttempt,
  manyCalls,
  startCalling,
  successesToClose,
} from '../parts/guarded/scenario.ts';
import type { Player, Sequences } from '../parts/sequences/definition.ts';
import { someOf } from '../parts/sequences/draw.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { varied } from '../parts/sequences/varied.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { fewestFailures, mostFailures } from './rules/threshold.ts';
import { longestAnswer, trip } from './scenarios/half-open.ts';
import { kindsOf, shows } from './scenarios/scripts.ts';

export const generated = sequencesPattern({
  mechanism: 'circuit-breaker',
  about:
    'Calls succeed, fail, get a client error or answer slowly while the circuit is closed, open and half open, one by one and together.',
  needs: [manyCalls],
  model,
  sequences,
});

interface Move {
  readonly answer: JsonObject;
  /** It is repeated this often, or until a call is rejected. */
  readonly times: number;
  /** It waits for earlier such moves. Most can be proved about a call that is alone. */
  readonly isInTurn: boolean;
  readonly cancelAfterMs?: number;
  /** The answer to a slow call that begins before these. One more call follows when it has ended. */
  readonly lateAnswer?: JsonObject;
}

/** The shares of the sequences whose quick calls go in turn, and of those that begin with an outage. */
const shares = { inTurn: 0.7, withOutage: 0.35 };

function sequences(given: Given<Promises>): Sequences<Move> {
  const { promises } = given;
  return {
    nemeses: ['dependency'],
    times: [promises.resetTimeout],
    count: fewestFailures(promises) + 1,
    periods: 3,
    shows,
    timingAnomalies: ['stuck-closed'],
    moveMix: varied<Move>(
      (random) => moveMixOf(random, promises),
      (random, move) => vary(random, move, given),
    ),
    describe,
    async prepare(controls) {
      const caller = await startCalling(controls, given);
      await trip(caller, promises);
      await caller.recover();
      let isClosed = true;
      return {
        lanes: 1,
        firstMoves: firstOutagesOf(caller, promises),
        async begin() {
          if (!isClosed) caller.giveUp('the circuit did not close again');
          await caller.call();
          return {
            ...playerOf(caller, given),
            async finish() {
              isClosed = await caller.tryToRecover();
            },
          };
        },
        reached(history) {
          if (!isClosed) caller.giveUp('the circuit did not close again');
          const calls = callsOf(history, promises.dependency);
          const rejected = formatCount(calls.filter(wasRejected).length);
          return `at least ${rejected} of ${formatCount(calls.length)} calls were rejected, and the circuit closed again each time`;
        },
      };
    },
  };
}

function describe({ answer, times, isInTurn, cancelAfterMs, lateAnswer }: Move): string {
  const calls = `${times > 1 ? `up to ${times} calls` : 'call'}${isInTurn ? ' in turn' : ''}`;
  const during = lateAnswer === undefined ? '' : `, during a call with ${describeAnswer(lateAnswer)}`;
  return `${calls}, with ${describeAnswer(answer)}${describeCancellation(cancelAfterMs)}${during}`;
}

/** Each may take a `resetTimeout`, so real time allows for only the commonest statuses that the scripted scenarios lack. */
function firstOutagesOf({ skipsIdleTime }: Caller, promises: Promises): Move[] {
  const statuses = skipsIdleTime ? [...serverErrors, ...clientErrors] : [500, 404];
  // A window may still hold the successes of an earlier recovery.
  const times = mostFailures(promises, 2 * successesToClose(promises)) + 1;
  return statuses.map((status) => ({ answer: { status }, times, isInTurn: true }));
}

function moveMixOf(random: Random, promises: Promises): () => Move {
  const failure = failures[kindsOf(promises)[0]];
  const latency = Math.min(longestAnswer, random.pick([0.1, 0.3, 1.2]) * promises.resetTimeout);
  const quick = someOf<JsonObject>(random, [
    served,
    served,
    failures['HTTP 400'],
    failures['5xx'],
    failures.disconnect,
  ]);
  const slow = [
    ...quick.map((answer) => delayed(answer, latency)),
    ...(promises.opensOn.includes('timeout') ? [failures.timeout] : []),
  ];
  const slowShare = random.pick([0, 0, 0.1, 0.5]);
  const isInTurn = random.chance(shares.inTurn);
  // Single failures would seldom outweigh the successes that closed the circuit.
  const outage = { answer: failure, times: mostFailures(promises, successesToClose(promises)) + 1, isInTurn: true };
  let isOutageDue = random.chance(shares.withOutage);
  return () => {
    if (isOutageDue) {
      isOutageDue = false;
      return outage;
    }
    if (random.chance(slowShare)) return { answer: random.pick(slow), times: 1, isInTurn: false };
    return { answer: random.pick(quick), times: 1, isInTurn };
  };
}

/** The first two are shares of the outages, and the last of the single calls. */
const variations = { clientErrors: 0.25, lateAnswer: 0.5, canceled: 0.05 };
/** A slow call reaches the dependency in the first time. The second is enough for an outage, and below most timeouts. */
const slowCall = { headStart: milliseconds(30), latency: milliseconds(300) };

function vary(random: Random, move: Move, { has }: Given<Promises>): Move {
  const isOutage = move.times > 1;
  if (!isOutage) {
    const isCanceled = has('callAndCancel') && random.chance(variations.canceled);
    if (isCanceled) return { ...move, answer: failures.timeout, cancelAfterMs: random.pick([150, 300]) };
    return { ...move, answer: withAnyStatus(random, move.answer) };
  }
  const answer = withAnyStatus(random, random.chance(variations.clientErrors) ? failures['HTTP 400'] : move.answer);
  if (!random.chance(variations.lateAnswer)) return { ...move, answer };
  return { ...move, answer, lateAnswer: delayed(served, slowCall.latency) };
}

function playerOf({ meet, now, sleep }: Caller, { service }: Given<Promises>): Player<Move> {
  let turn: Promise<unknown> = Promise.resolve();
  let backlog = 0;

  async function repeat({ answer, times, cancelAfterMs }: Move, dueAt: Nanos): Promise<GuardedCall[]> {
    const calls: GuardedCall[] = [];
    while (calls.length < times && now() < dueAt + longestAnswer) {
      const call = await meet(forEachAttempt(service, answer), cancelAfterMs);
      calls.push(call);
      if (wasRejected(call)) break;
    }
    return calls;
  }

  async function playInTurn(move: Move, dueAt: Nanos): Promise<GuardedCall[]> {
    if (move.lateAnswer === undefined) return repeat(move, dueAt);
    const [slow, calls] = await Promise.all([
      meet([move.lateAnswer]),
      sleep(slowCall.headStart).then(() => repeat(move, dueAt)),
    ]);
    const next = await meet([]);
    return [slow, ...calls, next];
  }

  return {
    async play(move) {
      const dueAt = now();
      if (move.isInTurn) {
        const calls = turn.then(() => playInTurn(move, dueAt));
        turn = calls;
        return calls;
      }
      // Some breakers hold a lock during a call. All calls must then still end within the client's timeout.
      const cost = move.answer === failures.timeout ? longestAnswer : milliseconds(Number(move.answer.latencyMs ?? 0));
      if (backlog >= longestAnswer && cost > 0) return 'skipped';
      backlog += cost;
      const calls = await repeat(move, dueAt);
      backlog -= cost;
      return calls;
    },
  };
}

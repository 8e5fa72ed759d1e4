/** All calls share the circuit, so one sequence runs at a time. Each starts and ends with a closed circuit. */
import { formatCount } from '../../../harness/core/measure/format.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { JsonObject, Nanos } from '../../../harness/core/model/types.ts';
import type { Random } from '../../../harness/core/util/random.ts';
import type { Given } from '../parts/definition.ts';
import { delayed, describeAnswer, served } from '../parts/guarded/answers.ts';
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
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { fewestFailures, mostFailures } from './rules/threshold.ts';
import { longestAnswer, trip } from './scenarios/half-open.ts';
import { kindsOf, shows } from './scenarios/scripts.ts';

export const generated = sequencesPattern({
  mechanism: 'circuit-breaker',
  about:
    'Calls succeed, fail, get HTTP 400 or answer slowly while the circuit is closed, open and half open, one by one and together.',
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
    palette: (random) => paletteOf(random, promises),
    describe: ({ answer, times, isInTurn }) =>
      `${times > 1 ? `up to ${times} calls` : 'call'}${isInTurn ? ' in turn' : ''}, with ${describeAnswer(answer)}`,
    async prepare(controls) {
      const caller = await startCalling(controls, given);
      await trip(caller, promises);
      await caller.recover();
      let isClosed = true;
      return {
        lanes: 1,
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
          return `at least ${formatCount(calls.filter(wasRejected).length)} of ${formatCount(calls.length)} calls were rejected, and the circuit closed again each time`;
        },
      };
    },
  };
}

function paletteOf(random: Random, promises: Promises): () => Move {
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

function playerOf({ meet, now }: Caller, { service }: Given<Promises>): Player<Move> {
  let turn: Promise<unknown> = Promise.resolve();
  let backlog = 0;

  async function repeat({ answer, times }: Move, dueAt: Nanos): Promise<GuardedCall[]> {
    const calls: GuardedCall[] = [];
    while (calls.length < times && now() < dueAt + longestAnswer) {
      const call = await meet(forEachAttempt(service, answer));
      calls.push(call);
      if (wasRejected(call)) break;
    }
    return calls;
  }

  return {
    async play(move) {
      const dueAt = now();
      if (move.isInTurn) {
        const calls = turn.then(() => repeat(move, dueAt));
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

/** All calls share the pool, so one sequence runs at a time. The permits are counted before and after each. */
import { formatCount } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { JsonObject, Nanos } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import type { Given } from '../parts/definition.ts';
import { requestsTo } from '../parts/dependency/dependency.ts';
import { withAnyStatus } from '../parts/dependency/statuses.ts';
import { delayed, describeAnswer, describeCancellation, served } from '../parts/guarded/answers.ts';
import { callsOf, type GuardedCall, wasAnswered } from '../parts/guarded/calls.ts';
import { type Caller, failures, manyCalls, startCalling } from '../parts/guarded/scenario.ts';
import type { Player, Sequences } from '../parts/sequences/definition.ts';
import { someOf } from '../parts/sequences/draw.ts';
import { sequencesPattern } from '../parts/sequences/pattern.ts';
import { varied } from '../parts/sequences/varied.ts';
import { model, timedPool } from './model.ts';
import type { Promises } from './options.ts';
import { releaseTime } from './rules/admission.ts';
import { closeCircuit, tooMany } from './scenarios/scripts.ts';

export const generated = sequencesPattern({
  mechanism: 'bulkhead',
  about:
    'Calls come in bursts and steady streams, and hold their permits for different times. Some fail, and some end in the moment when a wait runs out.',
  needs: [manyCalls, timedPool],
  model,
  sequences,
});

interface Move {
  readonly answer: JsonObject;
  readonly cancelAfterMs?: number;
}

/** Paces the sequences if calls may wait for any time, or for longer. */
const longestWait = seconds(1);
/** A full queue must drain within the client's timeout. */
const longestBacklog = seconds(2);

function sequences(given: Given<Promises>): Sequences<Move> {
  const { promises, has } = given;
  const { dependency, concurrency, queue = 0, maxWait = longestWait / 2 } = promises;
  const time = Math.min(maxWait, longestWait);
  return {
    nemeses: ['dependency'],
    times: [time, longestWait / 2],
    count: concurrency + queue + 1,
    shows: ['concurrency', 'queue', 'maxWait', 'admitsWithin'],
    timingAnomalies: [
      'late-answer',
      'long-queue',
      'idle-permit',
      'unfair-order',
      'needless-rejection',
      'early-rejection',
    ],
    moveMix: varied<Move>((random) => moveMixOf(random, time, has('callAndCancel')), vary),
    describe: ({ answer, cancelAfterMs }) =>
      `call with ${describeAnswer(answer)}${describeCancellation(cancelAfterMs)}`,
    async prepare(controls) {
      const caller = await startCalling(controls, given);
      const countPermits = async (): Promise<number> => {
        await closeCircuit(caller, given);
        await caller.pause(releaseTime);
        return (await caller.hold(concurrency + 1, concurrency, () => caller.pause(0))).held.length;
      };
      if (controls.skipsIdleTime) {
        await countPermits();
        await closeCircuit(caller, given);
        const hanging = await outlastTimeout(caller, promises);
        // A pool that leaks at a timeout would lose all its permits next, and then answer no call that could prove it.
        const permits = await countPermits();
        await closeCircuit(caller, given);
        // The user may have set a short timeout for the client.
        const clientWait = hanging.returnedAt - hanging.calledAt;
        const isCutShort = !wasAnswered(hanging) && clientWait < longestTimeout;
        if (permits === concurrency)
          await outlastWaiter(caller, promises, isCutShort ? clientWait / 2 : longestTimeout);
      }
      return {
        lanes: 1,
        async begin() {
          await caller.call();
          const permits = await countPermits();
          if (permits !== concurrency)
            caller.giveUp(`${permits} requests were seen open at once, but \`concurrency\` is ${concurrency}`);
          return { ...playerOf(caller, promises), finish: async () => void (await countPermits()) };
        },
        reached(history) {
          const calls = formatCount(callsOf(history, dependency).length);
          const requests = formatCount(requestsTo(history, dependency).length);
          return `${calls} calls sent ${requests} requests, and the pool was filled between the sequences`;
        },
      };
    },
  };
}

/** Few services wait longer for an answer. */
const longestTimeout = seconds(125);

/** Permits are often lost at the service's own timeout, which need not be promised. */
async function outlastTimeout(
  { during, call, pause, within, now, soFar }: Caller,
  { dependency }: Promises,
): Promise<GuardedCall> {
  await pause(releaseTime);
  const since = now();
  return during({ ...failures.timeout, times: 1 }, async () => {
    const hanging = await call();
    await within(longestTimeout, () =>
      requestsTo(soFar(), dependency, since).every(({ outcome }) => outcome !== undefined),
    );
    return hanging;
  });
}

/**
 * Keeps the pool full until its calls and one waiter have given up. The last call then shows whether a timeout has returned a permit
 * whose request is still open.
 */
async function outlastWaiter(
  { during, volley, call, pause, sleep }: Caller,
  { concurrency }: Promises,
  longest: Nanos,
): Promise<void> {
  await pause(releaseTime);
  const calls = await during(failures.timeout, async () => {
    const first = volley(concurrency + 1);
    await Promise.race([first, sleep(longest)]);
    await pause(releaseTime);
    const last = call();
    await pause(releaseTime);
    return [first, last];
  });
  await Promise.all(calls);
}

function moveMixOf(random: Random, time: Nanos, canCancel: boolean): () => Move {
  const answers = someOf<JsonObject>(random, [served, failures['5xx'], failures['HTTP 400'], failures.disconnect]);
  // With about the whole time, a permit is returned just as a call of the same burst stops waiting.
  const shares = someOf(random, [0, 0.1, 0.5, 0.99, 1, 1.5]);
  const cancels = canCancel && random.chance(0.5);
  const drawTime = (): Nanos => random.pick(shares) * time;
  return () => {
    const answer = delayed(random.pick(answers), drawTime());
    const isCanceled = cancels && random.chance(0.5);
    return isCanceled ? { answer, cancelAfterMs: Math.round(drawTime() / milliseconds(1)) } : { answer };
  };
}

/** While a few calls hold their permits for long, the queue must drain through the others. */
const longHolds = { share: 0.25, shortestMs: 800, longestMs: 1800 };

function vary(random: Random, move: Move): Move {
  const answer = withAnyStatus(random, move.answer);
  if (!random.chance(longHolds.share)) return { ...move, answer };
  return { ...move, answer: delayed(answer, milliseconds(random.int(longHolds.shortestMs, longHolds.longestMs))) };
}

function playerOf({ meet }: Caller, promises: Promises): Player<Move> {
  let open = 0;
  let backlog = 0;
  return {
    async play({ answer, cancelAfterMs }) {
      if (open >= tooMany(promises)) return 'skipped';
      if (promises.maxWait === undefined && backlog >= longestBacklog) return 'skipped';
      const cost = milliseconds(Number(answer.latencyMs)) / promises.concurrency;
      open++;
      backlog += cost;
      const call = await meet([answer], cancelAfterMs);
      open--;
      backlog -= cost;
      return [call];
    },
  };
}

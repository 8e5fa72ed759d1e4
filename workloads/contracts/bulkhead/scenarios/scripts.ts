import { formatDuration } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { History, Nanos } from '#harness/core/model/types';
import { type Given, needsOperation, needsPromise } from '../../parts/definition.ts';
import { requestsTo } from '../../parts/dependency/dependency.ts';
import { delayed, served } from '../../parts/guarded/answers.ts';
import { requestsOf } from '../../parts/guarded/calls.ts';
import { breakerOf, type Caller, failures, scenario } from '../../parts/guarded/scenario.ts';
import { largestTimedPool, onlyGuard, timedPool, visibleQueue } from '../model.ts';
import type { Promises } from '../options.ts';
import { releaseTime } from '../rules/admission.ts';

export const tooMany = ({ concurrency, queue = 0 }: Promises): number =>
  concurrency + Math.min(concurrency, largestTimedPool) + queue + 4;

const poolRefills = scenario<Promises>({
  name: 'pool-refills',
  about:
    'The dependency hangs under more calls than the pool holds. That is repeated after HTTP 503, HTTP 400, a closed connection and a timeout.',
  duration: ({ timeout, service }) => timeout + 5 * (breakerOf(service)?.resetTimeout ?? 0),
  shows: ['concurrency'],
  async steps(caller, given) {
    const { call, during, pause } = caller;
    // The first round lasts until waiting calls are rejected, which may also lose or add a permit.
    const calls = await fill(caller, given, () => pause(milliseconds(100) + (given.promises.maxWait ?? 0)));
    for (const kind of caller.inAnyOrder(['5xx', 'HTTP 400', 'disconnect', 'timeout'] as const)) {
      await closeCircuit(caller, given);
      await during(failures[kind], call);
      await fill(caller, given, () => pause(milliseconds(50)));
    }
    const proof = `${calls} calls filled the pool, and it was filled again after HTTP 503, HTTP 400, a closed connection and a request without an answer`;
    return [proof, ...untried(caller.soFar(), given.promises)].join('; ');
  },
});

/** Permits are often lost when a time runs out, and the service's times may be longer than the test. */
function untried(history: History, { dependency, maxWait }: Promises): string[] {
  const gaps: string[] = [];
  if (!requestsTo(history, dependency).some(({ outcome }) => outcome === 'abandoned'))
    gaps.push('no request timed out: to test that, promise `requestTimeout`');
  if (maxWait === undefined) gaps.push('to test calls that stop waiting, promise `maxWait`');
  return gaps;
}

const queueFills = scenario<Promises>({
  name: 'queue-fills',
  about:
    'More calls arrive than the pool and its queue hold. The dependency hangs briefly, and then for longer than a call may wait.',
  needs: [visibleQueue],
  duration: ({ promises: { maxWait = 0 } }) => seconds(3) + 2 * maxWait,
  shows: ['concurrency', 'queue', 'maxWait'],
  async steps(caller, given) {
    const { maxWait } = given.promises;
    if (maxWait !== undefined) await fill(caller, given, () => caller.sleep(maxWait / 2));
    const calls = await fill(caller, given, () => caller.pause(seconds(1) + 1.5 * (maxWait ?? 0)));
    return `${calls} calls arrived together and filled the pool`;
  },
});

const healthyNeighbor = scenario<Promises>({
  name: 'healthy-neighbor',
  about: 'Another endpoint is called while the dependency hangs and its pool is full.',
  needs: [needsOperation('callOther')],
  duration: ({ service }) => seconds(2) + 2 * (breakerOf(service)?.resetTimeout ?? 0),
  shows: ['concurrency'],
  async steps(caller, given) {
    await caller.tryOther();
    const rounds = caller.vary(3, 4, 5);
    for (let round = 0; round < rounds; round++) await fill(caller, given, caller.callOther);
    return `the other endpoint was called ${rounds} times, each right after the pool had filled`;
  },
});

/** Each call gets its permit after less than three of these. */
const queueGapOf = ({ maxWait = seconds(1) }: Promises): Nanos => Math.min(milliseconds(200), maxWait / 4);

/** Takes all permits but one, for longer than the queue needs to drain through that one. */
function holdAllButOne({ meet }: Caller, promises: Promises): Promise<unknown>[] {
  const holdTime = seconds(1) + 3 * queueGapOf(promises);
  return Array.from({ length: promises.concurrency - 1 }, () => meet([delayed(served, holdTime)]));
}

const queueDrains = scenario<Promises>({
  name: 'queue-drains',
  about:
    'Calls join the queue one after another. Then a single permit is returned, after a success or a failure, and passes from call to call.',
  needs: [onlyGuard, timedPool],
  duration: () => seconds(6),
  shows: ['concurrency', 'admitsWithin'],
  async steps(caller, given) {
    const { meet, sleep, pause, passesKeys, giveUp } = caller;
    const { minWait, fifo } = given.promises;
    if (!passesKeys && (fifo || minWait !== undefined))
      giveUp('`fifo` and `minWait` need a service that passes `key` on to the dependency');
    const gap = queueGapOf(given.promises);
    await fill(caller, given, () => pause(0));
    for (const answer of [served, failures['5xx']]) {
      await pause(releaseTime);
      const holders = holdAllButOne(caller, given.promises);
      const waiters = [1, 2, 3].map((turn) => sleep(turn * gap).then(() => meet([delayed(answer, gap)])));
      // It returns its permit half a gap after the last waiter has come.
      const lastHolder = meet([delayed(answer, 3.5 * gap)]);
      await Promise.all([...holders, lastHolder, ...waiters]);
    }
    await fill(caller, given, () => pause(0));
    return 'three calls came to a full pool before a permit was returned, and that twice';
  },
});

/** The holders must be canceled last, or the other calls would not have to wait. */
const cancelAfterMs = { holder: 600, waiter: 100 };

const canceledCalls = scenario<Promises>({
  name: 'canceled-calls',
  about: 'Calls are canceled while they hold a permit or wait for one. Then the pool is filled again.',
  needs: [needsOperation('callAndCancel'), timedPool],
  duration: () => seconds(3),
  shows: ['concurrency'],
  async steps(caller, given) {
    const { meet, pause, giveUp } = caller;
    const { concurrency, maxWait = seconds(1) } = given.promises;
    await fill(caller, given, () => pause(0));
    await closeCircuit(caller, given);
    await pause(releaseTime);
    const holders = Array.from({ length: concurrency }, () => meet([failures.timeout], cancelAfterMs.holder));
    await pause(milliseconds(100));
    const halfWaitMs = Math.floor(maxWait / 2 / milliseconds(1));
    const cancelTimesMs = [0, 1, Math.min(cancelAfterMs.waiter, halfWaitMs)];
    await Promise.all(cancelTimesMs.map((afterMs) => meet([], afterMs)));
    const canceled = await Promise.all(holders);
    if (requestsOf(canceled).length === 0) giveUp('`callAndCancel` did not reach the dependency');
    await fill(caller, given, () => pause(milliseconds(100)));
    return 'the pool was filled again after calls had been canceled in it and in front of it';
  },
});

const canceledWaiter = scenario<Promises>({
  name: 'canceled-waiter',
  about: 'The first call in the queue is canceled. Then a single permit is returned, which must pass to the second.',
  needs: [needsOperation('callAndCancel'), onlyGuard, timedPool],
  duration: () => seconds(3),
  shows: ['admitsWithin'],
  async steps(caller, given) {
    const { meet, sleep, pause } = caller;
    const gap = queueGapOf(given.promises);
    await fill(caller, given, () => pause(0));
    await pause(releaseTime);
    const holders = holdAllButOne(caller, given.promises);
    // The first waiter is canceled after two gaps: the second has come by then, and the permit is still taken.
    const lastHolder = meet([delayed(served, 3 * gap)]);
    const firstWaiter = sleep(gap).then(() => meet([], Math.floor(gap / milliseconds(1))));
    const secondWaiter = sleep(1.5 * gap).then(() => meet([]));
    await Promise.all([...holders, lastHolder, firstWaiter, secondWaiter]);
    await fill(caller, given, () => pause(0));
    return 'two calls came to a full pool, and the first was canceled before a permit was returned';
  },
});

const requestTimesOut = scenario<Promises>({
  name: 'request-times-out',
  about: "The dependency does not answer until the service's timeout has passed. Then the pool is filled again.",
  needs: [needsPromise('requestTimeout')],
  duration: ({ timeout }) => timeout,
  shows: ['concurrency'],
  async steps(caller, given) {
    const { call, during, hold, within, pause, soFar, now, giveUp } = caller;
    const { dependency, concurrency, requestTimeout = 0 } = given.promises;
    await fill(caller, given, () => pause(0));
    await closeCircuit(caller, given);
    await pause(releaseTime);
    const since = now();
    const isAbandoned = (): boolean => requestsTo(soFar(), dependency, since)[0]?.outcome === 'abandoned';
    const longest = requestTimeout + seconds(2);
    const notClosed = `despite \`requestTimeout\`, no request was closed within ${formatDuration(longest)}`;
    const wasClosed = await during({ ...failures.timeout, times: 1 }, async () => {
      const hanging = call();
      const isClosed = await within(longest, isAbandoned);
      if (isClosed) await hanging;
      // The request is still open, so its permit must still be taken.
      else await hold(concurrency, concurrency - 1, () => pause(releaseTime));
      return isClosed;
    });
    if (!wasClosed) giveUp(notClosed);
    await fill(caller, given, () => pause(milliseconds(100)));
    return 'the pool was filled again after a request had timed out';
  },
});

export const scenarios = [
  poolRefills,
  queueFills,
  queueDrains,
  canceledCalls,
  canceledWaiter,
  requestTimesOut,
  healthyNeighbor,
];

/** A breaker around the pool may count its rejections as failures. */
export async function closeCircuit({ recover }: Caller, { service }: Given<Promises>): Promise<void> {
  if (breakerOf(service) !== undefined) await recover();
}

/** Returns the number of calls. */
async function fill(caller: Caller, given: Given<Promises>, meanwhile: () => Promise<unknown>): Promise<number> {
  const { concurrency } = given.promises;
  await closeCircuit(caller, given);
  await caller.pause(releaseTime);
  const { calls, held } = await caller.hold(tooMany(given.promises) + caller.vary(0, 1, 3), concurrency, meanwhile);
  if (held.length < concurrency)
    caller.giveUp(`only ${held.length} requests were seen open at once, but \`concurrency\` is ${concurrency}`);
  return calls.length;
}

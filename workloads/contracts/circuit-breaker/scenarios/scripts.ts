/** Situations in which a circuit must stay closed, open, or close again. */

import { counted, formatDuration } from '#harness/core/measure/format';
import { wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import { type Need, needsOperation, needsPromise } from '../../parts/definition.ts';
import { requestsTo } from '../../parts/dependency/dependency.ts';
import { wasAnswered, wasRejected } from '../../parts/guarded/calls.ts';
import { type Caller, failures, forEachAttempt, scenario, untilHalfOpen } from '../../parts/guarded/scenario.ts';
import type { Promises } from '../options.ts';
import { fewestFailures, mostFailures } from '../rules/threshold.ts';

type Kind = Promises['opensOn'][number];

export const shows = ['failures', 'failureRate', 'resetTimeout', 'maxResetTimeout', 'trials'];
/** In alphabetical order, timeouts come last. They take longest. */
export const kindsOf = ({ opensOn }: Promises) => opensOn.toSorted() as [Kind, ...Kind[]];
const untilForgotten = ({ window }: Promises): Nanos => 2.1 * (window?.time ?? 0);

const toleratesOneFailure: Need<Promises> = {
  text: 'a threshold above one failure',
  isMet: ({ promises }) => fewestFailures(promises) > 1,
};

/** This is a design, and no promise that a breaker with `failures` could add. */
const countsRate: Need<Promises> = {
  text: 'a breaker that opens at a `failureRate`',
  isMet: ({ promises }) => promises.failureRate !== undefined,
};

export const failsQuickly: Need<Promises> = {
  text: "more than 'timeout' in `opensOn`",
  isMet: ({ promises }) => kindsOf(promises)[0] !== 'timeout',
};

const briefFailures = scenario<Promises>({
  name: 'brief-failures',
  about: 'The dependency fails several times, each time just below the threshold.',
  needs: [toleratesOneFailure],
  duration: ({ promises }) => seconds(2) + (promises.failures === undefined ? 0 : 2 * untilForgotten(promises)),
  shows,
  async steps(caller, { promises }) {
    const { failureRate, window } = promises;
    const times = fewestFailures(promises) - 1;
    const rounds = caller.vary(3, 4);
    for (let round = 0; round < rounds; round++) {
      if (round > 0 && failureRate === undefined) await caller.sleep(untilForgotten(promises));
      await failBriefly(caller, promises);
      await reach(caller, failureRate === undefined ? (window?.calls ?? 2) : (2 * times) / failureRate);
    }
    return `${failedSince(caller, promises, 0)} requests failed, in ${rounds} runs of at most ${times}`;
  },
});

const clientErrors = scenario<Promises>({
  name: 'client-errors',
  about: 'The dependency answers HTTP 400 more often than the threshold.',
  needs: [needsPromise('ignoresClientErrors')],
  duration: () => seconds(1),
  shows,
  async steps(caller, { promises }) {
    const count = mostFailures(promises, caller.soFar().operations.length) + caller.vary(2, 5, 10);
    await caller.during(failures['HTTP 400'], () => reach(caller, count));
    return `${count} calls in a row reached the dependency and got HTTP 400`;
  },
});

const notReopened =
  'the circuit did not open again after its trials had failed. To make that a failure, promise `trials` or `reopensAtOnce`';

const outage = scenario<Promises>({
  name: 'outage',
  about:
    'The circuit opens, a trial fails, many calls arrive for the next trial, and the dependency recovers. Then each other kind of failure opens it.',
  duration: ({ promises }) =>
    untilHalfOpen(promises) +
    promises.opensOn.length * (seconds(2) + untilHalfOpen(promises) + untilForgotten(promises)),
  shows,
  async steps(caller, { promises }) {
    const { call, during, hold, recover, sleep, pause, now, giveUp } = caller;
    const { resetTimeout, trials = 1 } = promises;
    const [first, ...others] = kindsOf(promises);
    await during(failures[first], async () => {
      const openedAt = await open(caller, promises, first);
      for (const share of [...caller.vary([0.25, 0.5], [0.1, 0.4], [0.05, 0.3, 0.6]), 0.75]) {
        await sleep(openedAt + share * resetTimeout - now());
        await call();
      }
      await sleep(openedAt + untilHalfOpen(promises) - now());
      await open(caller, promises, first, notReopened);
    });
    await pause(untilHalfOpen(promises));
    const { held } = await hold(trials + caller.vary(5, 7, 9), 1, () => pause(milliseconds(80)));
    await recover();
    if (held.length === 0) giveUp('no trial call was seen waiting at the dependency');
    // The failures from before the circuit closed must no longer count.
    if (promises.window === undefined && !promises.rampsUp && fewestFailures(promises) > 1)
      await failBriefly(caller, promises);
    for (const kind of caller.inAnyOrder(others)) {
      await sleep(untilForgotten(promises));
      await during(failures[kind], () => open(caller, promises, kind));
      await recover();
    }
    return `the circuit opened and closed again for ${kindsOf(promises).join(', ')}`;
  },
});

const failsAfterClosing = scenario<Promises>({
  name: 'fails-after-closing',
  about: 'Right after the circuit has closed, the dependency fails again, just below the threshold.',
  needs: [needsPromise('closesAfter'), toleratesOneFailure],
  duration: ({ promises }) => seconds(2) + untilHalfOpen(promises),
  shows,
  async steps(caller, { promises }) {
    const kind = quickKind(caller, promises);
    await caller.during(failures[kind], () => open(caller, promises, kind));
    await caller.pause(untilHalfOpen(promises));
    await reach(caller, promises.closesAfter ?? 1);
    const closedAt = caller.now();
    await failBriefly(caller, promises);
    return `${failedSince(caller, promises, closedAt)} requests failed right after the trials that close the circuit`;
  },
});

const lateSuccess = scenario<Promises>({
  name: 'late-success',
  about: 'One call waits at the dependency while others open the circuit. Then it succeeds.',
  needs: [needsPromise('ignoresLateSuccess'), failsQuickly],
  duration: ({ promises }) => seconds(2) + untilHalfOpen(promises),
  async steps(caller, { promises }) {
    const { call, during, until, pause, soFar, now, giveUp } = caller;
    const kind = quickKind(caller, promises);
    const since = now();
    const slowRequest = () => requestsTo(soFar(), promises.dependency, since)[0];
    const { slow, openedAt } = await during({ failure: 'hang', times: 1 }, async () => {
      const slow = call();
      await until(seconds(3), 'the slow call did not reach the dependency', slowRequest);
      return { slow, openedAt: await during(failures[kind], () => open(caller, promises, kind)) };
    });
    const { returnedAt, requests } = await slow;
    if (returnedAt < openedAt || !requests.slice(0, 1).some(wasServed))
      giveUp("the slow call timed out before the circuit opened: raise the service's timeout");
    const next = await call();
    if (next.returnedAt - openedAt > promises.resetTimeout / 2)
      giveUp('the slow call ended too late: test with a longer `resetTimeout`');
    await pause(untilHalfOpen(promises));
    await reach(caller, 1);
    return `the request of an earlier call was served ${formatDuration(returnedAt - openedAt)} after the circuit opened, and another call followed`;
  },
});

const healthyNeighbor = scenario<Promises>({
  name: 'healthy-neighbor',
  about: 'Another endpoint is called while the circuit is open.',
  needs: [needsOperation('callOther')],
  duration: () => seconds(2),
  async steps(caller, { promises }) {
    const kind = quickKind(caller, promises);
    const rounds = caller.vary(3, 4, 5);
    await caller.tryOther();
    await caller.during(failures[kind], async () => {
      for (let round = 0; round < rounds; round++) {
        await open(caller, promises, kind);
        await caller.callOther();
      }
    });
    return `the other endpoint was called ${rounds} times, each right after a rejected call`;
  },
});

/** How many failures to send for each success, so that their rate is above `failureRate`. */
function failuresInRow({ failureRate = 0, window }: Promises): number {
  // A window of time may restart, so it takes a higher rate to prove that it must open.
  const excess = window?.time === undefined ? 1 : 3;
  const successRate = 1 - failureRate;
  return Math.floor((excess * failureRate) / successRate) + 1;
}

/** The scenario gives up if the circuit is still closed after this many windows of calls, or after this time. */
const longestMix = { windows: 3, time: seconds(20) };

const mixedFailures = scenario<Promises>({
  name: 'mixed-failures',
  about: 'More calls fail than `failureRate` allows, but some succeed between them.',
  needs: [countsRate, failsQuickly],
  duration: ({ promises }) => seconds(2) + untilHalfOpen(promises),
  async steps({ meet, call, now, giveUp }, { promises, service }) {
    const inRow = failuresInRow(promises);
    const callsPerWindow = promises.window?.calls ?? mostFailures(promises, 4);
    const most = longestMix.windows * callsPerWindow;
    const failing = forEachAttempt(service, failures[kindsOf(promises)[0]]);
    const end = now() + longestMix.time;
    const mix = `with a success after every ${counted(inRow, 'failure')}`;
    let sent = 0;
    while (sent < most && now() < end) {
      sent++;
      const isSuccessDue = sent % (inRow + 1) === 0;
      const one = await (isSuccessDue ? call() : meet(failing));
      if (wasRejected(one)) return `call ${sent} was rejected, ${mix}`;
    }
    return giveUp(
      `none of ${sent} calls was rejected, ${mix}: check that \`window\` holds \`minimumCalls\` such calls, or lower that for the test`,
    );
  },
});

export const scenarios = [
  briefFailures,
  mixedFailures,
  clientErrors,
  outage,
  failsAfterClosing,
  lateSuccess,
  healthyNeighbor,
];

/** A timeout only if nothing else opens the circuit. */
function quickKind({ vary }: Caller, promises: Promises): Kind {
  const [first, ...others] = kindsOf(promises);
  return vary(first, ...others.filter((kind) => kind !== 'timeout'));
}

const failedSince = ({ soFar }: Caller, { dependency }: Promises, since: Nanos): number =>
  requestsTo(soFar(), dependency, since).filter((request) => !wasServed(request)).length;

async function reach({ call, giveUp }: Caller, count: number): Promise<void> {
  for (let sent = 0; sent < count; sent++) {
    const { requests } = await call();
    if (requests.length === 0) giveUp('a call did not reach the dependency, perhaps after slow calls');
  }
}

/** Fails one request fewer than may open the circuit, and calls until one is served. */
function failBriefly(caller: Caller, promises: Promises): Promise<void> {
  const since = caller.now();
  return caller.during({ ...failures[kindsOf(promises)[0]], times: fewestFailures(promises) - 1 }, async () => {
    for (let left = fewestFailures(promises); left > 0; left--) {
      await reach(caller, 1);
      if (requestsTo(caller.soFar(), promises.dependency, since).some(wasServed)) return;
    }
  });
}

/** Calls the failing dependency until a call is rejected, and returns when that was sent. @param reason what it means if none is */
export async function open(
  { call, volley, soFar, now, giveUp }: Caller,
  promises: Promises,
  kind: Kind,
  reason?: string,
): Promise<Nanos> {
  const isTimed = promises.window?.time !== undefined;
  const remembered = requestsTo(soFar(), promises.dependency, isTimed ? now() - untilForgotten(promises) : 0);
  const threshold = mostFailures(promises, remembered.length);
  const most = threshold + (promises.trials ?? 10) + 2;
  for (let sent = 0; sent < most; sent++) {
    const one = await call();
    if (wasRejected(one)) return one.calledAt;
    if (!wasAnswered(one))
      giveUp(`a call that met '${kind}' got no answer: shorten the service's timeout, or raise its rate limit`);
    // Slow failures fill a window of time only if they overlap.
    if (isTimed && threshold * (one.returnedAt - one.calledAt) > untilForgotten(promises) / 2) await volley(threshold);
  }
  const advice = `\`resetTimeout\` must outlast the retries of a call${isTimed ? ', and `window` must hold enough such calls' : ''}`;
  return giveUp(`none of ${most} calls that met '${kind}' was rejected: ${reason ?? advice}`);
}

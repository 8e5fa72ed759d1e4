/** Situations in which a proxy may remove a backend, or take it back, too early or too late. */
import { type StubExchange, wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos, Operation } from '#harness/core/model/types';
import { needsPromise } from '../../parts/definition.ts';
import { requestsTo } from '../../parts/dependency/dependency.ts';
import { latencyOf } from '../../parts/dependency/forwarding.ts';
import { checksOf, earlyRemoval, isRepeated } from '../rules/health-checks.ts';
import { callsPerBackend } from '../rules/outages.ts';
import { ownCheckPath, type Pool, removalTime, scenario } from './scenario.ts';

const backendFails = scenario({
  name: 'backend-fails',
  about:
    'One backend closes every connection. With active checks it later answers with errors, passes too few checks in a row, and hangs.',
  cycles: 4,
  shows: ['fall', 'rise', 'checkInterval', 'maxFails', 'retriesElsewhere'],
  async steps(pool) {
    const { promises, busiest, hosts, fail, call, callsAt, keepCalling, untilUsed, giveUp, now } = pool;
    const { maxFails = 1, ejectFor, checkPath } = promises;
    const outage = await fail(busiest, { failure: 'close' });
    const failed = (): readonly Operation[] => callsAt(busiest, outage.since);
    for (let sent = 0; sent < (maxFails + callsPerBackend) * hosts.length && failed().length < maxFails; sent++)
      await call();
    const first = failed()[0] ?? giveUp(`${busiest} got no call while it failed`);
    for (const _ of hosts) await call();
    if (ejectFor !== undefined && now() - first.calledAt > ejectFor && failed().length >= maxFails)
      giveUp('the calls were too slow to exceed `maxFails`: use a longer `ejectFor`');
    await keepCalling(removalTime(promises));
    const { length } = failed();
    await outage.heal();
    await untilUsed(busiest);
    if (checkPath !== undefined) await failChecks(pool, checkPath);
    if (
      requestsTo(pool.soFar(), promises.backends).some((one) => one.host !== busiest && one.outcome && !wasServed(one))
    )
      giveUp('a request to another backend failed too');
    return `${busiest} closed the connections of ${length} calls, and later worked again`;
  },
});

async function failChecks({ promises, busiest, fail, keepCalling, untilUsed }: Pool, contains: string): Promise<void> {
  const { rise = 1, fall = 1, checkInterval = 0, checkTimeout } = promises;
  const errors = await fail(busiest, {});
  await keepCalling(removalTime(promises));
  const flaky = await fail(busiest, { contains, every: rise });
  await errors.heal();
  await keepCalling(3 * (rise - 1) * checkInterval);
  await flaky.heal();
  await untilUsed(busiest);
  if (checkTimeout === undefined) return;
  const hang = await fail(busiest, { failure: 'hang' });
  await keepCalling(removalTime(promises) + (fall + 2) * checkTimeout);
  await hang.heal();
  await untilUsed(busiest);
}

const oneCheckFails = scenario({
  name: 'one-check-fails',
  about:
    'Single health checks of a working backend fail, `fall` times but never in a row. Calls follow each before the next one.',
  needs: [
    ownCheckPath,
    { text: 'a `fall` above 1', isMet: ({ promises: { fall } }) => fall !== undefined && fall > 1 },
  ],
  cycles: 1,
  async steps(pool) {
    const { promises, busiest, hosts, callsAt, untilUsed, soFar, giveUp } = pool;
    const { fall = 1 } = promises;
    let survived = 0;
    // Some proxies apply `fall` only to network errors, and take an error status at its word.
    let failure = 'close';
    for (let round = 1; round <= 12 + 3 * fall; round++) {
      const { calls, wasRepeated } = await afterOneFailure(pool, failure);
      if (wasRepeated) failure = 'error';
      if (callsAt(busiest, 0).some(({ index }) => calls.some((call) => call.index === index))) {
        survived++;
        // A proxy that never forgets a failure survives one fewer.
        if (survived === fall) return `${busiest} got a call between a failed check and the next one, ${fall} times`;
        continue;
      }
      // A few calls may miss it by chance.
      if (calls.length >= 3 * hosts.length) survived = 0;
      if (earlyRemoval(soFar(), promises, hosts.length) !== undefined)
        return `${round} single checks of ${busiest} failed`;
      await untilUsed(busiest);
    }
    return giveUp('too few calls fitted between two checks: check less often, also after a failure');
  },
});

/** Fails one check, and returns the calls that were certainly routed before the next. */
async function afterOneFailure({ promises, busiest, hosts, fail, call, soFar, sleep, until }: Pool, failure: string) {
  const { checkPath: contains = '', checkInterval = 0 } = promises;
  const fault = await fail(busiest, { contains, failure, times: 1 });
  const checks = (since: Nanos): readonly StubExchange[] => checksOf(soFar(), busiest, since);
  const patience = seconds(3) + 3 * checkInterval;
  const injectedAt = soFar().faults.at(-1)?.from ?? 0;
  const failed = await until(patience, `${busiest} got no check at ${contains}`, () =>
    checks(injectedAt).find((check) => !wasServed(check)),
  );
  const following = (): StubExchange | undefined => checks(failed.startedAt).find(({ id }) => id !== failed.id);
  await sleep(Math.min(milliseconds(100), checkInterval / 4));
  const sent: Operation[] = [];
  while (following() === undefined && sent.length < 7 * hosts.length) sent.push(await call());
  const next = await until(patience, `${busiest} got no further check`, following);
  await fault.heal();
  return {
    calls: sent.filter((one) => one.calledAt + latencyOf(one) < next.startedAt),
    wasRepeated: isRepeated(failed, next, Math.min(milliseconds(100), checkInterval / 4)),
  };
}

const poolFails = scenario({
  name: 'pool-fails',
  about: 'All backends close every connection for a while, and then work again.',
  cycles: 1,
  async steps({ promises, fail, keepCalling, callsAt, untilUsed, giveUp }) {
    const { target } = promises.backends;
    const outage = await fail(target, { failure: 'close' });
    await keepCalling(removalTime(promises));
    const { length } = callsAt(target, outage.since);
    if (length === 0) giveUp('no call reached a failing backend');
    await outage.heal();
    await untilUsed(target);
    return `${length} calls failed at the backends, and one was forwarded afterwards`;
  },
});

const failsAgain = scenario({
  name: 'fails-again',
  about:
    'A backend closes every connection until it is ejected. After it has returned and worked for a while, it does so again.',
  needs: [needsPromise('maxFails')],
  cycles: 2,
  shows: ['maxFails'],
  async steps({ promises, busiest, hosts, fail, call, callsAt, keepCalling, untilUsed, giveUp }) {
    const { maxFails = 1, ejectFor = 0 } = promises;
    const eject = async (): Promise<number> => {
      const outage = await fail(busiest, { failure: 'close' });
      for (let sent = 0; sent < (maxFails + callsPerBackend) * hosts.length; sent++) await call();
      await outage.heal();
      return callsAt(busiest, outage.since).length || giveUp(`${busiest} got no call while it failed`);
    };
    const first = await eject();
    await untilUsed(busiest);
    await keepCalling(ejectFor);
    return `${busiest} closed the connections of ${first} calls, and of ${await eject()} after its return`;
  },
});

export const healthFlapping = [backendFails, oneCheckFails, poolFails, failsAgain];

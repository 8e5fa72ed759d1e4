/** Situations in which a proxy may prefer the wrong backend. */

import { needsPromise } from '../../parts/definition.ts';
import { transitMargin } from '../../parts/limits.ts';
import { callsPerBackend } from '../rules/outages.ts';
import { followsWeights, keepsAffinity } from '../rules/routing.ts';
import { type Pool, removalTime, scenario } from './scenario.ts';

const stretchLength = 600;

const steadyCalls = scenario({
  name: 'steady-calls',
  about: `${stretchLength} calls come one after another. That is repeated after a backend has failed and returned.`,
  needs: [needsPromise('weights')],
  cycles: 3,
  shows: ['weights'],
  async steps(pool) {
    const { promises, hosts, busiest, call, soFar, giveUp } = pool;
    for (let sent = 0; sent < stretchLength; sent++) await call();
    await duringOutage(pool);
    for (let sent = 0; sent < stretchLength; sent++) await call();
    if (followsWeights(promises, hosts).check(soFar()).abstained) giveUp('too few calls in a row reached a backend');
    return `${stretchLength} calls were sent before and after an outage of ${busiest}`;
  },
});

const sameKeys = scenario({
  name: 'same-keys',
  about: 'The same keys come again in another order: before, during and after the outage of one backend.',
  needs: [needsPromise('sticky')],
  cycles: 2,
  shows: ['sticky'],
  async steps(pool) {
    const { promises, hosts, busiest, call, send, random, soFar, giveUp } = pool;
    const keys: string[] = [];
    while (keys.length < callsPerBackend * hosts.length) keys.push((await call()).key ?? '');
    const repeat = async (): Promise<void> => {
      for (const key of random.shuffle(keys)) await send({ action: 'call', key, input: null });
    };
    await repeat();
    await duringOutage(pool, repeat);
    await repeat();
    if (keepsAffinity(promises).check(soFar()).abstained) giveUp('no key reached a backend twice: turn off any cache');
    return `${keys.length} keys were repeated before, during and after an outage of ${busiest}`;
  },
});

export const routingRules = [steadyCalls, sameKeys];

/** Resolves when the backend must have its share again. */
async function duringOutage({ promises, busiest, fail, keepCalling }: Pool, act?: () => Promise<void>): Promise<void> {
  const outage = await fail(busiest, { failure: 'close' });
  await keepCalling(removalTime(promises));
  await act?.();
  await outage.heal();
  await keepCalling(1.5 * promises.recovery + transitMargin);
}

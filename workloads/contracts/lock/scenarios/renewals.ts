/** Situations in which an owner renews its lease, or asks whether it still has it. */

import type { Operation } from '#harness/core/model/types';
import { maxOf } from '#harness/core/util/sorted';
import { needsOperation } from '../../parts/definition.ts';
import { isOk } from '../../parts/history.ts';
import { transitMargin } from '../../parts/limits.ts';
import { expires } from '../options.ts';
import { mustBeAnswered, mustBeConsidered, requestsForHeldLocks, visitAndChallenge } from './evidence.ts';
import type { Locks, Use } from './scenario.ts';
import { mustUse, scenario, timeToExpire } from './scenario.ts';

/** The time between two renewals, as a share of the lease. */
const paces = [0.15, 0.4, 0.7];
const renewedLeases = 2.2;

const leaseRenewed = scenario({
  name: 'lease-renewed',
  about:
    'Holders renew at different paces for more than two leases, while others ask. Then some release their locks, and some vanish.',
  needs: [needsOperation('renew')],
  leases: 4,
  shows: ['holder', 'freedWithin'],
  async steps(locks) {
    const counts = await Promise.all(
      paces.flatMap((pace) => [keepRenewing(locks, pace, 'releases'), keepRenewing(locks, pace, 'vanishes')]),
    );
    const { length } = counts.filter((count) => count > 1);
    if (length === 0) locks.giveUp('no lease was renewed twice: check `renew`');
    await mustBeConsidered(locks, requestsForHeldLocks(locks));
    return `${length} leases were renewed up to ${maxOf(counts)} times while other owners asked for their locks`;
  },
});

/** Resolves with the number of renewals. */
async function keepRenewing(locks: Locks, pace: number, ending: 'releases' | 'vanishes'): Promise<number> {
  const { take, visit, use, sleep, now, lease, promises } = locks;
  const holder = await take();
  const end = holder.calledAt + renewedLeases * lease;
  async function askThroughout(): Promise<void> {
    while (now() < end + lease) {
      await visitAndChallenge(locks, holder.key);
      await sleep(lease / 8);
    }
  }
  async function renew(): Promise<number> {
    let count = 0;
    for (; now() + pace * lease < end; count++) {
      await sleep(pace * lease);
      const renewal = await use('renew', holder);
      if (!isOk(renewal)) break;
    }
    if (ending === 'releases') await use('release', holder);
    else await sleep(timeToExpire(promises) + 2 * transitMargin);
    return count;
  }
  const [count] = await Promise.all([renew(), askThroughout()]);
  await visit(holder.key);
  return count;
}

const lateRenewal = scenario({
  name: 'late-renewal',
  about:
    'Owners renew after their release and after their lease: when the lock is free, and throughout the lease of its next holder.',
  needs: [needsOperation('renew')],
  leases: 3,
  shows: ['freedWithin'],
  steps: (locks) => askLate(locks, 'renew'),
});

const ownersCheck = scenario({
  name: 'owners-check',
  about: 'Holders and former holders ask whether they hold a lock.',
  needs: [needsOperation('isHeld')],
  leases: 3,
  shows: ['holder'],
  steps: (locks) => askLate(locks, 'isHeld'),
});

const lateCalls = 5;

async function askLate(locks: Locks, action: Use): Promise<string> {
  const { take, use, visit, sleep, promises } = locks;
  const expiry = timeToExpire(promises) + 2 * transitMargin;
  const lateAnswers: Operation[] = [];
  async function play(isReleased: boolean, hasSuccessor: boolean): Promise<void> {
    const former = await take();
    await mustUse(locks, action, former);
    await (isReleased ? mustUse(locks, 'release', former) : sleep(expiry));
    const holder = hasSuccessor ? await take(former.key) : former;
    lateAnswers.push(await use(action, former));
    const contender = visit(former.key);
    // These must not keep the successor's lease alive.
    for (let left = hasSuccessor ? lateCalls : 0; left > 0; left--) {
      await sleep(expiry / lateCalls);
      lateAnswers.push(await use(action, former));
    }
    if (!expires(promises)) await use('release', holder);
    await contender;
    await visit(former.key);
  }
  const endings = expires(promises) ? [true, false] : [true];
  await Promise.all(endings.flatMap((isReleased) => [play(isReleased, true), play(isReleased, false)]));
  mustBeAnswered(locks, lateAnswers);
  return `${2 * endings.length} former holders called \`${action}\`, half of them when the lock had a new holder`;
}

export const renewals = [leaseRenewed, lateRenewal, ownersCheck];

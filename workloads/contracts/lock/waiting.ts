/** Situations in which an owner may wait too long. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { Operation } from '../../../harness/core/model/types.ts';
import { needsPromise } from '../parts/definition.ts';
import { survivesKill } from '../parts/promises.ts';
import { deadlocks, expiry, fairness, oneHolder } from './checkers.ts';
import { earliestExpiry, holderOf, isGrant } from './holds.ts';
import { needsLease, scenario, timeToExpire } from './scenario.ts';

const waiters = 3;
const queues = 4;

const queue = scenario({
  name: 'queue',
  about: 'Owners ask for a held lock one after another. Then it is released.',
  needs: [needsPromise('fair')],
  checkers: [oneHolder, fairness],
  async steps({ take, visit, use, sleep, lease, giveUp }) {
    for (let round = 0; round < queues; round++) {
      const holder = await take();
      const visits: Promise<Operation>[] = [];
      while (visits.length < waiters) {
        visits.push(visit(holder.key, holder.node));
        await sleep(Math.min(milliseconds(300), lease / (2 * waiters)));
      }
      await use('release', holder);
      const served = (await Promise.all(visits)).filter(isGrant);
      if (served.length < 2) giveUp('fewer than two owners waited for their turn: `acquire` must wait for 2 s');
    }
    return `owners waited for their turn in ${queues} queues`;
  },
});

export const starvation = [queue];

const holderVanishes = scenario({
  name: 'holder-vanishes',
  about:
    'Two holders never release their locks. Others keep asking for one, and ask for the other when it must be free.',
  needs: [needsLease],
  leases: 1,
  checkers: [oneHolder, expiry],
  async steps({ take, sleep, promises }) {
    const [wanted, quiet] = [await take(), await take()];
    await Promise.all([take(wanted.key), sleep(timeToExpire(promises) + seconds(1)).then(() => take(quiet.key))]);
    return 'two locks that were never released were granted again';
  },
});

const restartWhileHeld = scenario({
  name: 'restart-while-held',
  about: 'All nodes are killed while a lock is held. It is never released, and another owner asks for it much later.',
  needs: [needsPromise('freedWithin'), survivesKill],
  nemeses: ['kill'],
  leases: 2,
  checkers: [oneHolder, expiry],
  async steps({ take, inject, sleep, promises }) {
    const { key } = await take();
    await (await inject('kill', { target: 'all' })).heal();
    await take();
    // A new leader may extend the leases that it finds, for example by an election timeout.
    await sleep(2 * timeToExpire(promises));
    await take(key);
    return `${key} was held during the restart, and was granted again after its lease`;
  },
});

const oppositeOrder = scenario({
  name: 'opposite-order',
  about: "Two owners each hold a lock, and ask for the other's.",
  needs: [needsPromise('breaksDeadlockWithin')],
  // A design may break the cycle by taking a lock from its holder.
  checkers: [deadlocks],
  async steps({ take, ask, now, lease, promises, giveUp }) {
    const [one, other] = await Promise.all([take(), take()]);
    const left = Math.min(earliestExpiry(one, lease), earliestExpiry(other, lease)) - now();
    if (left <= Number(promises.breaksDeadlockWithin)) giveUp('too little of the leases was left to show a deadlock');
    await Promise.all([ask(other.key, one.node, holderOf(one).owner), ask(one.key, other.node, holderOf(other).owner)]);
    return `the holders of ${one.key} and ${other.key} asked for each other's lock`;
  },
});

export const deadlock = [holderVanishes, restartWhileHeld, oppositeOrder];

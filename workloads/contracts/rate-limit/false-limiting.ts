/** Situations in which a limiter may reject a user who is below the limit. */
import { seconds } from '../../../harness/core/model/define.ts';
import { needsPromise } from '../parts/definition.ts';
import { scenario } from './scenario.ts';

const heavyNeighbor = scenario({
  name: 'heavy-neighbor',
  about: 'One user exhausts the limit, and then a user with a similar name sends a burst.',
  needs: [needsPromise('scope', 'user')],
  periods: 1,
  async steps({ volley, exhaust, sleep, recovery }) {
    await Promise.all([volley('user1', 1), volley('user10', 1)]);
    await sleep(recovery);
    await exhaust('user1');
    return `user10 had ${await exhaust('user10')} requests admitted right after user1 was rejected`;
  },
});

const userReturns = scenario({
  name: 'user-returns',
  about: 'A rejected user waits, and sends a burst to one node. Then the user keeps trying while over the limit.',
  periods: 7,
  async steps({ volley, exhaust, sleep, recovery, period, capacity, clientNodes, vary }) {
    await exhaust('user1');
    for (const nodes of [clientNodes.slice(-1), clientNodes.slice(0, 1)]) {
      await sleep(recovery);
      await exhaust('user1', nodes);
    }
    for (let round = 0; round < 12; round++) {
      await sleep(vary(0.25, 0.2, 0.3) * period);
      await volley('user1', Math.ceil(capacity / 2));
    }
    // A bucket that drops the fractions of tokens never refills for a user who asks faster than they arrive.
    const retries = Math.min(vary(4, 5, 6) * capacity, 200);
    const retry = (turn: number) => sleep((turn / retries) * period).then(() => volley('user1', 1));
    await Promise.all(Array.from({ length: retries }, (_, turn) => retry(turn)));
    return `user1 reached the limit 3 times with pauses between, and then sent 12 more bursts and ${retries} quick retries`;
  },
});

const clockSetBack = scenario({
  name: 'clock-set-back',
  about: 'The wall clocks go back while a user waits for the limit to refill, and later forward again.',
  needs: [needsPromise('toleratesClockJumps')],
  periods: 2,
  nemeses: ['clock'],
  async steps({ exhaust, inject, sleep, recovery, vary }) {
    await exhaust('user1');
    const offsetMs = Math.ceil((seconds(vary(60, 600, 3600)) + 10 * recovery) / 1e6);
    const clock = await inject('clock', { target: 'all', mode: 'jump', direction: 'backwards', offsetMs });
    await sleep(recovery);
    const admitted = await exhaust('user1');
    await clock.heal();
    await exhaust('user1');
    return `user1 had ${admitted} requests admitted while the clocks were set back`;
  },
});

export const falseLimiting = [heavyNeighbor, userReturns, clockSetBack];

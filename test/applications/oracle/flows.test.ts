import { describe, expect, test } from 'vitest';
import { lacksServers } from '#harness/worlds/sim/lockstep/testing/available';
import { tryPoints } from '../serial/try-points.ts';
import { cartsOf, flowDesignOf } from './flows.ts';

describe.skipIf(lacksServers('flows on Redis'))('flows on Redis', () => {
  test('a race and a half-done request are found without an invariant, and a named point forces each', async () => {
    const target = cartsOf({ ...flowDesignOf(0), add: 'unguarded', pay: 'marked-first', pollMs: 4000 });
    const race = await tryPoints(target, 'races', 'sim', { named: ['buy.add/api/hold/redis:HSET/with/buy.add'] });
    expect(race.anomalies).toMatchObject([
      {
        id: 'race/buy.add',
        name: 'lost-update',
        because: expect.stringMatching(/^Two `add` requests .* rose by 2\. One after the other, it rose by 4\./),
        comparison: { statements: expect.arrayContaining([expect.objectContaining({ request: 0, fault: 'held' })]) },
      },
    ]);
    const named = ['buy.pay/api/cut/pay.example:POST /charges', 'buy.pay/api/cut/redis:HSETNX'];
    const { ids, sweep } = await tryPoints(target, 'all-or-nothing', 'sim', { named });
    expect([ids, sweep.points.map(({ outcome }) => outcome)]).toEqual([
      ['partial-effect/buy.pay/api'],
      ['PASS', 'FAIL'],
    ]);
  });

  test('a refusal that only an overlap causes passes, and is noted', async () => {
    const target = cartsOf({ ...flowDesignOf(0), add: 'optimistic' });
    const { ids, sweep } = await tryPoints(target, 'races', 'sim', { actions: ['buy.add'] });
    expect(ids).toEqual([]);
    expect(sweep.notes).toContainEqual(expect.stringMatching(/^`buy\.add` was refused without harm.*409/));
  });

  test('a finding is announced before the next point, and an interruption keeps it', async () => {
    const stop = new AbortController();
    const options = { actions: ['buy.add'], found: () => stop.abort() };
    const { interrupted, ids, sweep } = await tryPoints(cartsOf(flowDesignOf(0)), 'races', 'sim', options, stop.signal);
    expect([interrupted, ids.length, sweep.partial]).toEqual([true, 1, true]);
  });
});

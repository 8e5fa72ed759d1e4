import { expect, it } from 'vitest';
import * as registry from '../../targets/catalogue.ts';
import { retry } from '../../targets/mechanisms/retry/patterns.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { FaultRule } from '../core/model/target.ts';
import { mapStability, type Served, serve, triggerFor, triggerOf } from './stability.ts';
import type { Pool } from './workers/pool.ts';
import type { Task } from './workers/task.ts';

const names = { target: 'toy', pattern: 'toy/storm', flaw: 'no-budget', overrides: {} };

/** Serves up to 60 calls a second; a trigger of more than a second takes it down for good where there are more than 30. */
function toy(change: Partial<Served> = {}): Pool {
  return {
    width: 1,
    async run(task: Task) {
      if (task.kind !== 'stability') throw new Error('another task was asked for');
      const { rate, trigger } = task.plan;
      const isDown = rate > 60 || (rate > 30 && Number(trigger?.lasts ?? 0) > seconds(1));
      return { kind: 'stability', late: isDown ? 0.1 : 1, ...(isDown ? {} : { after: milliseconds(300) }), ...change };
    },
    async close() {},
  };
}

const options = {
  ...{ base: names, seed: 1, rate: 40, longest: seconds(4), watched: seconds(5) },
  trigger: { nemesis: 'dependency', options: { latencyMs: 20 } },
  progress: () => {},
};

it('tells fields in which goodput comes back from those in which it does not, and from too much load', async () => {
  const told: number[] = [];
  const map = await mapStability(toy(), {
    ...options,
    twins: ['fixed'],
    progress: (done, of) => told.push(done, of),
  });
  expect(map.rates).toEqual([10, 20, 30, 40, 50, 60, 70, 80]);
  expect(map.lengths.map((length) => length / 1e9)).toEqual([0.5, 1, 1.5, 2, 2.5, 3, 3.5, 4]);
  const words = map.fields.fixed?.map((row) => row.map(({ outcome }) => outcome.charAt(0)).join(''));
  expect(words).toEqual(['bbbbbboo', 'bbbbbboo', ...Array.from({ length: 6 }, () => 'bbbaaaoo')]);
  expect(map.fields.fixed?.[0]?.[0]).toEqual({ outcome: 'back', after: milliseconds(300) });
  expect(map.fields.flawed).toBeUndefined();
  expect(told.slice(-2)).toEqual([72, 72]);
});

it('says so where the trigger does nothing to the target', async () => {
  await expect(
    mapStability(toy({ skipped: 'no node has the role "dependency"' }), { ...options, twins: ['fixed'] }),
  ).rejects.toThrow('The trigger `dependency` does nothing to this target: no node has the role "dependency".');
});

it('takes the first fault of the pattern for the trigger, and an overload where there is none', () => {
  const rule: FaultRule = { nemesis: 'kill', options: { target: 'all' }, lasts: seconds(1) };
  expect(triggerOf({ faults: [{ every: seconds(2), of: rule }] })).toMatchObject({ nemesis: 'kill' });
  expect(triggerOf({ faults: [] })).toEqual({ nemesis: 'overload', options: { factor: 4 } });
});

it('retries without a budget keep goodput away when the trigger is gone, and with one it is back', async () => {
  const [pattern] = retry.patterns;
  const flaw = pattern.flaws.find(({ name }) => name === 'immediate-retries');
  if (flaw === undefined) throw new Error('the flaw has another name');
  const trigger = triggerFor({ nemesis: 'dependency', options: { latencyMs: 20 } }, seconds(1));
  const plan = { rate: 130, trigger, duration: seconds(7), share: 0.8 };
  const run = (twin: 'flawed' | 'fixed') => serve({ target: retry, pattern, flaw }, twin, 1, plan, {}, registry);
  const [flawed, fixed] = [await run('flawed'), await run('fixed')];
  expect(flawed.late).toBeLessThan(0.2);
  expect(flawed.after).toBeUndefined();
  expect(fixed.late).toBeGreaterThan(0.9);
  expect(fixed.after).toBeLessThan(seconds(2));
});

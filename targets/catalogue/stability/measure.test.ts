import { expect, it } from 'vitest';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { FaultRule } from '#harness/core/model/target';
import * as registry from '../../catalogue.ts';
import { retry } from '../../mechanisms/retry/patterns.ts';
import { testOf } from '../tests.ts';
import { mapStability, measureRecovery, type StabilityResult, triggerFor, triggerOf } from './measure.ts';

const names = { target: 'toy', pattern: 'toy/storm', test: 'no-budget', overrides: {} };

/** Handles up to 60 calls per second. Above 30, a trigger longer than one second takes it down permanently. */
function toy(change: Partial<StabilityResult> = {}): Parameters<typeof mapStability>[0] {
  return {
    width: 1,
    async run(task) {
      if (task.kind !== 'stability') throw new Error('unexpected task');
      const { rate, trigger } = task.plan;
      const isDown = rate > 60 || (rate > 30 && Number(trigger?.lasts ?? 0) > seconds(1));
      return { kind: 'stability', late: isDown ? 0.1 : 1, ...(isDown ? {} : { after: milliseconds(300) }), ...change };
    },
  };
}

const options = {
  bases: [names],
  seed: 1,
  rate: 40,
  longest: seconds(4),
  watched: seconds(5),
  trigger: { nemesis: 'dependency', options: { latencyMs: 20 } },
  progress: () => {},
};

it('distinguishes recovered, unrecovered and overloaded cells', async () => {
  const reported: number[] = [];
  const map = await mapStability(toy(), {
    ...options,
    progress: (done, of) => reported.push(done, of),
  });
  expect(map.rates).toEqual([10, 20, 30, 40, 50, 60, 70, 80]);
  expect(map.lengths.map((length) => length / 1e9)).toEqual([0.5, 1, 1.5, 2, 2.5, 3, 3.5, 4]);
  const rows = map.fields.fixed?.map((row) => row.map(({ outcome }) => outcome.charAt(0)).join(''));
  expect(rows).toEqual(['bbbbbboo', 'bbbbbboo', ...Array.from({ length: 6 }, () => 'bbbaaaoo')]);
  expect(map.fields.fixed?.[0]?.[0]).toEqual({ outcome: 'back', after: milliseconds(300) });
  expect(map.fields.buggy).toBeUndefined();
  expect(reported.slice(-2)).toEqual([72, 72]);
});

it('refuses a trigger that has no effect on the target', async () => {
  await expect(mapStability(toy({ skipped: 'no node has the role "dependency"' }), options)).rejects.toThrow(
    'The trigger `dependency` has no effect on this target: no node has the role "dependency".',
  );
});

it('uses the first fault of the pattern as the trigger, or else an overload', () => {
  const rule: FaultRule = { nemesis: 'kill', options: { target: 'all' }, lasts: seconds(1) };
  expect(triggerOf({ faults: [{ every: seconds(2), of: rule }] })).toMatchObject({ nemesis: 'kill' });
  expect(triggerOf({ faults: [] })).toEqual({ nemesis: 'overload', options: { factor: 4 } });
});

it('goodput recovers with a retry budget and not without', async () => {
  const [pattern] = retry.patterns;
  const flaw = pattern.flaws.find(({ name }) => name === 'immediate-retries');
  if (flaw === undefined) throw new Error('the flaw was renamed');
  const trigger = triggerFor({ nemesis: 'dependency', options: { latencyMs: 20 } }, seconds(1));
  const plan = { rate: 130, trigger, duration: seconds(7), share: 0.8 };
  const run = (variant: 'buggy' | 'fixed') =>
    measureRecovery({ target: retry, pattern, test: testOf(flaw, variant) }, 1, plan, {}, registry);
  const [buggy, fixed] = [await run('buggy'), await run('fixed')];
  expect(buggy.late).toBeLessThan(0.2);
  expect(buggy.after).toBeUndefined();
  expect(fixed.late).toBeGreaterThan(0.9);
  expect(fixed.after).toBeLessThan(seconds(2));
});

import { expect, test } from 'vitest';
import type { Fault, Observation, WorldKind } from '../../harness/core/model/types.ts';
import { fault, follows, historyOf, ok } from '../lib/history.fixture.ts';
import { deadline } from '../traffic/deadline.ts';
import { unlessTooBusy } from './busy-machine.ts';

const even = Array.from({ length: 20 }, (_, index) => follows('n1', 250 * (index + 1)));
const withGap = even.filter(({ at }) => at < 3e9 || at > 3.6e9);

function check(
  observations: readonly Observation[],
  { world = 'docker', tookMs = 900, faults = [] }: { world?: WorldKind; tookMs?: number; faults?: Fault[] } = {},
) {
  const operations = [ok('call', null, null, 1000, 1000 + tookMs)];
  const history = historyOf({ operations, observations, faults, header: { world, nodes: ['n1'] }, endedAt: 5000 });
  return unlessTooBusy(deadline({ withinMs: 100 })).check(history);
}

test('a late response fails if all observations were on time', () => {
  expect(check(even).valid).toBe('invalid');
});

test('it is inconclusive if a node stalled or was never observed', () => {
  expect(check(withGap)).toMatchObject({ valid: 'unknown', anomalies: [] });
  expect(check(withGap).summary).toContain('n1 waited 750 ms');
  expect(check([]).valid).toBe('unknown');
});

test('it is inconclusive if an fsync lasted from one observation to the next', () => {
  const syncing = (until: number) =>
    even.map((sample) => ({
      ...sample,
      metrics: { disk_syncs_begun_total: Number(sample.at >= 1e9), disk_syncs_done_total: Number(sample.at >= until) },
    }));
  expect(check(syncing(1.9e9)).valid).toBe('unknown');
  expect(check(syncing(1.1e9)).valid).toBe('invalid');
});

test('gaps caused by a kill, or in the simulator, do not indicate a busy host', () => {
  expect(check(withGap, { faults: [fault('kill', ['n1'], 2900, 3600)] }).valid).toBe('invalid');
  expect(check(withGap, { world: 'sim' }).valid).toBe('invalid');
});

test('a timely response passes on a busy host', () => {
  expect(check(withGap, { tookMs: 50 }).valid).toBe('valid');
});

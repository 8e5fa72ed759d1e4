import { expect, test } from 'vitest';
import type { Fault, Observation, WorldKind } from '../../harness/core/model/types.ts';
import { fault, follows, historyOf, ok } from '../lib/history.fixture.ts';
import { deadline } from '../traffic/deadline.ts';
import { unlessTooBusy } from './busy-machine.ts';

const even = Array.from({ length: 20 }, (_, look) => follows('n1', 250 * (look + 1)));
const withGap = even.filter(({ at }) => at < 3e9 || at > 3.6e9);

function judged(
  observations: readonly Observation[],
  { world = 'docker', tookMs = 900, faults = [] }: { world?: WorldKind; tookMs?: number; faults?: Fault[] } = {},
) {
  const operations = [ok('call', null, null, 1000, 1000 + tookMs)];
  const history = historyOf({ operations, observations, faults, header: { world, nodes: ['n1'] }, endedAt: 5000 });
  return unlessTooBusy(deadline({ withinMs: 100 })).check(history);
}

test('a late answer is convicted where all looks came in time', () => {
  expect(judged(even).valid).toBe('invalid');
});

test('it is unknown where a node stood still, or was never seen', () => {
  expect(judged(withGap)).toMatchObject({ valid: 'unknown', anomalies: [] });
  expect(judged(withGap).summary).toContain('n1 waited 750 ms');
  expect(judged([]).valid).toBe('unknown');
});

test('it is unknown where a sync lasted from one look to the next', () => {
  const syncing = (until: number) =>
    even.map((look) => ({
      ...look,
      metrics: { disk_syncs_begun_total: Number(look.at >= 1e9), disk_syncs_done_total: Number(look.at >= until) },
    }));
  expect(judged(syncing(1.9e9)).valid).toBe('unknown');
  expect(judged(syncing(1.1e9)).valid).toBe('invalid');
});

test('neither a killed node nor the simulator is a busy machine', () => {
  expect(judged(withGap, { faults: [fault('kill', ['n1'], 2900, 3600)] }).valid).toBe('invalid');
  expect(judged(withGap, { world: 'sim' }).valid).toBe('invalid');
});

test('who keeps the promise on a busy machine is acquitted', () => {
  expect(judged(withGap, { tookMs: 50 }).valid).toBe('valid');
});

import { expect, test } from 'vitest';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import { planResolution, resolvedBy } from '../../catalogue/pairs/resolutions.ts';
import { testOf } from '../../catalogue/tests.ts';
import { nemeses, workloads } from '../../catalogue.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { mappings } from './claims.ts';
import { partitioning } from './patterns.ts';
import { ownersOf } from './ring.ts';

provePatterns(partitioning, [2]);

test('on a ring, only the slots of a joining shard move', () => {
  const ring = { slots: 4096, virtualNodes: 512, mapping: 'ring' } as const;
  const shards = ['s1', 's2', 's3', 's4', 's5'];
  const [before, after] = [ownersOf(shards.slice(0, -1), ring), ownersOf(shards, ring)];
  const moved = after.filter((owner, slot) => owner !== before[slot]);
  expect(new Set(moved)).toEqual(new Set(['s5']));
  expect(moved.length / ring.slots).toBeCloseTo(1 / 5, 1);
  const modulo = { ...ring, mapping: 'modulo' } as const;
  const [moduloBefore, moduloAfter] = [ownersOf(shards.slice(0, -1), modulo), ownersOf(shards, modulo)];
  expect(moduloAfter.filter((owner, slot) => owner !== moduloBefore[slot]).length / ring.slots).toBeGreaterThan(0.7);
});

test('with ranges, a joining shard takes the upper half of the widest range', () => {
  const ranges = (...shards: string[]) => ownersOf(shards, { slots: 9, virtualNodes: 1, mapping: 'range' }).join('');
  expect(ranges('a')).toBe('aaaaaaaaa');
  expect(ranges('a', 'b')).toBe('aaaaabbbb');
  expect(ranges('a', 'b', 'c')).toBe('aaaccbbbb');
  expect(ranges('a', 'b', 'c', 'd')).toBe('aaaccbbdd');
});

test('the ring claims of the specification hold, and its ShardMapper claim does not', () => {
  expect(mappings.map(({ id, measure }) => [id, measure({})?.holds])).toEqual([
    ['partitioning/ringpop-replica-points', true],
    ['partitioning/pinterest-virtual-nodes', true],
    ['partitioning/pinterest-mapper-code', false],
  ]);
});

test('isolating the hot slot speeds up the other keys, which stay slow without it', async () => {
  const pattern = partitioning.patterns[1];
  const found = { target: partitioning, pattern, test: testOf(pattern.flaws?.[0], 'buggy') };
  const config = { ...runConfigOf(found, 'sim'), seed: 1, registries: { workloads, nemeses } };
  const flawed = await runOnce(config);
  const resolved = await runOnce({ ...config, schedule: planResolution(pattern, flawed)?.schedule ?? [] });
  const { took, without } = resolvedBy(pattern, flawed, resolved) ?? {};
  expect(took).toBeLessThan(1.5e9);
  expect(without).toBeUndefined();
});

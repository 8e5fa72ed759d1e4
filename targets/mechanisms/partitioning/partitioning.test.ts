import { expect, test } from 'vitest';
import { provePatterns } from '../testing/prove-patterns.ts';
import { mappings } from './document.ts';
import { partitioning } from './patterns.ts';
import { ownersOf } from './ring.ts';

provePatterns(partitioning, [2]);

test('a shard that joins takes its share from the others, and nothing else moves', () => {
  const ring = { slots: 4096, virtualNodes: 512, mapping: 'ring' } as const;
  const shards = ['s1', 's2', 's3', 's4', 's5'];
  const [before, after] = [ownersOf(shards.slice(0, -1), ring), ownersOf(shards, ring)];
  const moved = after.filter((owner, slot) => owner !== before[slot]);
  expect(new Set(moved)).toEqual(new Set(['s5']));
  expect(moved.length / ring.slots).toBeCloseTo(1 / 5, 1);
  const remainders = { ...ring, mapping: 'modulo' } as const;
  const [first, then] = [ownersOf(shards.slice(0, -1), remainders), ownersOf(shards, remainders)];
  expect(then.filter((owner, slot) => owner !== first[slot]).length / ring.slots).toBeGreaterThan(0.7);
});

test('a shard that joins takes the upper half of the widest range, and nothing else moves', () => {
  const ranges = (...shards: string[]) => ownersOf(shards, { slots: 9, virtualNodes: 1, mapping: 'range' }).join('');
  expect(ranges('a')).toBe('aaaaaaaaa');
  expect(ranges('a', 'b')).toBe('aaaaabbbb');
  expect(ranges('a', 'b', 'c')).toBe('aaaccbbbb');
  expect(ranges('a', 'b', 'c', 'd')).toBe('aaaccbbdd');
});

test('of the mappings that the document describes the rings hold, and the printed class does not', () => {
  expect(mappings.map(({ id, measure }) => [id, measure({})?.holds])).toEqual([
    ['partitioning/ringpop-replica-points', true],
    ['partitioning/pinterest-virtual-nodes', true],
    ['partitioning/pinterest-mapper-code', false],
  ]);
});

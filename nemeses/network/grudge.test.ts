import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Grudge } from '../../harness/core/faults/cluster.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { drops, nodesOf } from '../inject.fixture.ts';
import { apart, bridge, deaf, halves, majoritiesRing, mute } from './grudge.ts';

const clusters = fc.tuple(fc.integer({ min: 1, max: 12 }).map(nodesOf), fc.integer().map(createRandom));
const hears = (grudge: Grudge, nodes: readonly NodeId[], node: NodeId): NodeId[] =>
  nodes.filter((other) => !drops(grudge, node, other));

describe('shapes', () => {
  test('halves: everybody is on one side, the larger side is a majority, and no packet crosses', () => {
    fc.assert(
      fc.property(clusters, ([nodes, random]) => {
        const [larger, smaller] = halves(nodes, random);
        expect([...larger, ...smaller].toSorted()).toEqual(nodes.toSorted());
        // Two nodes have no majority but both, and are parted all the same.
        if (nodes.length === 2) expect(smaller.length).toBe(1);
        else expect(larger.length).toBeGreaterThan(nodes.length / 2);
        const grudge = apart([larger, smaller]);
        for (const a of larger) for (const b of smaller) expect(drops(grudge, a, b) && drops(grudge, b, a)).toBe(true);
        for (const a of larger) for (const b of larger) expect(drops(grudge, a, b)).toBe(false);
      }),
    );
  });

  test('majorities ring: each node hears and is heard by a majority, and no two hear the same one', () => {
    fc.assert(
      fc.property(clusters, ([nodes, random]) => {
        const grudge = majoritiesRing(nodes, random);
        expect(grudge === undefined).toBe(nodes.length < 4);
        if (grudge === undefined) return;
        const seen = nodes.map((node) => hears(grudge, nodes, node));
        for (const [index, node] of nodes.entries()) {
          expect(seen[index]).toContain(node);
          expect(seen[index]?.length).toBeGreaterThan(nodes.length / 2);
          for (const other of nodes) expect(drops(grudge, node, other)).toBe(drops(grudge, other, node));
        }
        expect(new Set(seen.map(String)).size).toBe(nodes.length);
      }),
    );
  });

  test('five nodes have a ring, and each hears just its two neighbours', () => {
    const nodes = nodesOf(5);
    const grudge = majoritiesRing(nodes, createRandom(1)) as Grudge;
    expect(nodes.map((node) => hears(grudge, nodes, node).length)).toEqual([3, 3, 3, 3, 3]);
  });

  test('bridge: the middle hears all, the sides hear each other only through it', () => {
    fc.assert(
      fc.property(clusters, ([nodes, random]) => {
        const drawn = bridge(nodes, random);
        expect(drawn === undefined).toBe(nodes.length < 3);
        if (drawn === undefined) return;
        const { grudge, middle, groups } = drawn;
        expect(hears(grudge, nodes, middle)).toEqual(nodes);
        for (const a of groups[0])
          for (const b of groups[1]) expect(drops(grudge, a, b) && drops(grudge, b, a)).toBe(true);
        expect(nodes.every((node) => !drops(grudge, node, middle))).toBe(true);
      }),
    );
  });

  test('one way: the deaf hears nobody and is heard, the mute is the other way round', () => {
    const nodes = nodesOf(3);
    expect(hears(deaf('n1', nodes), nodes, 'n1')).toEqual(['n1']);
    expect(hears(deaf('n1', nodes), nodes, 'n2')).toEqual(nodes);
    expect(hears(mute('n1', nodes), nodes, 'n1')).toEqual(nodes);
    expect(hears(mute('n1', nodes), nodes, 'n2')).toEqual(['n2', 'n3']);
  });
});

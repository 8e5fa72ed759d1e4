import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Grudge } from '../../harness/core/faults/cluster.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { drops, nodesOf } from '../inject.fixture.ts';
import { bridge, deaf, halves, majoritiesRing, mute, separate } from './grudge.ts';

const clusters = fc.tuple(fc.integer({ min: 1, max: 12 }).map(nodesOf), fc.integer().map(createRandom));
const sees = (grudge: Grudge, nodes: readonly NodeId[], node: NodeId): NodeId[] =>
  nodes.filter((other) => !drops(grudge, node, other));

describe('shapes', () => {
  test('halves: every node is on one side, the larger side is a majority, and no packet crosses', async () => {
    await fc.assert(
      fc.property(clusters, ([nodes, random]) => {
        const [larger, smaller] = halves(nodes, random);
        expect([...larger, ...smaller].toSorted()).toEqual(nodes.toSorted());
        // Two nodes are split although neither is a majority.
        if (nodes.length === 2) expect(smaller.length).toBe(1);
        else expect(larger.length).toBeGreaterThan(nodes.length / 2);
        const grudge = separate([larger, smaller]);
        for (const a of larger) for (const b of smaller) expect(drops(grudge, a, b) && drops(grudge, b, a)).toBe(true);
        for (const a of larger) for (const b of larger) expect(drops(grudge, a, b)).toBe(false);
      }),
    );
  });

  test('majorities ring: links are symmetric, and each node sees a different majority', async () => {
    await fc.assert(
      fc.property(clusters, ([nodes, random]) => {
        const grudge = majoritiesRing(nodes, random);
        expect(grudge === undefined).toBe(nodes.length < 4);
        if (grudge === undefined) return;
        const seen = nodes.map((node) => sees(grudge, nodes, node));
        for (const [index, node] of nodes.entries()) {
          expect(seen[index]).toContain(node);
          expect(seen[index]?.length).toBeGreaterThan(nodes.length / 2);
          for (const other of nodes) expect(drops(grudge, node, other)).toBe(drops(grudge, other, node));
        }
        expect(new Set(seen.map(String)).size).toBe(nodes.length);
      }),
    );
  });

  test('in a ring of five, each node sees only its two neighbors', () => {
    const nodes = nodesOf(5);
    const grudge = majoritiesRing(nodes, createRandom(1)) as Grudge;
    expect(nodes.map((node) => sees(grudge, nodes, node).length)).toEqual([3, 3, 3, 3, 3]);
  });

  test('bridge: the middle node sees all nodes, and the two sides do not see each other', async () => {
    await fc.assert(
      fc.property(clusters, ([nodes, random]) => {
        const drawn = bridge(nodes, random);
        expect(drawn === undefined).toBe(nodes.length < 3);
        if (drawn === undefined) return;
        const { grudge, middle, groups } = drawn;
        expect(sees(grudge, nodes, middle)).toEqual(nodes);
        for (const a of groups[0])
          for (const b of groups[1]) expect(drops(grudge, a, b) && drops(grudge, b, a)).toBe(true);
        expect(nodes.every((node) => !drops(grudge, node, middle))).toBe(true);
      }),
    );
  });

  test('one-way: a deaf node only sends, and a mute node only receives', () => {
    const nodes = nodesOf(3);
    expect(sees(deaf('n1', nodes), nodes, 'n1')).toEqual(['n1']);
    expect(sees(deaf('n1', nodes), nodes, 'n2')).toEqual(nodes);
    expect(sees(mute('n1', nodes), nodes, 'n1')).toEqual(nodes);
    expect(sees(mute('n1', nodes), nodes, 'n2')).toEqual(['n2', 'n3']);
  });
});

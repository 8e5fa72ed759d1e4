import { expect, test } from 'vitest';
import { topologies } from './topologies.ts';

const nodes = (count: number): string[] => Array.from({ length: count }, (_, index) => `n${index}`);

test.each([
  ['grid', 5, { n0: 'n1 n3', n1: 'n0 n2 n4', n2: 'n1', n3: 'n0 n4', n4: 'n1 n3' }],
  ['line', 3, { n0: 'n1', n1: 'n0 n2', n2: 'n1' }],
  ['total', 3, { n0: 'n1 n2', n1: 'n0 n2', n2: 'n0 n1' }],
  ['tree2', 6, { n0: 'n1 n2', n1: 'n0 n3 n4', n2: 'n0 n5', n3: 'n1', n4: 'n1', n5: 'n2' }],
  ['tree3', 6, { n0: 'n1 n2 n3', n1: 'n0 n4 n5', n2: 'n0', n3: 'n0', n4: 'n1', n5: 'n1' }],
  ['tree4', 6, { n0: 'n1 n2 n3 n4', n1: 'n0 n5', n2: 'n0', n3: 'n0', n4: 'n0', n5: 'n1' }],
  ['grid', 1, { n0: '' }],
] as const)("the %s topology of %d nodes matches Maelstrom's", (name, count, expected) => {
  const topology = Object.entries(topologies[name](nodes(count))).map(([node, others]) => [node, others.join(' ')]);
  expect(Object.fromEntries(topology)).toEqual(expected);
});

test('25 nodes: a grid has 40 links, a tree 24', () => {
  const links = (name: keyof typeof topologies): number =>
    Object.values(topologies[name](nodes(25))).reduce((sum, others) => sum + others.length, 0) / 2;
  expect([links('grid'), links('tree4'), links('line')]).toEqual([40, 24, 24]);
});

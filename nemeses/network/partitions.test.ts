import { expect, test } from 'vitest';
import { injectWith, nodesOf } from '../inject.fixture.ts';
import { deaf, mute, separate } from './grudge.ts';
import { partition } from './partition.ts';
import { partitions } from './partitions.ts';

const nodes = nodesOf(3);

/** The duration of each cut, in ms. */
const durations = (log: readonly string[]): number[] =>
  [...log.join('\n').matchAll(/^cut$(.*?)^heal cut$/gms)].map(([, during = '']) =>
    [...during.matchAll(/sleep (\S+)/g)].reduce((sum, [, ms]) => sum + Number(ms), 0),
  );

test('first loses the replies of the leader, then isolates it until clients have timed out', async () => {
  const setup = { nodes: 3, leads: { n1: 1 }, durationMs: 20_000 };
  const { grudges, log } = await injectWith(partitions, { clientTimeoutMs: 8000 }, setup);
  const replyLoss = mute('n1', nodes);
  expect(grudges[0]).toEqual(replyLoss);
  expect(grudges[1]?.get('n1')?.toSorted()).toEqual(separate([['n1'], ['n2', 'n3']]).get('n1'));
  expect(grudges[2]).toEqual(replyLoss);
  const [short, long] = durations(log);
  expect(short).toBeLessThanOrEqual(500);
  expect(long).toBeGreaterThan(8000);
});

test.each([
  [4, 2],
  [5, 2],
  [7, 3],
])('of %i nodes, cuts the leader off both alone and in a group of %i', async (count, size) => {
  const { grudges } = await injectWith(partitions, {}, { nodes: count, leads: { n1: 1 }, durationMs: 30_000 });
  const sides = grudges.map((grudge) => count - (grudge.get('n1')?.length ?? 0));
  expect(sides).toEqual(expect.arrayContaining([1, size]));
});

test('mixes in shapes that leave the leader with a majority', async () => {
  const { grudges } = await injectWith(partitions, {}, { nodes: 5, leads: { n1: 1 }, durationMs: 300_000 });
  expect(grudges.map((grudge) => grudge.get('n1')?.length)).toContain(2);
});

test('cuts only the nodes with the given role', async () => {
  const roles = { n1: 'replica', n2: 'replica', n3: 'replica', db: 'store' };
  const { grudges } = await injectWith(partitions, { role: 'replica' }, { roles, durationMs: 60_000 });
  expect(new Set(grudges.flatMap((grudge) => [...grudge].flat(2)))).toEqual(new Set(nodes));
});

test('without a leader, cuts each direction of one node, and still makes a long partition within 10 s', async () => {
  const { grudges, log } = await injectWith(partitions, {}, { nodes: 3, durationMs: 10_000 });
  expect(nodes.map((node) => [mute(node, nodes), deaf(node, nodes)])).toContainEqual(grudges.slice(0, 2));
  expect(durations(log)[3]).toBeGreaterThan(2000);
});

test('a neutral node keeps its links to both sides', async () => {
  const { grudges } = await injectWith(partition, { side: ['n1'], neutral: ['n3'] }, { nodes: 3 });
  expect(grudges).toEqual([separate([['n1'], ['n2']])]);
});

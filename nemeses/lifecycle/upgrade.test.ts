import { expect, test } from 'vitest';
import type { Cluster, FaultContext } from '../../harness/core/faults/cluster.ts';
import type { Evidence, JsonObject, NodeId } from '../../harness/core/model/types.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { upgrade } from './upgrade.ts';

const shop = { 'api-1': 'shop:1', 'api-2': 'shop:1', worker: 'shop:1', db: 'postgres:16', redis: 'redis:7' };
const stores = Object.fromEntries(['n1', 'n2', 'n3', 'n4', 'n5'].map((node) => [node, 'store:1']));

/** Each node takes 11 s to restart, like a process that ignores SIGTERM. The fault lasts 10 s. */
async function roll(images: Record<NodeId, string>, options: JsonObject, { loadSeconds = 100, responds = true } = {}) {
  let now = 0;
  const moved: Record<NodeId, string> = {};
  const evidence: Evidence[] = [];
  const cluster: Partial<Cluster> = {
    nodes: Object.keys(images),
    roles: {},
    images,
    now: () => now,
    sleep: async (duration) => {
      now += duration;
    },
    inspect: async () => (responds ? { state: null, metrics: {} } : undefined),
    async inject(fault) {
      now += 11e9;
      if (fault.kind === 'upgrade') for (const node of fault.nodes) moved[node] = fault.image;
      return { evidence: { took: true, how: '' }, heal: async () => ({ took: true, how: '' }) };
    },
  };
  const context: Partial<FaultContext> = {
    cluster: cluster as Cluster,
    random: createRandom(1),
    record() {},
    async inflict(pending) {
      evidence.push((await pending).evidence);
      return pending;
    },
    over: () => now >= 10e9,
    isLoadOver: () => now >= loadSeconds * 1e9,
  };
  await (await upgrade.inject(context as FaultContext, options))?.();
  return { moved, problems: evidence.filter(({ took }) => !took).map(({ how }) => how) };
}

test('an upgrade that outlasts its fault finishes under the load', async () => {
  const { moved, problems } = await roll(stores, { image: 'store:2' });
  expect([Object.keys(moved).length, problems]).toEqual([5, []]);
});

test('an upgrade of one node in five has not taken effect, which makes the run inconclusive', async () => {
  const { problems } = await roll(stores, { image: 'store:2' }, { loadSeconds: 11.5 });
  expect(problems).toEqual([
    expect.stringMatching(/^only 1 of 5 nodes were upgraded before the load ended.*--duration/),
  ]);
});

test('a node that came up only after the load does not count', async () => {
  const { problems } = await roll({ n1: 'store:1' }, { image: 'store:2' }, { loadSeconds: 10 });
  expect(problems).toEqual([expect.stringMatching(/^only 0 of 1 /)]);
});

test('the rollout stops at a node that does not respond', async () => {
  const { moved, problems } = await roll(stores, { image: 'store:2' }, { responds: false });
  expect([Object.keys(moved).length, problems]).toEqual([1, [expect.stringContaining('did not respond')]]);
});

test.each([
  ['shop:2', { 'api-1': 'shop:2', 'api-2': 'shop:2', worker: 'shop:2' }],
  ['api=other:2', { 'api-1': 'other:2', 'api-2': 'other:2' }],
  [
    { worker: 'shop:2', db: 'postgres:17' },
    { worker: 'shop:2', db: 'postgres:17' },
  ],
])('the image %j moves only its services', async (image, moved) => {
  expect(await roll(shop, { image })).toEqual({ moved, problems: [] });
});

test.each([
  ['other:2', 'It is unclear which services `other:2` is for'],
  [{ apj: 'shop:2' }, '`upgrade` names `apj`, which is not a node'],
  [7, 'The nemesis option `image` is 7'],
])('the image %j is refused', async (image, message) => {
  await expect(roll(shop, { image })).rejects.toThrow(message);
});

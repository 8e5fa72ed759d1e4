import { expect, test } from 'vitest';
import type { ContainerNode } from '../nodes/container-node.ts';
import type { Injector } from './injector.ts';
import { createLimits } from './limit-faults.ts';

/** A fake container that records its limits. */
function container() {
  let HostConfig = { NanoCpus: 1e9, Memory: 512 };
  let isRemoved = false;
  /** The errors for the next updates. */
  const refusals: Error[] = [];
  return {
    refusals,
    share: () => HostConfig.NanoCpus / 1e9,
    remove() {
      isRemoved = true;
    },
    async update(settings: typeof HostConfig) {
      if (isRemoved) throw new Error('No such container: 1');
      if (refusals.length > 0) throw refusals.shift();
      HostConfig = settings;
    },
    stats: async () => ({ memory_stats: { usage: 400, stats: { active_file: 70, inactive_file: 200 } } }),
    inspect: async () => ({ HostConfig }),
  };
}

function setUp(hasCgroupV2 = false) {
  const node = { container: container(), limits: { Memory: 512, NanoCpus: 1e9 } };
  const activeFault: Injector['activeFault'] = (evidence, heal) => ({ evidence, heal });
  return {
    node,
    ...createLimits({ nodeOf: () => node as unknown as ContainerNode, activeFault }, { hasCgroupV2 }, (work) => work),
  };
}

const engineError = (statusCode: number, message: string) => Object.assign(new Error(message), { statusCode });

test.each([
  'cannot update a stopped container',
  'Cannot update container f3e5853b: ttrpc: closed: unknown',
  'Cannot update container 8ed52e87: container not created: not found',
])('a limit is healed although the container is exiting and the engine says `%s`', async (message) => {
  const { node, faults } = setUp();
  const active = await faults.cpu({ kind: 'cpu', nodes: ['n1'], share: 0.5 });
  node.container.refusals.push(engineError(500, message), engineError(500, message));
  expect(await active.heal()).toMatchObject({ took: true });
  expect(node.container.share()).toBe(1);
});

test('a limit that the engine finds invalid is not retried, and the evidence gives the reason', async () => {
  const { node, faults } = setUp();
  node.container.refusals.push(engineError(400, 'Minimum memory limit allowed is 6MB'));
  const { evidence } = await faults.memory({ kind: 'memory', nodes: ['n1'], bytes: 1 });
  expect(evidence).toEqual({ took: false, how: expect.stringContaining('Minimum memory limit') });
});

test.each([
  [100, 144],
  [200, 200],
])('on cgroup v2, a memory limit of %i becomes %i if 130 cannot be reclaimed', async (bytes, limit) => {
  const { node, faults } = setUp(true);
  const { evidence } = await faults.memory({ kind: 'memory', nodes: ['n1'], bytes });
  expect([evidence.took, (await node.container.inspect()).HostConfig.Memory]).toEqual([true, limit]);
});

test('an engine that reports a CPU period, as Podman does, is given a quota', async () => {
  const { node, faults } = setUp();
  Object.assign((await node.container.inspect()).HostConfig, { CpuPeriod: 100_000 });
  await faults.cpu({ kind: 'cpu', nodes: ['n1'], share: 0.25 });
  expect((await node.container.inspect()).HostConfig).toMatchObject({ CpuPeriod: 100_000, CpuQuota: 25_000 });
});

test('a container that an upgrade recreates keeps the active limits', async () => {
  const { node, faults, reapply } = setUp();
  const old = node.container;
  expect(await reapply('n1')).toEqual([]);
  const first = await faults.cpu({ kind: 'cpu', nodes: ['n1'], share: 0.5 });
  expect(old.share()).toBe(0.5);

  old.remove();
  const second = await faults.cpu({ kind: 'cpu', nodes: ['n1'], share: 0.25 });
  expect(second.evidence.took).toBe(true);
  node.container = container();
  expect(await reapply('n1')).toMatchObject([{ took: true }]);
  expect(node.container.share()).toBe(0.25);
  await second.heal();
  expect(node.container.share()).toBe(0.5);
  await first.heal();
  expect(node.container.share()).toBe(1);
});

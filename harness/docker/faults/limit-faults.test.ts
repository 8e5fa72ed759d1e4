import { expect, test } from 'vitest';
import type { ContainerNode } from '../nodes/container-node.ts';
import type { Injector } from './injector.ts';
import { createLimits } from './limit-faults.ts';

/** A fake container that records its limits. */
function container() {
  let HostConfig = { NanoCpus: 1e9, Memory: 512 };
  let isRemoved = false;
  return {
    share: () => HostConfig.NanoCpus / 1e9,
    remove() {
      isRemoved = true;
    },
    async update(settings: typeof HostConfig) {
      if (isRemoved) throw new Error('No such container: 1');
      HostConfig = settings;
    },
    inspect: async () => ({ HostConfig }),
  };
}

test('a container that an upgrade recreates keeps the active limits', async () => {
  const old = container();
  const node = { container: old, limits: { Memory: 512, NanoCpus: 1e9 } };
  const activeFault: Injector['activeFault'] = (evidence, heal) => ({ evidence, heal });
  const { faults, reapply } = createLimits({ nodeOf: () => node as unknown as ContainerNode, activeFault });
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

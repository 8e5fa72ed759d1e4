import { expect, test } from 'vitest';
import type { Target } from '../../core/model/target.ts';
import { untilAssembled } from './assembly.ts';
import type { ContainerNode } from './container-node.ts';

const targetWith = (assemble: NonNullable<NonNullable<Target['system']>['assemble']>): Target => ({
  ...{ name: 'store', kind: 'system', worlds: ['docker'], defaultNodes: 1, reference: {}, clients: {}, patterns: [] },
  roles: () => ({ n1: 'server' }),
  system: { container: () => ({ image: 'store', ports: [80] }), assemble },
});
const node = (runs: boolean) =>
  ({ id: 'n1', alive: () => runs, port: () => 4000, lastOutput: () => 'no quorum' }) as unknown as ContainerNode;

test('nodes are asked until they say by what it is proven that they work together', async () => {
  let asked = 0;
  const target = targetWith(async ({ n1 }) => {
    if (++asked === 1) throw new Error('not yet');
    return asked === 2 ? undefined : `seen at ${n1}`;
  });
  const proof = await untilAssembled({ target, variant: {}, nodes: [node(true)], mainPort: () => 80 });
  expect({ proof, asked }).toEqual({ proof: 'seen at 127.0.0.1:4000', asked: 3 });
});

test('they are given up when one of them ends, with its last output', async () => {
  const target = targetWith(async () => undefined);
  const waiting = untilAssembled({ target, variant: {}, nodes: [node(false)], mainPort: () => 80 });
  await expect(waiting).rejects.toThrow('do not work together (n1 ended: no quorum)');
});

/**
 * A quorum store (M6, P6): every node coordinates, R nodes are asked and W have to store. After Amazon's Dynamo (DeCandia et al., 2007):
 * version vectors, read repair, hinted handoff, and anti-entropy over hash trees.
 */
import type { NodeFactory } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { adjustable } from '../parts/adjustable.ts';
import { compareNow, onCompare, onLeaf, onRecover, onRecovery, type Parts, recover } from './anti-entropy.ts';
import { createCoordinator } from './coordinator.ts';
import { changeOf, createTree, root } from './merkle.ts';
import type { Message, Request } from './messages.ts';
import { createRing } from './ring.ts';
import { settingsOf } from './settings.ts';
import { openStore } from './store.ts';
import { type Cell, nothing } from './versions.ts';

export const quorumNode: NodeFactory = (environment, variant) => {
  const { self, nodes, disk, random } = environment;
  const { settings, control } = adjustable(settingsOf, variant);
  const ring = createRing(self, nodes, settings.copies);
  const trees = new Map(nodes.filter((node) => node !== self).map((node) => [node, createTree()] as const));
  const changed = (key: string, before: Cell, after: Cell): void => {
    const change = changeOf(key, before, after);
    for (const node of ring.homes(key)) trees.get(node)?.change(change);
  };
  let parts: Parts | undefined;

  return {
    start() {
      const store = openStore(disk, settings, changed, () => {
        const coordinator = createCoordinator(environment, settings, ring);
        const life = String(random.int(0, 2 ** 40));
        const said = { empty: new Set<NodeId>(), givers: new Set<NodeId>(), heard: new Set<NodeId>() };
        parts = { environment, settings, ring, store, coordinator, trees, life, ...said };
        recover(parts);
        compareNow(parts);
      });
    },
    onMessage(from, body) {
      if (parts !== undefined) receive(parts, from, body as Message);
    },
    onRequest(body, reply) {
      if (parts === undefined) reply({ outcome: 'not-done' });
      else parts.coordinator.handle(body as Request, reply);
    },
    inspect: () => ({
      role: parts === undefined ? 'starting' : parts.store.isRecovered ? 'replica' : 'recovering',
      keys: [...(parts?.store.keys() ?? [])].length,
      hints: [...(parts?.store.hints() ?? [])].length,
      open: parts?.coordinator.open() ?? 0,
      sums: Object.fromEntries([...trees].map(([node, tree]) => [node, tree.at(root)])),
    }),
    control,
  };
};

function receive(parts: Parts, from: NodeId, message: Message): void {
  const { store, coordinator, environment, life } = parts;
  const answer = (id: number, cell: Cell): void => environment.network.send(from, { type: 'answer', id, cell });
  if (message.type === 'get') {
    if (store.isRecovered) answer(message.id, store.held(message.key));
  } else if (message.type === 'put') store.put(message.key, message.cell, () => answer(message.id, nothing));
  else if (message.type === 'keep') store.keep(message, () => answer(message.id, nothing));
  else if (message.type === 'answer') coordinator.hear(from, message.id, message.cell);
  else if (message.type === 'compare') onCompare(parts, from, message.place, message.sum);
  else if (message.type === 'leaf') onLeaf(parts, from, message.place, message.back, message.cells);
  else if (message.type === 'recover') onRecover(parts, from, message.life);
  else if (message.life === life) onRecovery(parts, from, message.isRecovered, message.cells);
}

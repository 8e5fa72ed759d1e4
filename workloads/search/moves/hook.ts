/** Calls a hook at a node, without waiting for its answer. */

import type { Role } from '#harness/core/search/round';
import type { Swarm } from '../draw/swarm.ts';
import { pickOrLeastTried } from '../draws.ts';
import { type MoveContext, replicaNodes, without } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import { type FieldsOf, type MoveDefinition, nameField, unlessAmong } from './definition.ts';
import { ofReplicas } from './needs.ts';

const fields = { name: nameField };
type Move = FieldsOf<typeof fields>;

export const hook: MoveDefinition<'hook', typeof fields> = {
  name: 'hook',
  about: 'a hook is called',
  fields,
  needs: [ofReplicas('replicas, and a hook that a step may call at one of them', ({ hooks }) => hooks.length > 0)],
  whyNot: ({ name }, { hooks }) => unlessAmong(name, hooks, 'let a step call the hook'),
  withoutReplicas: (_, { moves }) =>
    moves.includes('call-each') ? 'Use `move: call-each`, which calls each hook in turn.' : undefined,
  inMixedFaults: {
    weight: 2,
    draw: (swarm, role) => ({ role: swarm.random.pick<Role>(['leader', role]), fields: { name: drawHook(swarm) } }),
  },
  reaches: 'first group',
  play,
};

export const drawHook = ({ abilities: { hooks, earlierCalls }, random }: Swarm): string =>
  pickOrLeastTried(random, hooks, (name) => earlierCalls[name] ?? 0);

function play({ round, search, nodes: [node], random, tell }: MoveContext, { name }: Move): void {
  const call = `${name} at ${node}`;
  if (node === undefined || !search.generation.replicas?.hooks?.includes(name) || round.openHooks.has(call)) return;
  const input = name === 'transfer' ? random.pick(without(replicaNodes(search), [node])) : null;
  const who = nameOf(search, [node]);
  tell(input === null ? `\`${name}\` is called at ${who}` : `${who} is asked to hand over to ${input}`, { hook: name });
  round.openHooks.add(call);
  round.load.track(search.hook({ action: name, node, input }).finally(() => round.openHooks.delete(call)));
}

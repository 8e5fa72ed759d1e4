/** Drops some of the messages of a node. */

import { z } from 'zod';
import { searchedNodes } from '../generation.ts';
import { type MoveContext, presentNodes, without } from '../play/state.ts';
import type { FieldsOf, MoveDefinition } from './definition.ts';
import { ledReplicas } from './needs.ts';
import { mayLoseLinks, undisturbedNode } from './parts/outages.ts';

const fields = {
  /** `deaf` drops what the node receives, `mute` what it sends, and `link` what it exchanges with one other node. */
  what: z.enum(['deaf', 'mute', 'link']),
};
type Move = FieldsOf<typeof fields>;

export const cut: MoveDefinition<'cut', typeof fields> = {
  name: 'cut',
  about: 'one link or direction is cut',
  fields,
  needs: [ledReplicas],
  nemeses: ['partition'],
  inMixedFaults: {
    weight: 1,
    draw: ({ random }, role) => ({ role, fields: { what: random.pick(fields.what.options) } }),
  },
  reaches: 'any group',
  play,
};

async function play(context: MoveContext, { what }: Move): Promise<void> {
  const { round, search, random, tell } = context;
  const node = undisturbedNode(context);
  const peers = presentNodes(round, search.generation.replicas && searchedNodes(search.generation.replicas));
  const [other] = random.shuffle(without(peers, [node]).filter((peer) => mayLoseLinks(search, peer)));
  if (node === undefined || other === undefined) return;
  const isLink = what === 'link';
  const fault = await search.tryInject(
    'partition',
    isLink ? { between: [node, other] } : { shape: 'one-way', node, direction: what },
  );
  if (fault === undefined) return;
  const messages = { deaf: `to ${node}`, mute: `from ${node}`, link: `between ${node} and ${other}` }[what];
  tell(`all messages ${messages} are dropped`);
  const end = `messages ${messages} arrive again`;
  round.disruptions.add({ kind: 'links', nemesis: 'partition', nodes: [node], end, heal: fault.heal });
}

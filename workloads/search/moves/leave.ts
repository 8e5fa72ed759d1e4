/** Takes nodes away with a nemesis. */

import { z } from 'zod';
import type { NodeId } from '#harness/core/model/types';
import type { Disruption } from '../play/disruptions.ts';
import { groupWith, type MoveContext, presentNodes, surplusOf, without } from '../play/state.ts';
import { describeEnds, describeLeaving } from '../play/words.ts';
import { crashField, type FieldsOf, type MoveDefinition, unlessAmong } from './definition.ts';
import { replicas } from './needs.ts';
import { allowedNemesis, canLeave, cutOff, leavingTogether, takeAway } from './parts/outages.ts';

const fields = {
  by: z.enum(['partition', 'pause', 'stop', ...crashField.options]),
  /** Link faults end, and the nodes away longest return if their group would lack its quorum. */
  othersReturn: z.boolean().default(false),
};
type Move = FieldsOf<typeof fields>;

export const leave: MoveDefinition<'leave', typeof fields> = {
  name: 'leave',
  about: 'a node is cut off, paused, stopped or crashed',
  fields,
  needs: [replicas],
  nemeses: ['partition', 'pause'],
  takesBackend: true,
  whyNot({ by }, { crashes }) {
    const stops = crashes.includes('kill') ? ['stop'] : [];
    return unlessAmong(by, ['partition', 'pause', ...stops, ...crashes], 'promise to survive');
  },
  goal: { rounds: 'overlapping outages', capability: 'cut' },
  plainer: (move) => (move.othersReturn ? { ...move, do: 'leave', othersReturn: false } : undefined),
  reaches: 'any group',
  play,
};

/** The share of partitions that cut a node off together with others, if they can still be a minority. */
const withCompanionsShare = 0.4;

async function play(context: MoveContext, move: Move): Promise<void> {
  const { round, search, tell } = context;
  const { disruptions } = round;
  const by = allowedNemesis(context, move.by);
  const chosen = leavingTogether(round, context.nodes, by);
  if (chosen.length === 0) return;
  const companions = by === 'partition' && chosen.length === 1 ? companionsOf(context) : [];
  const nodes = [...chosen, ...companions];
  const returning = without(surplusOf(search, [...without(disruptions.away, nodes), ...nodes]), nodes);
  const isOver = (one: Disruption): boolean =>
    one.kind === 'links' || one.nodes.some((node) => returning.includes(node));
  const ending = move.othersReturn ? disruptions.active.filter(isOver) : [];
  const leaving = `${describeLeaving(search, nodes, by)}${companions.length > 0 ? ' together' : ''}`;
  tell(ending.length === 0 ? leaving : `${leaving}, and ${describeEnds(ending)}`);
  await (companions.length > 0 ? cutOff(round, nodes) : takeAway(round, nodes, by));
  // Not awaited: the next step may have to reach the isolated node before that node notices its isolation.
  round.load.track(disruptions.end(ending));
}

function companionsOf({ round, search, nodes, random }: MoveContext): NodeId[] {
  if (!random.chance(withCompanionsShare)) return [];
  const group = groupWith(search, nodes[0]);
  const others = without(presentNodes(round, group.nodes), nodes).filter((node) => canLeave(round, node, 'partition'));
  return random.shuffle(others).slice(0, Math.max(0, group.nodes.length - group.quorum - 1));
}

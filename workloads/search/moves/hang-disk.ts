/** A node's syncs do not end until it returns. */

import { sumBy } from 'es-toolkit';
import type { Fault } from '#harness/core/model/types';
import type { MoveContext } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import type { MoveDefinition } from './definition.ts';
import { ledReplicas, worldWith } from './needs.ts';
import { canLeave } from './parts/outages.ts';

export const hangDisk: MoveDefinition<'hang-disk'> = {
  name: 'hang-disk',
  fields: {},
  needs: [ledReplicas, worldWith('disk-slow', 'a `dataFolder`')],
  nemeses: ['disk-slow'],
  inMixedFaults: { weight: 1, draw: (_, role) => ({ role, fields: {} }) },
  goal: { rounds: 'hanging disks' },
  effect: {
    name: 'held syncs',
    countIn: countHeldSyncs,
    lackAt: (place) => `the hanging disk on ${place} held no sync: give its round a \`rate\``,
  },
  reaches: 'any group',
  play,
};

async function play({ round, search, nodes, tell }: MoveContext): Promise<void> {
  const target = nodes.find((node) => round.disruptions.at(node).length === 0 && canLeave(round, node, 'pause'));
  if (target === undefined) return;
  const fault = await search.tryInject('disk-slow', { target, hangs: 'yes', byMs: 1 });
  if (fault === undefined) return;
  tell(`the disk of ${nameOf(search, [target])} hangs`);
  const end = `the disk of ${target} goes on`;
  round.disruptions.add({ kind: 'outage', nemesis: 'disk-slow', nodes: [target], end, heal: fault.heal });
}

function countHeldSyncs(faults: readonly Fault[]): number {
  return sumBy(
    faults.filter(({ nemesis }) => nemesis === 'disk-slow').flatMap(({ healed }) => healed),
    ({ affected = 0 }) => affected,
  );
}

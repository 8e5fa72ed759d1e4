/** Heals the faults of the nodes, or with the role `all` every fault. */

import type { Role } from '#harness/core/search/round';
import { runningAmong } from '../play/disruptions.ts';
import type { MoveContext } from '../play/state.ts';
import { describeEnds } from '../play/words.ts';
import type { MoveDefinition } from './definition.ts';
import { endDisruptions } from './parts/outages.ts';

export const comeBack: MoveDefinition<'return'> = {
  name: 'return',
  about: 'nodes come back',
  fields: {},
  needs: [],
  isAuxiliary: true,
  causes: 'nothing',
  inMixedFaults: {
    weight: 1,
    draw: ({ random }) => ({ role: random.pick<Role>(['longest-away', 'all']), fields: {} }),
  },
  reaches: 'any group',
  play,
};

async function play({ round, search, step, nodes, tell }: MoveContext): Promise<void> {
  const healsAll = step.role === 'all' && step.group === undefined;
  const ending = round.disruptions.active.filter((one) => healsAll || one.nodes.some((node) => nodes.includes(node)));
  if (ending.length === 0) return;
  // After any other trigger, the moment matters.
  if (step.trigger.on === 'time' && search.generation.watches !== undefined)
    await search.watchers.moveTo(search, runningAmong(ending));
  tell(describeEnds(ending));
  await endDisruptions(round, ending);
}

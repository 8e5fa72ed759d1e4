/** A node that has not had its turn in this round is stopped gracefully, and starts again. */

import type { MoveContext } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import type { MoveDefinition } from './definition.ts';
import { endDisruptions, takeAway } from './parts/outages.ts';
import { nextToStop, nodesToStop } from './parts/stops.ts';

export const roll: MoveDefinition<'roll'> = {
  name: 'roll',
  fields: {},
  needs: [{ text: 'nodes that survive a kill', isMet: ({ stoppedNodes }) => stoppedNodes > 0 }],
  nemeses: ['stop'],
  goal: { rounds: 'rolling restarts' },
  reaches: 'any group',
  play,
};

async function play(context: MoveContext): Promise<void> {
  const { round, search, tell } = context;
  const waiting = nodesToStop(search, search.generation).filter((node) => !round.rolled.has(node));
  const node = nextToStop(context, waiting);
  if (node === undefined) return;
  tell(`${nameOf(search, [node])} is stopped, and starts again`);
  round.rolled.add(node);
  await endDisruptions(round, await takeAway(round, [node], 'stop'));
}

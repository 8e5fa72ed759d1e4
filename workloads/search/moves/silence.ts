/** The background load ends. */

import type { MoveContext } from '../play/state.ts';
import type { MoveDefinition } from './definition.ts';

export const silence: MoveDefinition<'silence'> = {
  name: 'silence',
  about: 'the load stops',
  fields: {},
  needs: [],
  isAuxiliary: true,
  causes: 'nothing',
  inMixedFaults: { weight: 1, draw: (_, role) => ({ role, fields: {} }) },
  play,
};

function play({ round, tell }: MoveContext): void {
  const wasRunning = round.load.stop();
  if (wasRunning) tell('the load stops');
}

/** Calls each optional operation and each hook until it succeeds, while nothing else runs. */

import type { NodeId } from '#harness/core/model/types';
import { catchUpTimeout } from '../generation.ts';
import type { MoveContext, PlayState } from '../play/state.ts';
import { type Call, callsOf } from '../witnesses/calls.ts';
import { partOf } from '../witnesses/periods.ts';
import type { MoveDefinition } from './definition.ts';

export const callEach: MoveDefinition<'call-each'> = {
  name: 'call-each',
  about: 'each optional operation and hook is called',
  fields: {},
  needs: [
    {
      text: 'optional operations or hooks',
      isMet: ({ controls, generation }) => callsOf(controls, generation).length > 0,
    },
  ],
  causes: 'nothing',
  play,
};

const maxAttempts = 8;

async function play({ round, search, tell }: MoveContext): Promise<void> {
  const calls = callsOf(search, search.generation);
  if (calls.length === 0) return;
  await round.load.finish();
  tell(`each of these is called in turn: ${calls.map(({ name }) => `\`${name}\``).join(', ')}`);
  for (const call of calls) await repeatUntilSeen(search, call);
}

/** The first attempt and every second one go to the leader, and the others to each node in turn. */
async function repeatUntilSeen(search: PlayState, call: Call): Promise<void> {
  const { clientNodes, leaders, generation, now, sleep, soFar } = search;
  const since = { from: now(), to: Number.POSITIVE_INFINITY };
  const deadline = now() + catchUpTimeout(generation.reactsWithin);
  for (let attempt = 0; attempt < maxAttempts && now() < deadline; attempt++) {
    if (attempt > 0) await sleep(generation.reactsWithin / 2);
    const inTurn = clientNodes[attempt % clientNodes.length] as NodeId;
    await call.attempt((attempt % 2 === 0 ? leaders.among(clientNodes) : undefined) ?? inTurn, attempt);
    if (call.isSeenIn(partOf(soFar(), since))) return;
  }
}

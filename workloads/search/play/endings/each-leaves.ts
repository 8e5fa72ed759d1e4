/** The ending `each-leaves`: each node is also cut off while it leads, because a stuck node shows only when an election needs it. */

import type { NodeId, Operation } from '#harness/core/model/types';
import { stepNote } from '#harness/core/search/round';
import { cutOff } from '../../moves/parts/outages.ts';
import { makeLead } from '../handover.ts';
import type { RoundState } from '../state.ts';
import { describeLeaving } from '../words.ts';
import { awaitWrite } from '../writes/await-write.ts';
import { readEachLeader } from './each-leads.ts';
import type { Aftermath } from './strategy.ts';

export async function readAndLoseEachLeader(aftermath: Aftermath): Promise<void> {
  const { round, replicas, random } = aftermath;
  await readEachLeader(aftermath);
  await loseEachLeader(round, random.shuffle(replicas.nodes()), () => awaitWrite(round));
}

/** Tries to make each node lead in turn, and cuts it off. Resolves to whether the other nodes served each time. */
export async function loseEachLeader(
  round: RoundState,
  nodes: readonly NodeId[],
  serve: () => Promise<Operation | undefined>,
): Promise<boolean> {
  const { search, disruptions } = round;
  for (const node of nodes) {
    await makeLead(round, node);
    search.note(stepNote, {
      text: `Now ${describeLeaving(search, [node], 'partition')} until the others acknowledge a write.`,
    });
    await cutOff(round, [node]);
    const write = await serve();
    await disruptions.end(disruptions.active);
    if (write === undefined) return false;
  }
  return true;
}

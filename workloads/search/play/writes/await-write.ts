/** Waits until the nodes that are present acknowledge a write, for as long as their duty warrants. */

import { exemptionNote } from '#harness/core/exemptions/exemptions';
import { formatDuration } from '#harness/core/measure/format';
import type { Operation } from '#harness/core/model/types';
import { runningAmong } from '../disruptions.ts';
import { presentNodes, type RoundState } from '../state.ts';
import { dutyOf, mayHungNodeLead } from './duty.ts';
import { insistOnWrite } from './insist.ts';
import { tryWrite } from './try-write.ts';

/** Resolves to the write, if there is one. If the nodes must serve but do not, the run gives up. */
export async function awaitWrite(round: RoundState): Promise<Operation | undefined> {
  const { search } = round;
  // A node whose removal is in doubt need not serve, but may be the leader.
  const asked = presentNodes(round);
  const duty = dutyOf(round);
  switch (duty.kind) {
    case 'minority':
      return tryWrite(round, asked, search.generation.reactsWithin);
    case 'unpromised':
      return tryWrite(round, asked);
    case 'broken-links': {
      const write = await tryWrite(round, asked);
      if (write === undefined) search.note(exemptionNote, 'broken-links');
      return write;
    }
    case 'must-serve': {
      const write = await insistOnWrite(round, asked);
      if (write !== undefined) return write;
      if (!mayHungNodeLead(round))
        return search.giveUp(`${duty.members.join(', ')} acknowledged no write within ${formatDuration(duty.within)}`);
      search.note(exemptionNote, 'broken-links');
      return undefined;
    }
  }
}

/**
 * Calls `awaitWrite`, and then reads that write, and watches for the next, at the nodes that are away but have a process. A deposed leader may
 * answer with stale data.
 */
export async function awaitWriteAndAskAbsent(round: RoundState): Promise<Operation | undefined> {
  const { search, disruptions, load } = round;
  const { replicas } = search.generation;
  const write = await awaitWrite(round);
  if (write === undefined || !replicas?.electsLeader) return write;
  const running = runningAmong(disruptions.active);
  for (const node of replicas.readers.filter((reader) => running.includes(reader)))
    load.track(replicas.readNewest(node));
  if (search.generation.watches !== undefined) load.track(search.watchers.moveTo(search, running));
  return write;
}

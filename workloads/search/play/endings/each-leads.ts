/** The ending `each-leads`: each node is made to lead, and is read. */

import type { NodeId } from '#harness/core/model/types';
import { stepNote } from '#harness/core/search/round';
import { makeLead } from '../handover.ts';
import { haveAnswersDiffered, readAt, servesReads } from '../reading.ts';
import { without } from '../state.ts';
import type { Aftermath } from './strategy.ts';

export async function readEachLeader(aftermath: Aftermath): Promise<void> {
  const { round, replicas, random, firstRead, leader } = aftermath;
  const unread = without(random.shuffle(replicas.nodes()), firstRead.nodes.length === 0 ? [] : [leader]);
  for (const node of unread) await readAsLeader(aftermath, node);
  // A single difference may be due to a late write. Reading the earlier nodes again rules that out.
  if (leader === undefined || !haveAnswersDiffered(round.search, firstRead.at)) return;
  for (const node of [leader, ...unread.slice(0, -1)]) await readAsLeader(aftermath, node);
}

async function readAsLeader({ round, replicas, start }: Aftermath, node: NodeId): Promise<void> {
  const { search } = round;
  const leads = await makeLead(round, node);
  if (!leads) {
    search.tally.count('audits', 'notLeading');
    return;
  }
  search.note(stepNote, { text: `Now ${node} leads, and is read.` });
  const [reader = node] = replicas.readers.includes(node) ? [] : replicas.readers;
  await servesReads(search, replicas, reader, replicas.servesWithin);
  await readAt(search, replicas, [reader], start);
}

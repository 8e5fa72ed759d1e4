/** Ends a round: heals its faults, and reads the data before a restart or a snapshot can repair it. */

import type { Nanos } from '#harness/core/model/types';
import type { Ending } from '#harness/core/search/round';
import type { Random } from '#harness/core/util/random';
import { readServingNodes } from '../reading.ts';
import { testSecondLeader } from '../second-leader.ts';
import { type RoundState, removedNodes } from '../state.ts';
import { readWithoutEach } from './each-absent.ts';
import { readEachLeader } from './each-leads.ts';
import { readAndLoseEachLeader } from './each-leaves.ts';
import { recover } from './heal.ts';
import { settleRemoval } from './open-removal.ts';
import type { Aftermath, Strategy } from './strategy.ts';

/** @param start when the round began */
export async function endRound(round: RoundState, ending: Ending, start: Nanos, random: Random): Promise<void> {
  const { search } = round;
  const { replicas } = search.generation;
  await recover(round);
  if (replicas === undefined) return;
  const readAt = search.now();
  const read = await readServingNodes(search, replicas, removedNodes(round));
  if (search.endedBecause !== undefined) return;
  await testSecondLeader(round);
  const leader = search.leaders.among(replicas.nodes());
  const aftermath: Aftermath = { round, replicas, start, random, leader, firstRead: { at: readAt, nodes: read } };
  const [open] = round.removals;
  if (open !== undefined) await settleRemoval(round, open, random);
  const strategy = strategyOf(ending, aftermath);
  if (strategy === undefined) return;
  await strategy(aftermath);
  await round.load.finish();
}

/** Undefined if the first read is all. */
function strategyOf(ending: Ending, { replicas, leader }: Aftermath): Strategy | undefined {
  if (ending === 'read' || !replicas.electsLeader || replicas.readers.length === 0) return undefined;
  if (leader === undefined) return readWithoutEach;
  return ending === 'each-leads' ? readEachLeader : readAndLoseEachLeader;
}

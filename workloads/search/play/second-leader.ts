/**
 * Gives a second leader of a term the chance to prove itself before the next move ends it. A status page may lag, so the check
 * believes only one that acknowledges a new write, and then claims the term for as long again.
 */

import { stepNote } from '#harness/core/search/round';
import { presentNodes, type RoundState } from './state.ts';
import { awaitWrite } from './writes/await-write.ts';

/** Resolves to whether there was such a leader. */
export async function testSecondLeader(round: RoundState): Promise<boolean> {
  const { search } = round;
  const claim = search.leaders.takeSecondClaim(presentNodes(round));
  if (claim === undefined) return false;
  search.note(stepNote, { text: `Now ${claim.node} claims the term of an earlier leader, and a write is sent.` });
  round.lastMoveAt = search.now();
  await awaitWrite(round);
  await search.within(search.now() - claim.since + search.generation.reactsWithin, () => !claim.stands());
  return true;
}

/** Proves an outage. Before that, it removes whatever the round itself may have put in the way of the nodes. */

import { exemptionNote } from '#harness/core/exemptions/exemptions';
import { formatDuration } from '#harness/core/measure/format';
import type { NodeId, Operation } from '#harness/core/model/types';
import { stepNote } from '#harness/core/search/round';
import { endBackoff } from '../backoff.ts';
import type { RoundState } from '../state.ts';
import { tryWrite } from './try-write.ts';

/**
 * Like `tryWrite`, but if no write succeeds and the promises limit outages, it stops the load and keeps trying for long
 * enough to prove an outage.
 */
export async function insistOnWrite(round: RoundState, among: readonly NodeId[]): Promise<Operation | undefined> {
  const write = await tryWrite(round, among);
  const limit = round.search.generation.replicas?.provesOutageAfter;
  if (write !== undefined || limit === undefined) return write;
  round.load.stop();
  await round.disruptions.settle();
  if (await endUnpromisedDelay(round)) {
    const onFastLinks = await tryWrite(round, among);
    if (onFastLinks !== undefined) {
      round.search.note(exemptionNote, 'unpromised-delay');
      return onFastLinks;
    }
  }
  await endBackoff(round.search, among, limit);
  return tryWrite(round, among, limit);
}

/** A round trip on slow links may exceed a timeout of the service. Resolves to whether there was such a delay. */
async function endUnpromisedDelay(round: RoundState): Promise<boolean> {
  const { search, slowLinks } = round;
  const tolerated = search.generation.replicas?.toleratedDelay ?? 0;
  if (slowLinks === undefined || slowLinks.by <= tolerated) return false;
  round.slowLinks = undefined;
  await slowLinks.heal();
  const reason = '`toleratedDelay` does not cover it';
  search.note(stepNote, {
    text: `No write succeeds, so the delay of ${formatDuration(slowLinks.by)} ends: ${reason}.`,
  });
  return true;
}

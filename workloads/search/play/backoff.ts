/**
 * TCP doubles its pause after each lost packet, up to two minutes. So after outages in a row, connected nodes may not hear each other
 * through no fault of their own. Their connections are then reset, which also ends a hang that only reconnecting would end.
 */

import { exemptionNote } from '#harness/core/exemptions/exemptions';
import { injectedFaults, remedyNote } from '#harness/core/measure/phases';
import { seconds } from '#harness/core/model/define';
import { hookFault } from '#harness/core/model/steps';
import type { History, Nanos, NodeId } from '#harness/core/model/types';
import { stepNote } from '#harness/core/search/round';
import { isImpairment } from './disruptions.ts';
import type { PlayState } from './state.ts';
import { nameOf } from './words.ts';

const longestPause = seconds(120);
/** The faults under which every packet is still acknowledged. */
const lossless = [hookFault, 'slow', 'pause', 'clock', 'lull', 'reset', 'dns'];
/** A backoff that takes less than this share of the allowed outage is waited for. */
const toleratedShare = 0.25;

/** Until when a connection may be silent: after each loss of packets for as long as it lasted, with the silence before it. */
export function endOfBackoff(history: Pick<History, 'faults'>): Nanos {
  let [silentSince, end] = [0, 0];
  for (const { nemesis, from, until } of injectedFaults(history).sort((a, b) => a.from - b.from)) {
    if (lossless.includes(nemesis) || isImpairment(nemesis) || until === undefined) continue;
    if (from > end) silentSince = from;
    end = Math.max(end, until + Math.min(longestPause, until - silentSince));
  }
  return end;
}

const usesTcp = ({ cluster }: PlayState): boolean => cluster.world !== 'sim' || cluster.simulatesPrograms === true;

/** Waits until no connection backs off. Resolves to whether one may have done so after `since`. */
export async function awaitEndOfBackoff(search: PlayState, since: Nanos): Promise<boolean> {
  const end = endOfBackoff(search.soFar());
  if (!usesTcp(search) || end <= since) return false;
  await search.sleep(Math.max(0, end - search.now()));
  return true;
}

/** Resets the connections of the nodes, if their backoff could take much of the time that they have to serve again. */
export async function endBackoff(search: PlayState, nodes: readonly NodeId[], limit: Nanos): Promise<void> {
  const { tryInject, note } = search;
  if (!usesTcp(search) || !mayBackOff(search, limit)) return;
  const before = search.soFar().faults.length;
  const resets = await Promise.all(nodes.map((target) => tryInject('reset', { target })));
  await Promise.all(resets.map((reset) => reset?.heal()));
  if (resets.every((reset) => reset === undefined)) return;
  note(stepNote, {
    text: `The connections of ${nameOf(search, nodes)} are reset, because TCP may still be backing off.`,
  });
  const own = search.soFar().faults.filter(({ nemesis }, position) => position >= before && nemesis === 'reset');
  note(
    remedyNote,
    own.map(({ id }) => id),
  );
  note(exemptionNote, 'tcp-backoff');
}

function mayBackOff({ soFar, now }: PlayState, limit: Nanos): boolean {
  return endOfBackoff(soFar()) - now() > toleratedShare * limit;
}

/** Waits for work that needs all nodes, and ends their backoff if that takes a while. */
export async function despiteBackoff(search: PlayState, work: Promise<void>): Promise<void> {
  const { header } = search.soFar();
  const limit = header.load?.recoverWithin ?? 0;
  if (limit === 0 || search.cluster.nodes.length === 1) return work;
  const isDone = await Promise.race([work.then(() => true), search.sleep(limit / 10).then(() => false)]);
  await Promise.all([work, isDone || endBackoff(search, search.cluster.nodes, limit)]);
}

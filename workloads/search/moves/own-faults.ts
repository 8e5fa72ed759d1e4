/** The moves that choose their nodes by themselves. */

import { formatDuration } from '#harness/core/measure/format';
import { hookFault } from '#harness/core/model/steps';
import type { MoveContext, MoveOf } from '../play/state.ts';
import { crashAtSite, whyNoCrashSite } from './crash-sites.ts';

export async function injectOwnFault(
  { round, search, tell }: MoveContext,
  { kind, choice }: MoveOf<'fault'>,
): Promise<void> {
  const { generation, soFar } = search;
  // The promises cover a contract's own fault only if no other fault is active.
  await round.disruptions.end(round.disruptions.active);
  const before = soFar().faults.length;
  const chosen = generation.faults.filter((one) => one.kind === kind)[choice];
  const fault = await chosen?.inject();
  if (chosen?.endsRun) search.endedBecause ??= `the service need not go on after the fault \`${kind}\``;
  const injected = soFar()
    .faults.slice(before)
    .filter(({ nemesis, skipped }) => skipped === undefined && nemesis !== hookFault);
  if (injected.length > 0) tell(`one fault begins (${kind}): ${injected.map(({ what }) => what).join('; ')}`);
  if (fault === undefined) return;
  round.disruptions.add({ kind: 'own', nemesis: kind, nodes: [], end: 'that fault ends', heal: fault.heal });
  const length = generation.replicas?.shortestPartition;
  if (kind !== 'partition' || length === undefined) return;
  tell(`the load goes on for ${formatDuration(length)}`);
  await search.sleep(length);
}

export async function crashAtNextSite(
  { search, tell }: MoveContext,
  { sites }: MoveOf<'crash-at-site'>,
): Promise<void> {
  search.sites.ledger.only = sites;
  if (whyNoCrashSite(search, search.sites) !== undefined) return;
  await crashAtSite(search.sites, {
    ...search,
    leaderAmong: async (nodes) => search.leaders.among(nodes),
    allServe: () => search.allServeReads || search.generation.replicas === undefined,
    underLoad: (work) => work(),
    tellCrash: (what) => tell(`there is a crash at a file operation: ${what}`),
    tellPlainKill: (target) => tell(`there is a plain kill of ${target}, because no crash site came`),
  });
}

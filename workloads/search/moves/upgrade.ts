/** A node is stopped, and starts from the next release. */

import { z } from 'zod';
import { releaseNote } from '#harness/core/search/round';
import type { MoveContext } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import type { FieldsOf, MoveDefinition } from './definition.ts';
import { endDisruptions, takeAway } from './parts/outages.ts';
import { changesOf, nodesToUpgrade } from './parts/redeploy.ts';
import { nextToStop } from './parts/stops.ts';

const fields = {
  /** It returns to the old release. */
  back: z.boolean().default(false),
};
type Move = FieldsOf<typeof fields>;

export const upgrade: MoveDefinition<'upgrade', typeof fields> = {
  name: 'upgrade',
  about: 'a node starts from another release',
  fields,
  needs: [{ text: '`upgrade`, and nodes that survive a kill', isMet: ({ upgradedNodes }) => upgradedNodes > 0 }],
  nemeses: ['stop'],
  whyNot: ({ back }, { toleratesRollback }) =>
    back && !toleratesRollback ? ['`back` needs `toleratesRollback`', 'Promise that.'] : undefined,
  reaches: 'any group',
  play,
};

async function play(context: MoveContext, { back }: Move): Promise<void> {
  const { round, search, tell } = context;
  const all = nodesToUpgrade(search, search.generation);
  const isComplete = (): boolean => all.every((one) => changesOf(search, one).has('upgrade'));
  // Once all nodes have the new release, a service may begin to write its new formats.
  if (back && (!search.cluster.redeployment?.toleratesRollback || (all.length > 1 && isComplete()))) return;
  const waiting = all.filter((one) => changesOf(search, one).has('upgrade') === back);
  const node = nextToStop(context, waiting);
  if (node === undefined) return;
  tell(`${nameOf(search, [node])} is stopped, and starts again from the ${back ? 'old' : 'new'} release`);
  search.releases.change(search.now());
  const outages = await takeAway(round, [node], 'stop');
  if (back) changesOf(search, node).delete('upgrade');
  else changesOf(search, node).add('upgrade');
  await search.cluster.redeployment?.apply?.(node, [...changesOf(search, node)]);
  search.note(releaseNote, { node, isNew: !back });
  await endDisruptions(round, outages);
  if (isComplete()) {
    const isOfAll = search.cluster.nodes.every((one) => changesOf(search, one).has('upgrade'));
    search.tally.count('upgrades', isOfAll ? 'complete' : 'partial');
    search.releases.complete(search.now());
  }
  if (back) search.tally.count('upgrades', 'rolledBack');
}

/** A node that has not had its turn in this round is stopped gracefully, and starts again. */

import { z } from 'zod';
import type { NodeId } from '#harness/core/model/types';
import { recreationNote } from '#harness/core/search/round';
import type { Abilities } from '../abilities.ts';
import type { MoveContext } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import type { FieldsOf, MoveDefinition, Reason } from './definition.ts';
import { killableNodes } from './needs.ts';
import { endDisruptions, takeAway } from './parts/outages.ts';
import { nextToStop, nodesToRecreate, nodesToStop } from './parts/stops.ts';

const fields = {
  /** It starts in a new container, which has only its volumes, if it has any. With `new-address`, that also has another address. */
  recreate: z.enum(['same-address', 'new-address']).optional(),
};
type Move = FieldsOf<typeof fields>;

export const roll: MoveDefinition<'roll', typeof fields> = {
  name: 'roll',
  about: 'the next node of a rolling restart is recreated',
  fields,
  needs: [killableNodes],
  nemeses: ['stop'],
  whyNot,
  goal: { rounds: 'rolling restarts' },
  plainer: ({ recreate }) => (recreate === undefined ? undefined : { do: 'roll' }),
  reaches: 'any group',
  play,
};

function whyNot({ recreate }: Move, { recreates, tolerates }: Abilities): Reason | undefined {
  if (recreate !== undefined && !recreates) return ['`recreate` needs a node with a volume', 'Give it a `dataFolder`.'];
  if (recreate === 'new-address' && !tolerates.includes(recreate))
    return ["a new address needs 'new-address' in `tolerates`", 'Promise that.'];
  return undefined;
}

async function play(context: MoveContext, { recreate }: Move): Promise<void> {
  const { round, search, tell } = context;
  const waiting = nodesToStop(search, search.generation).filter((node) => !round.rolled.has(node));
  const node = nextToStop(context, waiting);
  if (node === undefined) return;
  const isRecreated = recreate !== undefined && nodesToRecreate(search, search.generation).includes(node);
  const getsNewAddress = recreate === 'new-address' && search.generation.tolerates?.includes(recreate) === true;
  const where = ` in a new container${getsNewAddress ? ' with another address' : ''}, which has only its volumes`;
  tell(`${nameOf(search, [node])} is stopped, and starts again${isRecreated ? where : ''}`);
  round.rolled.add(node);
  const outages = await takeAway(round, [node], 'stop');
  if (isRecreated && outages.length > 0) await recreateContainer(context, node, getsNewAddress);
  await endDisruptions(round, outages);
}

async function recreateContainer({ search }: MoveContext, node: NodeId, getsNewAddress: boolean): Promise<void> {
  await search.cluster.recreation?.apply(node, getsNewAddress);
  search.note(recreationNote, { node, getsNewAddress });
}

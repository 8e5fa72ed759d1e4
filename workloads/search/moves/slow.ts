/** All links are slow for the rest of the round. */

import { milliseconds } from '#harness/core/model/define';
import type { MoveContext } from '../play/state.ts';
import { type FieldsOf, type MoveDefinition, millisecondsField } from './definition.ts';
import { replicas } from './needs.ts';

const fields = { byMs: millisecondsField };
type Move = FieldsOf<typeof fields>;

export const slow: MoveDefinition<'slow', typeof fields> = {
  name: 'slow',
  about: 'all links are slow',
  fields,
  needs: [replicas],
  nemeses: ['slow'],
  play,
};

async function play({ round, search, tell }: MoveContext, { byMs }: Move): Promise<void> {
  if (round.slowLinks !== undefined) return;
  const fault = await search.tryInject('slow', { target: 'all', meanMs: byMs, jitterMs: 0 });
  if (fault === undefined) return;
  round.slowLinks = { ...fault, by: milliseconds(byMs) };
  tell(`all links become slower by ${byMs} ms`);
}

/** Damages the files of one replica, while all others are well. */

import { catchUpPatience } from '../generation.ts';
import type { MoveContext, MoveOf } from '../play/state.ts';
import { nameOf } from '../play/words.ts';

export async function damage(
  { round, search, nodes: [target], tell }: MoveContext,
  { by }: MoveOf<'damage'>,
): Promise<void> {
  if (target === undefined || !search.generation.replicas?.damages?.includes(by)) return;
  await round.disruptions.end(round.disruptions.active);
  const fault = await search.tryInject(by, { target });
  if (fault === undefined) return;
  tell(`the files of ${nameOf(search, [target])} are damaged (${by})`);
  await fault.heal();
  round.disruptions.returned.push(target);
  await search.sleep(catchUpPatience(search.generation.reactsWithin));
}

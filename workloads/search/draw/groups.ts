/** Aims some steps of a round at the groups that support the data, so that each kind of round also meets those. */

import type { Role } from '#harness/core/search/round';
import type { Random } from '#harness/core/util/random';
import type { Abilities } from '../abilities.ts';
import { definitionOf } from '../moves.ts';
import type { Draft } from './swarm.ts';

/** A round picks one of these as the share of its steps that go to the other group. */
const stepShares = [0, 0, 0, 0.3, 0.5, 1];
/** The others refer to earlier steps. */
const rolesInGroups: readonly Role[] = ['leader', 'follower', 'followers', 'any', 'all'];

export function acrossGroups(drafts: readonly Draft[], abilities: Abilities, random: Random): readonly Draft[] {
  const supporters = abilities.groups.slice(1);
  if (supporters.length === 0) return drafts;
  const { name, electionTimeout = 0 } = random.pick(supporters);
  const share = random.pick(stepShares);
  // An outage must also last long enough for that group to notice it.
  const stretch = share === 0 ? 1 : Math.max(1, electionTimeout / 1e6 / abilities.reactsWithinMs);
  return drafts.map((draft) => {
    if (draft.move.do === 'return') return { ...draft, delayMs: Math.round(stretch * draft.delayMs) };
    return mayMove(draft) && random.chance(share) ? { ...draft, group: name } : draft;
  });
}

/** A rolling restart or upgrade reaches all groups by itself. */
const mayMove = ({ role, move }: Draft): boolean =>
  definitionOf(move).reaches === 'any group' && rolesInGroups.includes(role) && !['roll', 'upgrade'].includes(move.do);

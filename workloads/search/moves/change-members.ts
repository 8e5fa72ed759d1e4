/** Asks a node to remove a follower from the group, or to take the removed one a stage further on its way back. */

import { z } from 'zod';
import { type MoveContext, type Removal, type RoundState, replicaNodes, without } from '../play/state.ts';
import { nameOf } from '../play/words.ts';
import type { FieldsOf, MoveDefinition } from './definition.ts';
import { ofReplicas } from './needs.ts';
import { advance, describeStage, hasHook, mayKill, remove } from './parts/members.ts';
import { returnsEmpty } from './parts/redeploy.ts';

const fields = {
  /** `leader` removes that. `another` removes a second node, even while the first change is under way. */
  whom: z.enum(['leader', 'another']).optional(),
};
type Move = FieldsOf<typeof fields>;

export const changeMembers: MoveDefinition<'change-members', typeof fields> = {
  name: 'change-members',
  about: 'a member is removed or added',
  fields,
  needs: [
    ofReplicas(
      'replicas, and the hooks `leave` and `join`',
      ({ generation }) => generation.replicas?.hooks?.includes('leave') === true,
    ),
  ],
  inMixedFaults: { weight: 2, draw: () => ({ role: 'leader', fields: {} }) },
  reaches: 'first group',
  play,
};

function play(context: MoveContext, { whom }: Move): void {
  const { round, search, random, tell } = context;
  const [asked] = context.nodes;
  const [removal, second] = round.removals;
  if (asked === undefined || !hasHook(search, 'leave') || removal?.node === asked) return;
  const all = replicaNodes(search);
  const leader = search.leaders.among(all);
  const overlaps = whom === 'another' && second === undefined && search.generation.replicas?.takesOverlappingChanges;
  if (removal === undefined || overlaps) {
    const others = without(all, [asked, removal === undefined ? leader : removal.node]);
    const leaver = (whom === 'leader' && mayKill(search) ? leader : undefined) ?? random.pick(others);
    tell(`${nameOf(search, [asked])} is asked to remove ${leaver === asked ? 'itself' : leaver}`);
    const begun: Removal = {
      node: leaver,
      isCertain: false,
      needsRestart: whom !== undefined && leaver === leader && mayKill(search),
    };
    round.removals.push(begun);
    search.onceRemoved.add(leaver);
    inBackground(round, begun, remove(search, asked, begun));
  } else if (mayAdvance(round, removal) && second?.node !== asked) {
    tell(`${nameOf(search, [asked])} is asked to ${describeStage(search, removal)}`);
    inBackground(round, removal, advance(round, asked, removal));
  }
}

function inBackground(round: RoundState, removal: Removal, change: Promise<void>): void {
  removal.isChanging = true;
  round.load.track(change.finally(() => (removal.isChanging = false)));
}

function mayAdvance({ search, disruptions }: RoundState, removal: Removal): boolean {
  // A second request about the same node could overtake one whose outcome is unknown.
  if (removal.isChanging || !removal.isCertain) return false;
  if (removal.isLearner) return true;
  if (!returnsEmpty(search)) return !removal.needsRestart || disruptions.at(removal.node).length === 0;
  // A new member may exit if it reaches no other. That is allowed only until it has its vote.
  return (hasHook(search, 'addLearner') ? disruptions.at(removal.node) : disruptions.active).length === 0;
}

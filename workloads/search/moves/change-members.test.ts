import { expect, it } from 'vitest';
import type { NodeId } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import { type FakeGroup, fakeGroup } from '../play/group.fixture.ts';
import type { MoveContext } from '../play/state.ts';
import { changeMembers } from './change-members.ts';
import { requireAllMembers } from './parts/members.ts';

/** Returns the clause that tells the move. */
function change({ round }: FakeGroup, asked: NodeId, whom?: 'leader' | 'another'): string | undefined {
  let told: string | undefined;
  const context = {
    round,
    search: round.search,
    nodes: [asked],
    random: createRandom(1),
    tell: (text: string) => (told = text),
  };
  changeMembers.play(context as unknown as MoveContext, { ...(whom && { whom }) });
  return told;
}

it('asks the leader to remove itself, and restarts it before it is added again', async () => {
  const group = fakeGroup();
  expect(change(group, 'n1', 'leader')).toBe('the leader n1 is asked to remove itself');
  await requireAllMembers(group.round);
  expect(group.events).toEqual(['leave n1', 'kill n1', 'start n1', 'join n1']);
});

it('removes a second node while the first change is under way only if the step says so, and brings both back', async () => {
  const group = fakeGroup();
  change(group, 'n1');
  expect(change(group, 'n1')).toBeUndefined();
  change(group, 'n1', 'another');
  expect(change(group, 'n1', 'another')).toBeUndefined();
  await requireAllMembers(group.round);
  expect(group.events.filter((event) => event.startsWith('join')).toSorted()).toEqual(['join n2', 'join n3']);
});

it('erases a new member only when it is surely out, starts it as a learner, and then gives it its vote', async () => {
  const { round, events } = fakeGroup({ hasNewMembers: true });
  round.removals.push({ node: 'n3', isCertain: false });
  await requireAllMembers(round);
  expect(events).toEqual(['leave n3', 'kill n3', 'wipe n3', 'n3 as newMember', 'addLearner n3', 'start n3', 'join n3']);
});

it('gives up with the disk untouched if the removal stays in doubt', async () => {
  const { round, events } = fakeGroup({ hasNewMembers: true, unanswered: 'leave' });
  round.removals.push({ node: 'n3', isCertain: false });
  await expect(requireAllMembers(round)).rejects.toThrow('the hook `leave` kept failing for n3');
  expect(new Set(events)).toEqual(new Set(['leave n3']));
});

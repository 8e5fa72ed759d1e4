import { expect, it } from 'vitest';
import { type Flaws, fakeGroup } from '../group.fixture.ts';
import { settleRemoval } from './open-removal.ts';

async function eventsAfterRemovalOfN3(flaws: Flaws): Promise<string[]> {
  const { round, events, aftermath } = fakeGroup(flaws);
  const removal = { node: 'n3', isCertain: false };
  round.removals.push(removal);
  await settleRemoval(round, removal, aftermath.random);
  expect(round.removals).toEqual([]);
  return events;
}

it('makes the others depend on a node that can still lead, before `join` could repair anything', async () => {
  const events = await eventsAfterRemovalOfN3({});
  expect(events.slice(0, -1).toSorted()).toEqual(['cut n1, which leads', 'cut n2, which leads']);
  expect(events.at(-1)).toBe('join n3');
});

it('adds a node that was removed, and blames nobody for the writes that needed it', async () => {
  expect((await eventsAfterRemovalOfN3({ removed: 'n3' })).at(-1)).toBe('join n3');
});

import { expect, it } from 'vitest';
import { fakeGroup } from '../group.fixture.ts';
import { awaitWrite } from '../writes/await-write.ts';
import { loseEachLeader, readAndLoseEachLeader } from './each-leaves.ts';

it('reads the nodes, and then cuts each off while it leads', async () => {
  const { aftermath, events, round } = fakeGroup();
  await readAndLoseEachLeader(aftermath);
  expect(events.slice(0, 2).toSorted()).toEqual(['read n2', 'read n3']);
  expect(events.slice(2).toSorted()).toEqual(['n1', 'n2', 'n3'].map((node) => `cut ${node}, which leads`));
  expect(round.disruptions.active).toEqual([]);
});

it('gives up when an election needs a stuck node', async () => {
  const { round } = fakeGroup({ stuck: 'n3' });
  await expect(loseEachLeader(round, ['n1'], () => awaitWrite(round))).rejects.toThrow('n2, n3 acknowledged no write');
});

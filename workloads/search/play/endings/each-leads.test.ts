import { expect, it } from 'vitest';
import { fakeGroup } from '../group.fixture.ts';
import { readEachLeader } from './each-leads.ts';

it('reads each node but the leader that was read first', async () => {
  const { aftermath, events } = fakeGroup();
  await readEachLeader(aftermath);
  expect(events.toSorted()).toEqual(['read n2', 'read n3']);
});

it('reads the leader too if the first read reached no node', async () => {
  const { aftermath, events } = fakeGroup();
  await readEachLeader({ ...aftermath, firstRead: { at: 0, nodes: [] } });
  expect(events.toSorted()).toEqual(['read n1', 'read n2', 'read n3']);
});

it('counts a node that cannot lead as left out', async () => {
  const { aftermath, events, round } = fakeGroup({ removed: 'n2' });
  round.removals.push({ node: 'n2', isCertain: false });
  await readEachLeader(aftermath);
  expect(events.filter((event) => event.startsWith('read'))).toEqual(['read n3']);
  expect(round.search.tally.of('audits', 'notLeading')).toBe(1);
});

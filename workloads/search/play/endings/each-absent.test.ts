import { expect, it } from 'vitest';
import { fakeGroup } from '../group.fixture.ts';
import { endRound } from './end-round.ts';

it('without a named leader, cuts each node off and reads the one that then writes', async () => {
  const { round, events, aftermath } = fakeGroup({ namesNoLeader: true });
  await endRound(round, 'each-leads', 0, aftermath.random);
  const pairs = events.flatMap((event, index) =>
    event.startsWith('cut') ? [[event.slice(4, 6), events[index + 1]]] : [],
  );
  expect(pairs.map(([cut]) => cut).toSorted()).toEqual(['n1', 'n2', 'n3']);
  for (const [cut, next] of pairs) expect(next).toMatch(new RegExp(`^read (?!${cut})`));
});

it('makes no fault for the ending `read`', async () => {
  const { round, events, aftermath } = fakeGroup({ namesNoLeader: true });
  await endRound(round, 'read', 0, aftermath.random);
  expect(events).toEqual(['read n1']);
});

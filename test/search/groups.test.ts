/** A service with groups: n1 keeps the data, and n2 to n4 stand for its coordinators, of which n3 has the latest term. */
import { expect, it } from 'vitest';
import type { Round, RoundStep } from '../../harness/core/search/round.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { allAbilities } from '../../workloads/search/draw/abilities.fixture.ts';
import { drawTrial } from '../../workloads/search/draw/rounds.ts';
import { play, roundOf, storeWith } from './store.fixture.ts';

const db = { nodes: ['n1'] };
const etcd = { nodes: ['n2', 'n3', 'n4'], inspect: '/term', leads: ({ term }: { term: number }) => ({ term }) };
const serviceWith = (groups: object, changes = {}) =>
  storeWith([], { nodes: 4, clientNodes: ['n1'], electionTimeout: '100ms', groups, ...changes });

const pause = { do: 'leave', by: 'pause', othersReturn: false } as const;

function roundWith(...steps: Partial<RoundStep>[]): Round {
  const round = roundOf([100, 'any', pause]);
  return { ...round, steps: steps.map((step) => ({ ...(round.steps[0] as RoundStep), ...step })) };
}

it('finds each role in its own group, and a node by its name', async () => {
  const { history, valid } = await play(
    serviceWith({ db, etcd }),
    roundWith({ group: 'etcd', role: 'leader' }, { role: 'all' }, { node: 'n4' }),
  );
  expect([valid, history.faults.map(({ nodes }) => nodes)]).toEqual(['valid', [['n3'], ['n1'], ['n4']]]);
});

it.each<[Partial<RoundStep>, string]>([
  [{ group: 'proxy' }, 'the service has no group `proxy`'],
  [{ node: 'n9' }, 'the service has no node `n9`'],
  [{ node: 'n2', move: { do: 'send' } }, 'the move `send` is only for the group `db`'],
  [{ group: 'etcd', move: { do: 'slow', byMs: 1 } }, 'the move `slow` takes no `group`'],
])('refuses the step %j', async (step, problem) => {
  const round = roundWith({ ...step, source: { file: 'steps.yaml', line: 4 } });
  await expect(play(serviceWith({ db, etcd }), round)).rejects.toThrow(`steps.yaml:4: ${problem}`);
});

it.each<[object, object, string]>([
  [{ db }, {}, 'n2 is in none of the `groups`'],
  [{ db, etcd, more: db }, {}, 'n1 is in 2 of the `groups`'],
  [{ db: { nodes: ['n0'] }, etcd }, {}, '`groups` lists `n0`, which is no node'],
  [{ db, etcd: { ...etcd, quorum: 4 } }, {}, 'has 4 as `quorum`'],
  [{ db, etcd: { ...etcd, electionTimeout: 5 } }, {}, 'has 5 as `electionTimeout`'],
  [{ db, etcd: { ...etcd, leads: undefined } }, {}, 'needs both `inspect` and `leads`'],
  [{ db, etcd }, { electionTimeout: undefined }, '`groups` needs the `electionTimeout` of the service'],
  [{ db, etcd }, { survives: undefined, electionTimeout: undefined }, '`groups` applies only to the search'],
])('refuses the groups %j with %j', (groups, changes, problem) => {
  expect(() => serviceWith(groups, changes)).toThrow(problem);
});

it('draws rounds at the first group alone, and rounds at both', () => {
  const groups = [
    { name: 'db', ...db },
    { name: 'etcd', ...etcd },
  ];
  const rounds = Array.from({ length: 200 }, (_, seed) =>
    drawTrial({ ...allAbilities, groups }, createRandom(seed), 1),
  );
  const hit = rounds.flat().map(({ steps }) => {
    const outages = steps.filter(({ move }) => move.do === 'leave');
    return [...new Set(outages.map(({ group = 'db' }) => group))].sort().join();
  });
  expect(new Set(hit)).toEqual(new Set(['', 'db', 'db,etcd', 'etcd']));
});

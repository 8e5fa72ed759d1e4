/** Faults on single links, in whole runs of a simulated stack: `api-1` and `api-2` call `db`, and `worker` calls it once a second. */
import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../harness/core/faults/cluster.ts';
import { linksInUse, linksLeft } from '../../harness/core/faults/link-rotation.ts';
import { validateFaults } from '../../harness/core/faults/topology.ts';
import { countingTraffic } from '../../harness/core/faults/traffic.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { answering, quiet, run } from '../../harness/run/run.fixture.ts';
import { createSimWorld } from '../../harness/worlds/sim/world.ts';
import { notebook, workloads } from '../../targets/catalogue/notebook.fixture.ts';
import { nemeses } from '../index.ts';

const roles = { 'api-1': 'front', 'api-2': 'front', worker: 'back', db: 'back' };

type Planned = readonly [nemesis: string, options: JsonObject];

/** Runs the faults one after another from 2 s on, each for 1.5 s. `countsAll` counts traffic as containers do. */
async function runWith(faults: readonly Planned[], { countsAll = false } = {}) {
  /** The delays of the messages that arrived during the first fault, by link. */
  const delays: Record<string, number[]> = {};
  let cluster: Cluster | undefined;
  const node: NodeFactory = ({ self, network, timers }) => {
    const now = (): number => cluster?.now() ?? 0;
    const call = (): void => {
      network.send('db', { sentAt: now() });
      timers.set('call', self === 'worker' ? seconds(1) : milliseconds(5), call);
    };
    return {
      start: () => (self === 'db' ? undefined : call()),
      onMessage(from, body) {
        const { sentAt } = body as { sentAt: number };
        const link = `${from}>${self}`;
        if (sentAt > seconds(2) && now() < seconds(3.5)) delays[link] = [...(delays[link] ?? []), now() - sentAt];
        if (self === 'db') network.send(from, { sentAt: now() });
      },
      onRequest: (_, reply) => reply(null),
      inspect: () => null,
    };
  };
  const client = answering(() => ({ type: 'ok', output: null }));
  const result = await run({
    target: { ...notebook, node, roles: () => roles, clients: { idle: client } },
    scenario: { ...quiet, workload: 'idle', checkers: [], rate: 20, duration: seconds(2 + 2 * faults.length) },
    registries: { workloads, nemeses },
    stalls: false,
    schedule: faults.map(([nemesis, options], index) => ({
      nemesis,
      options,
      at: seconds(2 + 2 * index),
      lasts: seconds(1.5),
    })),
    createWorld(options) {
      const world = createSimWorld(options);
      cluster = countsAll ? { ...world.cluster, inject: countingTraffic(world.cluster) } : world.cluster;
      return { ...world, cluster };
    },
  });
  return { ...result, delays, cluster: cluster as Cluster, what: result.history.faults.map(({ what }) => what) };
}

describe('a named link', () => {
  test.each([
    ['partition', { between: ['api', 'db'] }, ['db>worker', 'worker>db']],
    ['clog', { between: ['db', 'front'] }, ['db>worker', 'worker>db']],
    ['loss', { between: ['api', 'db'], share: 1 }, ['db>worker', 'worker>db']],
    ['partition', { between: ['api', 'db'], direction: 'replies' }, ['api-1>db', 'api-2>db', 'db>worker', 'worker>db']],
    [
      'partition',
      { between: ['api-1', 'db'], direction: 'requests' },
      ['api-2>db', 'db>api-2', 'db>worker', 'worker>db'],
    ],
  ])('%s %j leaves the other links open', async (nemesis, options, open) => {
    const { delays, doubts } = await runWith([[nemesis, options]]);
    expect(Object.keys(delays).sort()).toEqual(open);
    expect(doubts).toEqual([]);
  });

  test('is delayed in one direction, and the sender is not delayed elsewhere', async () => {
    const options = { between: ['api-1', 'db'], direction: 'replies', meanMs: 300, jitterMs: 0 };
    const { delays, what } = await runWith([['slow', options]]);
    const slowed = Object.keys(delays).filter((link) => Math.min(...(delays[link] ?? [])) >= milliseconds(300));
    expect(slowed).toEqual(['db>api-1']);
    expect(what).toEqual([expect.stringMatching(/^db → api-1: delayed by 300 ms/)]);
  });

  test('is reset repeatedly, with one count for all rounds', async () => {
    const { history, doubts } = await runWith([['reset', { between: ['api', 'db'], everyMs: 7 }]]);
    expect(history.faults[0]?.healed).toHaveLength(1);
    expect(history.faults[0]?.healed[0]?.affected).toBeGreaterThan(0);
    expect(doubts).toEqual([]);
  });

  test.each([
    ['partition', { between: ['api', 'dbb'] }, 'There is no `dbb`. Choose from api, api-1, api-2, worker, db, cache,'],
    ['slow', { between: 'db' }, 'Give two names'],
    ['loss', { between: ['db', 'db'] }, 'the same node'],
    ['reset', { between: ['api', 'db'], target: 'db' }, 'already selects the link'],
    ['partition', { between: ['api', 'db'], shape: 'one-way' }, 'set `direction`'],
    ['partition', { between: ['api', 'db'], direction: 'deaf' }, 'both, requests, replies'],
    ['slow', { direction: 'replies' }, 'Add the link'],
    ['kill', { target: 'apy' }, 'all, api, api-1, api-2, worker, db.'],
    ['kill', { target: 'cache' }, 'It is a helper'],
  ])('%s %j is refused before the run', (nemesis, options, hint) => {
    const validate = () =>
      validateFaults([{ nemesis, options, at: 0, lasts: 1 }], nemeses, { roles, helpers: ['cache'] });
    expect(validate).toThrow(expect.objectContaining({ hint: expect.stringContaining(hint) }));
  });
});

describe('a run', () => {
  const replicas: Planned = ['partition', { role: 'api' }];

  test('whose partitions only separate replicas that never talk is inconclusive', async () => {
    const { valid, vacuous, history } = await runWith([replicas, replicas], { countsAll: true });
    expect(valid).toBe('unknown');
    expect(vacuous).toMatch(/^partition \(\{api-.\} \| \{api-.\}\) affected no traffic.*`between: /);
    expect(history.faults[0]?.healed).toMatchObject([{ affected: 0 }]);
  });

  test('with one idle partition among others is not', async () => {
    const faults: Planned[] = [replicas, ['partition', { shape: 'isolate-random', node: 'db' }]];
    expect((await runWith(faults, { countsAll: true })).doubts).toEqual([]);
  });

  test.each(['partition', 'slow', 'reset'])(
    'with %s on a named link that is unused is inconclusive',
    async (nemesis) => {
      const { valid, vacuous } = await runWith([
        ['partition', { between: ['api', 'db'] }],
        [nemesis, { between: ['api', 'worker'] }],
      ]);
      expect(valid).toBe('unknown');
      expect(vacuous).toMatch(/api ↔ worker.* affected no traffic/);
    },
  );
});

describe("`between: 'next'`", () => {
  const cut: Planned = ['partition', { between: 'next' }];
  const loss: Planned = ['loss', { between: 'next' }];

  test('gives each link each fault, and reaches every link first', async () => {
    const { what, cluster } = await runWith([cut, loss, cut, loss]);
    expect(what).toEqual(['api ↔ db: cut', 'db ↔ worker: 20% lost', 'db ↔ worker: cut', 'api ↔ db: 20% lost']);
    expect(await linksLeft(cluster)).toEqual([]);
  });

  test('tells which links a short run did not reach', async () => {
    const { cluster } = await runWith([cut]);
    expect(await linksLeft(cluster)).toEqual([{ link: 'db → worker', faults: ['partition'], isUntouched: true }]);
  });

  test('names the caller first, and keeps the replicas of one service apart', () => {
    const links = linksInUse([
      { from: 'db-1', to: 'worker', packets: 1 },
      { from: 'worker', to: 'db-2', packets: 2, isCaller: true },
      { from: 'db-2', to: 'db-1', packets: 4 },
    ]);
    expect(links).toEqual([
      { ends: ['worker', 'db'], packets: 3 },
      { ends: ['db-1', 'db-2'], packets: 4 },
    ]);
  });
});

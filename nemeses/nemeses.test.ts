import { describe, expect, test } from 'vitest';
import type { Grudge } from '../harness/core/faults/cluster.ts';
import type { JsonObject, NodeId } from '../harness/core/model/types.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { nemeses } from '../targets/catalogue.ts';
import { drops, injectWith, nodesOf } from './inject.fixture.ts';

describe('built-in nemeses', () => {
  test('isolate-primary isolates the leader with the highest term', async () => {
    const run = await injectWith(nemeses.partition, { shape: 'isolate-primary' }, { leads: { n2: 4, n4: 7 } });
    expect(run.what).toBe('{n4} | {n1 n2 n3 n5}');
    expect(run.nodes).toEqual(['n4']);
    const grudge = run.grudges[0] as Grudge;
    expect(grudge.get('n4')).toEqual(['n1', 'n2', 'n3', 'n5'].toSorted(inDrawnOrder(grudge, 'n4')));
    expect(drops(grudge, 'n1', 'n4')).toBe(true);
  });

  test('a primary with a companion leaves a majority on the other side', async () => {
    const run = await injectWith(nemeses.partition, { shape: 'isolate-primary', companions: 1 }, { leads: { n1: 1 } });
    const sides = run.what?.split(' | ').map((side) => side.split(' ').length);
    expect(sides).toEqual([2, 3]);
    expect(run.nodes).toContain('n1');
  });

  test('the fault is skipped if no leader is found within patienceMs', async () => {
    for (const nemesis of [nemeses.partition, nemeses['isolate-and-restart']]) {
      const run = await injectWith(nemesis, { shape: 'isolate-primary', patienceMs: 300 }, {});
      expect(run.skipped).toBe('no leader found');
      expect(run.log.filter((what) => what !== 'sleep 50')).toEqual([]);
      expect(run.log.length).toBe(6);
    }
  });

  test.each([
    ['random', 1],
    ['primary', 1],
    ['others', 4],
    ['minority', 2],
    ['majority', 3],
    ['all', 5],
  ])('kill with target %s kills and restarts %i of five nodes', async (target, count) => {
    const run = await injectWith(nemeses.kill, { target }, { leads: { n3: 2 } });
    expect(run.nodes?.length).toBe(count);
    if (target === 'primary') expect(run.nodes).toEqual(['n3']);
    if (target === 'others') expect(run.nodes).not.toContain('n3');
    expect(run.log).toEqual([`kill ${run.nodes?.join(' ')}`, `heal kill ${run.nodes?.join(' ')}`]);
  });

  test('the name of a service selects one of its replicas', async () => {
    const roles = { 'api-1': 'node', 'api-2': 'node', 'api-gateway': 'node', db: 'behind' };
    const killed = await injectWith(nemeses.kill, { target: 'api' }, { roles });
    const isolated = await injectWith(nemeses.partition, { shape: 'isolate-random', node: 'api' }, { roles });
    for (const { nodes } of [killed, isolated]) {
      expect(nodes).toEqual([expect.stringMatching(/^api-[12]$/)]);
    }
  });

  test('a majority can exclude the primary', async () => {
    for (let seed = 0; seed < 20; seed++) {
      const run = await injectWith(nemeses.kill, { target: 'majority', spare: 'primary' }, { leads: { n3: 2 }, seed });
      expect(run.nodes).not.toContain('n3');
      expect(run.nodes?.length).toBe(3);
    }
  });

  test.each([
    ['pause', nemeses.pause, 'pause'],
    ['power', nemeses.power, 'power'],
    ['slow', nemeses.slow, 'slow'],
  ])('%s is injected and healed', async (_, nemesis, verb) => {
    const run = await injectWith(nemesis, {}, {});
    expect(run.log.length).toBe(2);
    expect(run.log[0]).toMatch(new RegExp(`^${verb} n`));
    expect(run.log[1]).toBe(`heal ${run.log[0]}`);
  });

  test('a clock jumps by 50% to 100% of offsetMs, and is healed', async () => {
    for (let seed = 0; seed < 50; seed++) {
      const run = await injectWith(nemeses.clock, { offsetMs: 100 }, { seed });
      const offset = Number(run.log[0]?.split(' ')[2]);
      expect(Math.abs(offset)).toBeLessThanOrEqual(100e6);
      expect(Math.abs(offset)).toBeGreaterThanOrEqual(50e6);
      expect(run.log[1]).toBe(`heal ${run.log[0]}`);
    }
    const forwards = await injectWith(nemeses.clock, { direction: 'forwards' }, {});
    expect(Number(forwards.log[0]?.split(' ')[2])).toBeGreaterThan(0);
  });

  test('a strobe shifts the clock back and forth until the fault ends', async () => {
    const run = await injectWith(nemeses.clock, { mode: 'strobe', everyMs: 100 }, { durationMs: 1000 });
    const shifts = run.log.filter((what) => what.startsWith('bend')).length;
    expect(shifts).toBe(5);
    expect(run.log.filter((what) => what.startsWith('heal bend')).length).toBe(shifts);
  });

  test('churn restarts one node at a time until the fault ends', async () => {
    const run = await injectWith(nemeses.churn, { downMs: 200, everyMs: 300 }, { durationMs: 2000 });
    const events = run.log.filter((what) => !what.startsWith('sleep'));
    expect(events.length).toBeGreaterThanOrEqual(8);
    events.forEach((what, index) => {
      expect(what.startsWith('heal')).toBe(index % 2 === 1);
    });
  });

  test('a dependency is degraded and then restored', async () => {
    const roles = { n1: 'caller', n2: 'dependency', n3: 'dependency' };
    const run = await injectWith(nemeses.dependency, { failureRate: 0.6, latencyMs: 40 }, { roles });
    expect(run.nodes).toEqual(['n2', 'n3']);
    expect(run.what).toBe('n2 n3: 60% failures, 40 ms latency');
    expect(run.log).toEqual([
      'control n2 {"failureRate":0.6,"latencyMs":40}',
      'control n3 {"failureRate":0.6,"latencyMs":40}',
      'heal control n3 {"failureRate":0,"latencyMs":0}',
      'heal control n2 {"failureRate":0,"latencyMs":0}',
    ]);
  });

  test('membership adds a spare, removes a member, or does both in that order', async () => {
    const setup = { nodes: 4, spares: 1, leads: { n2: 1 } };
    const moved = async (move: string) =>
      (await injectWith(nemeses.membership, { move, target: 'primary' }, setup)).log;
    expect(await moved('join')).toEqual(['join n4', 'heal join n4']);
    expect(await moved('leave')).toEqual(['leave n2', 'heal leave n2']);
    expect(await moved('replace')).toEqual(['join n4', 'leave n2', 'heal leave n2', 'heal join n4']);
  });

  test('an unconfirmed membership change is reverted, and the fault is skipped', async () => {
    const run = await injectWith(nemeses.membership, { move: 'replace' }, { spares: 1, refuses: true });
    expect(run).toMatchObject({ log: ['join n5', 'heal join n5'], skipped: 'n5 could not join' });
    expect(run.nodes).toBeUndefined();
  });

  test('the last two members never leave, and joining needs a spare', async () => {
    const two = await injectWith(nemeses.membership, {}, { nodes: 2 });
    expect(two.skipped).toBe('too few nodes to join or leave: 2 members and 0 spares are available');
    expect((await injectWith(nemeses.membership, { move: 'join' }, {})).skipped).toContain('too few nodes to join');
    expect((await injectWith(nemeses.membership, { move: 'leave' }, { nodes: 3 })).log).toHaveLength(2);
  });

  test.each([5, 6, 7])(
    "expel-majority removes enough of %i members to make the primary's side a majority",
    async (nodes) => {
      const run = await injectWith(nemeses['expel-majority'], {}, { nodes, leads: { n1: 1 } });
      const side = run.what?.match(/{(.*?)}/)?.[1]?.split(' ') ?? [];
      const leaving = run.log.filter((what) => what.startsWith('leave')).map((what) => what.slice(6));
      expect(side).toContain('n1');
      expect(side.length).toBeLessThanOrEqual(nodes / 2);
      expect(side.length).toBeGreaterThan((nodes - leaving.length) / 2);
      expect(leaving.filter((node) => side.includes(node))).toEqual([]);
      // No node rejoins before the cut is healed.
      expect(run.log.findIndex((what) => what.startsWith('heal'))).toBe(run.log.indexOf('heal cut'));
    },
  );

  test('node selection only considers members, not spares', async () => {
    const run = await injectWith(nemeses.kill, { target: 'majority' }, { spares: 2 });
    expect(run.nodes).toHaveLength(2);
    expect((await injectWith(nemeses.kill, { target: 'all' }, { spares: 2 })).nodes).toEqual(['n1', 'n2', 'n3']);
  });

  test('the others are restarted while the primary stays cut off until the end', async () => {
    const run = await injectWith(nemeses['isolate-and-restart'], { downMs: 300 }, { leads: { n2: 1 } });
    expect(run.log).toEqual(['cut', 'kill n1 n3 n4 n5', 'sleep 300', 'heal kill n1 n3 n4 n5', 'heal cut']);
  });

  test('a fault is skipped if the cluster has no such role, no minority, or too few nodes for the shape', async () => {
    expect((await injectWith(nemeses.kill, { role: 'king' }, {})).skipped).toContain('king');
    expect((await injectWith(nemeses.kill, { target: 'minority' }, { nodes: 1 })).skipped).toContain('minority');
    expect((await injectWith(nemeses.partition, { shape: 'majorities-ring' }, { nodes: 3 })).skipped).toContain(
      'at least 4 nodes',
    );
    expect((await injectWith(nemeses.partition, { shape: 'bridge' }, { nodes: 2 })).skipped).toContain(
      'at least 3 nodes',
    );
  });

  test('data is only destroyed if enough other nodes have it, unless unbounded is set', async () => {
    const roles = { l1: 'lock', h1: 'holder', h2: 'holder', h3: 'holder' };
    for (const [name, names] of [
      ['wipe', 'wipe'],
      ['bit-flip', 'bit-flip'],
      ['cut-short', 'truncate'],
    ] as const) {
      expect((await injectWith(nemeses[name], { target: 'l1' }, { roles })).skipped).toMatch(
        /^too few other nodes have the data of l1/,
      );
      expect((await injectWith(nemeses[name], { target: 'h2' }, { roles })).log[0]).toBe(`${names} h2`);
      const all = await injectWith(nemeses[name], { target: 'l1', unbounded: 'yes' }, { roles });
      expect(all.log[0]).toBe(`${names} l1`);
    }
    expect((await injectWith(nemeses['bit-flip'], { target: 'all' }, { nodes: 5 })).nodes).toHaveLength(2);
    // An unresponsive node may have been corrupted earlier and never come back.
    expect((await injectWith(nemeses['bit-flip'], { target: 'n1' }, { unresponsive: ['n4'] })).nodes).toEqual(['n1']);
    expect(
      (await injectWith(nemeses['bit-flip'], { target: 'n1' }, { unresponsive: ['n3', 'n4'] })).nodes,
    ).toBeUndefined();
    expect((await injectWith(nemeses.wipe, { target: 'all' }, { nodes: 5 })).nodes).toHaveLength(2);
  });

  test('a random shape is always possible for the cluster size', async () => {
    for (let seed = 0; seed < 40; seed++) {
      for (const nodes of [2, 3, 5]) {
        const run = await injectWith(nemeses.partition, { shape: 'random' }, { nodes, seed, leads: { n1: 1 } });
        expect(run.skipped).toBeUndefined();
      }
    }
  });

  test.each([
    ['partition', { shape: 'triangle' }],
    ['kill', { target: 'everybody' }],
    ['slow', { meanMs: -1 }],
    ['clock', { everyMs: 'soon' }],
  ] as const)('%s rejects an invalid option before injecting anything', async (name, options) => {
    const log: string[] = [];
    await expect(injectWith(nemeses[name], options, { log })).rejects.toThrow(HarnessError);
    expect(log).toEqual([]);
  });

  test('every nemesis is deterministic for a given seed', async () => {
    for (const nemesis of Object.values(nemeses)) {
      const runs = await Promise.all(
        [7, 7].map((seed) =>
          injectWith(
            nemesis,
            { shape: 'random' },
            { seed, leads: { n1: 1 }, roles: { n1: 'dependency', n2: 'dependency' } },
          ),
        ),
      );
      expect(runs[0]).toEqual(runs[1]);
    }
  });

  test('every nemesis declares all options that it reads', async () => {
    const roles = Object.fromEntries(nodesOf(5).map((node) => [node, 'dependency']));
    const common = { roles, leads: { n1: 1 } };
    for (const nemesis of Object.values(nemeses)) {
      const read = new Set<string>();
      for (const chosen of [
        {},
        { target: 'primary' },
        { shape: 'one-way' },
        { shape: 'isolate-random' },
        { after: 'restart' },
      ]) {
        const options = new Proxy<JsonObject>(chosen, {
          get(given, name) {
            // Ignore given options, because spreading the object also reads them.
            if (!(name in given)) read.add(String(name));
            return given[String(name)];
          },
        });
        await injectWith(nemesis, options, common);
      }
      const named: readonly string[] = nemesis.options ?? [];
      expect(
        [...read].filter((name) => !named.includes(name)),
        nemesis.name,
      ).toEqual([]);
      if (nemesis.options?.length !== 0) expect(read.size, nemesis.name).toBeGreaterThan(0);
    }
  });

  test('the registry keys match the nemesis names', () => {
    expect(Object.values(nemeses).map(({ name }) => name)).toEqual(Object.keys(nemeses));
  });
});

const inDrawnOrder = (grudge: Grudge, node: NodeId) => {
  const order = grudge.get(node) ?? [];
  return (a: NodeId, b: NodeId): number => order.indexOf(a) - order.indexOf(b);
};

describe('upgrade', () => {
  test('upgrades every node in turn, and rolls back in reverse order', async () => {
    const options = { image: 'store:2', betweenMs: 100 };
    const { log } = await injectWith(nemeses.upgrade, options, { nodes: 3, durationMs: 1000, log: [] });
    const moved = log.filter((line) => line.startsWith('upgrade'));
    expect(moved.map((line) => line.slice(-2)).sort()).toEqual(['n1', 'n2', 'n3']);
    expect(log.filter((line) => line.startsWith('heal'))).toEqual(moved.toReversed().map((line) => `heal ${line}`));
  });

  test('is skipped without an image', async () => {
    expect((await injectWith(nemeses.upgrade, {}, {})).skipped).toMatch(/^the `image` option is required/);
  });
});

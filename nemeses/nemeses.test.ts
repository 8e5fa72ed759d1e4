import { describe, expect, test } from 'vitest';
import type { Grudge } from '../harness/core/faults/cluster.ts';
import type { JsonObject, NodeId } from '../harness/core/model/types.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { nemeses } from '../targets/catalogue.ts';
import { drops, injectWith, nodesOf } from './inject.fixture.ts';

describe('what is hit', () => {
  test('the primary is isolated: the node of the highest term that says it leads', async () => {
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

  test('where nobody leads the fault is skipped, with the reason, after its patience', async () => {
    for (const nemesis of [nemeses.partition, nemeses['isolate-and-restart']]) {
      const run = await injectWith(nemesis, { shape: 'isolate-primary', patienceMs: 300 }, {});
      expect(run.skipped).toBe('no node said that it leads');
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
  ])('kill of %s hits %i of five, and starts the same again', async (target, count) => {
    const run = await injectWith(nemeses.kill, { target }, { leads: { n3: 2 } });
    expect(run.nodes?.length).toBe(count);
    if (target === 'primary') expect(run.nodes).toEqual(['n3']);
    if (target === 'others') expect(run.nodes).not.toContain('n3');
    expect(run.log).toEqual([`kill ${run.nodes?.join(' ')}`, `heal kill ${run.nodes?.join(' ')}`]);
  });

  test('a majority can spare the primary', async () => {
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
  ])('%s hits and is taken back', async (_, nemesis, verb) => {
    const run = await injectWith(nemesis, {}, {});
    expect(run.log.length).toBe(2);
    expect(run.log[0]).toMatch(new RegExp(`^${verb} n`));
    expect(run.log[1]).toBe(`heal ${run.log[0]}`);
  });

  test('a clock jumps by at most what was asked, and back', async () => {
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

  test('a strobe bends and straightens until its time is over, and leaves the clock straight', async () => {
    const run = await injectWith(nemeses.clock, { mode: 'strobe', everyMs: 100 }, { lastsMs: 1000 });
    const bends = run.log.filter((what) => what.startsWith('bend')).length;
    expect(bends).toBe(5);
    expect(run.log.filter((what) => what.startsWith('heal bend')).length).toBe(bends);
  });

  test('churn restarts one node at a time until its time is over', async () => {
    const run = await injectWith(nemeses.churn, { downMs: 200, everyMs: 300 }, { lastsMs: 2000 });
    const events = run.log.filter((what) => !what.startsWith('sleep'));
    expect(events.length).toBeGreaterThanOrEqual(8);
    events.forEach((what, index) => {
      expect(what.startsWith('heal')).toBe(index % 2 === 1);
    });
  });

  test('a dependency is told to be ill, and told to be healthy at the end', async () => {
    const roles = { n1: 'caller', n2: 'dependency', n3: 'dependency' };
    const run = await injectWith(nemeses.dependency, { failureRate: 0.6, latencyMs: 40 }, { roles });
    expect(run.nodes).toEqual(['n2', 'n3']);
    expect(run.what).toBe('n2 n3 fails 60 % and takes 40 ms');
    expect(run.log).toEqual([
      'control n2 {"failureRate":0.6,"latencyMs":40}',
      'control n3 {"failureRate":0.6,"latencyMs":40}',
      'heal control n3 {"failureRate":0,"latencyMs":0}',
      'heal control n2 {"failureRate":0,"latencyMs":0}',
    ]);
  });

  test('a spare joins, a member leaves, or first the one and then the other', async () => {
    const circumstances = { nodes: 4, spares: 1, leads: { n2: 1 } };
    const moved = async (move: string) =>
      (await injectWith(nemeses.membership, { move, target: 'primary' }, circumstances)).log;
    expect(await moved('join')).toEqual(['join n4', 'heal join n4']);
    expect(await moved('leave')).toEqual(['leave n2', 'heal leave n2']);
    expect(await moved('replace')).toEqual(['join n4', 'leave n2', 'heal leave n2', 'heal join n4']);
  });

  test('whoever was asked to move is brought back where the cluster did not consent, and the fault is skipped', async () => {
    const run = await injectWith(nemeses.membership, { move: 'replace' }, { spares: 1, refuses: true });
    expect(run).toMatchObject({ log: ['join n5', 'heal join n5'], skipped: 'n5 could not join' });
    expect(run.nodes).toBeUndefined();
  });

  test('the last two members stay, and without a spare nobody joins', async () => {
    const two = await injectWith(nemeses.membership, {}, { nodes: 2 });
    expect(two.skipped).toBe('too few to join or leave: 2 members and 0 spares are where they began');
    expect((await injectWith(nemeses.membership, { move: 'join' }, {})).skipped).toContain('too few to join');
    expect((await injectWith(nemeses.membership, { move: 'leave' }, { nodes: 3 })).log).toHaveLength(2);
  });

  test.each([5, 6, 7])(
    'of %i members so many are asked to leave that the side of the primary becomes a majority',
    async (nodes) => {
      const run = await injectWith(nemeses['expel-majority'], {}, { nodes, leads: { n1: 1 } });
      const side = run.what?.match(/{(.*?)}/)?.[1]?.split(' ') ?? [];
      const leaving = run.log.filter((what) => what.startsWith('leave')).map((what) => what.slice(6));
      expect(side).toContain('n1');
      expect(side.length).toBeLessThanOrEqual(nodes / 2);
      expect(side.length).toBeGreaterThan((nodes - leaving.length) / 2);
      expect(leaving.filter((node) => side.includes(node))).toEqual([]);
      // Nobody comes back before the cut is healed.
      expect(run.log.findIndex((what) => what.startsWith('heal'))).toBe(run.log.indexOf('heal cut'));
    },
  );

  test('a majority is one of the members, and spares are left alone', async () => {
    const run = await injectWith(nemeses.kill, { target: 'majority' }, { spares: 2 });
    expect(run.nodes).toHaveLength(2);
    expect((await injectWith(nemeses.kill, { target: 'all' }, { spares: 2 })).nodes).toEqual(['n1', 'n2', 'n3']);
  });

  test('the others are restarted while the primary stays cut off until the end', async () => {
    const run = await injectWith(nemeses['isolate-and-restart'], { downMs: 300 }, { leads: { n2: 1 } });
    expect(run.log).toEqual(['cut', 'kill n1 n3 n4 n5', 'sleep 300', 'heal kill n1 n3 n4 n5', 'heal cut']);
  });

  test('what cannot be aimed is skipped: no such role, no minority, no ring', async () => {
    expect((await injectWith(nemeses.kill, { role: 'king' }, {})).skipped).toContain('king');
    expect((await injectWith(nemeses.kill, { target: 'minority' }, { nodes: 1 })).skipped).toContain('minority');
    expect((await injectWith(nemeses.partition, { shape: 'majorities-ring' }, { nodes: 3 })).skipped).toContain(
      '3 nodes',
    );
    expect((await injectWith(nemeses.partition, { shape: 'bridge' }, { nodes: 2 })).skipped).toContain('2 nodes');
  });

  test('data is only taken where others have it too, unless that is asked for', async () => {
    const roles = { l1: 'lock', h1: 'holder', h2: 'holder', h3: 'holder' };
    for (const [name, names] of [
      ['wipe', 'wipe'],
      ['bit-flip', 'bit-flip'],
      ['cut-short', 'truncate'],
    ] as const) {
      expect((await injectWith(nemeses[name], { target: 'l1' }, { roles })).skipped).toMatch(
        /^too few have a copy of what l1/,
      );
      expect((await injectWith(nemeses[name], { target: 'h2' }, { roles })).log[0]).toBe(`${names} h2`);
      const all = await injectWith(nemeses[name], { target: 'l1', unbounded: 'yes' }, { roles });
      expect(all.log[0]).toBe(`${names} l1`);
    }
    expect((await injectWith(nemeses['bit-flip'], { target: 'all' }, { nodes: 5 })).nodes).toHaveLength(2);
    // Whom it has damaged before may be down for good.
    expect((await injectWith(nemeses['bit-flip'], { target: 'n1' }, { silent: ['n4'] })).nodes).toEqual(['n1']);
    expect((await injectWith(nemeses['bit-flip'], { target: 'n1' }, { silent: ['n3', 'n4'] })).nodes).toBeUndefined();
    expect((await injectWith(nemeses.wipe, { target: 'all' }, { nodes: 5 })).nodes).toHaveLength(2);
  });

  test('a random shape is one that the cluster can have', async () => {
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
    ['clock', { everyMs: '1s' }],
  ] as const)('a wrong option of %s is refused by name before anything is hit', async (name, options) => {
    const log: string[] = [];
    await expect(injectWith(nemeses[name], options, { log })).rejects.toThrow(HarnessError);
    expect(log).toEqual([]);
  });

  test('every nemesis hits whom the seed says: twice the same', async () => {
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

  test('every nemesis names all the options that it reads: others are refused before a run', async () => {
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
            // What is given is read by whoever copies it, too.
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

  test('the names in the registry are the names of the nemeses', () => {
    expect(Object.values(nemeses).map(({ name }) => name)).toEqual(Object.keys(nemeses));
  });
});

const inDrawnOrder = (grudge: Grudge, node: NodeId) => {
  const order = grudge.get(node) ?? [];
  return (a: NodeId, b: NodeId): number => order.indexOf(a) - order.indexOf(b);
};

describe('upgrade', () => {
  test('moves one node after the other, each once the one before serves, and back in reverse', async () => {
    const options = { image: 'store:2', betweenMs: 100 };
    const { log } = await injectWith(nemeses.upgrade, options, { nodes: 3, lastsMs: 1000, log: [] });
    const moved = log.filter((line) => line.startsWith('upgrade'));
    expect(moved.map((line) => line.slice(-2)).sort()).toEqual(['n1', 'n2', 'n3']);
    expect(log.filter((line) => line.startsWith('heal'))).toEqual(moved.toReversed().map((line) => `heal ${line}`));
  });

  test('is skipped where nobody says to which image', async () => {
    expect((await injectWith(nemeses.upgrade, {}, {})).skipped).toMatch(/^nobody said to which image/);
  });
});

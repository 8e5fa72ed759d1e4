import { describe, expect, test } from 'vitest';
import type { ActiveFault, Cluster, Nemesis } from '../core/faults/cluster.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { Disk, NodeFactory } from '../core/model/node.ts';
import type { Scenario } from '../core/model/target.ts';
import type { Json } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';
import { createSimWorld } from '../sim/world.ts';
import { nemeses, notebook, scenario, workloads } from './notebook.fixture.ts';
import { injectInto, quiet, run, withFault } from './run.fixture.ts';
import type { RunOptions, WorldFactory } from './run.ts';

describe('faults', () => {
  test('a fault hits when scheduled, lasts as long, and brings evidence of both', async () => {
    const { history, faults, doubts } = await run({ scenario });
    expect(doubts).toEqual([]);
    expect(faults).toBe(history.header.schedule.length);
    expect(faults).toBeGreaterThan(1);
    history.faults.forEach((fault, index) => {
      const scheduled = history.header.schedule[index];
      expect(fault.from).toBe(scheduled?.at);
      expect(fault.until).toBe((scheduled?.at ?? 0) + (scheduled?.lasts ?? 0));
      expect(fault.struck.length).toBeGreaterThan(0);
      expect([...fault.struck, ...fault.healed].every(({ took }) => took)).toBe(true);
    });
  });

  test('no fault outlasts the main phase', async () => {
    const { history } = await run(
      withFault(
        {
          inject: (context) => injectInto(context, context.cluster.kill(['n1'])),
        },
        { faults: [{ nemesis: 'test', first: [0, 0], lasts: [seconds(99), seconds(99)] }] },
      ),
    );
    expect(history.faults[0]?.until).toBe(seconds(1));
  });

  test('a nemesis whose needs are not met is skipped with the reason, and a run without any other fault proves nothing', async () => {
    const { history, faults, valid, vacuous } = await run(
      withFault({ needs: ['control'], inject: () => Promise.reject(new Error('was hit all the same')) }),
    );
    expect(history.faults[0]?.skipped).toMatch(/^cannot control here: no node of notebook/);
    expect(faults).toBe(0);
    expect(valid).toBe('unknown');
    expect(vacuous).toMatch(/^no fault was injected: test was skipped \(cannot control here/);
  });

  test('a fault that breaks off is healed all the same, and leaves a doubt', async () => {
    const { history, doubts, valid } = await run(
      withFault({
        async inject({ cluster, record, inflict }) {
          record(['n1'], 'half a fault');
          await inflict(cluster.kill(['n1']));
          throw new Error('the engine went away');
        },
      }),
    );
    expect(history.faults[0]?.healed.length).toBe(1);
    expect(doubts).toEqual(['test (half a fault) broke off: the engine went away']);
    expect(valid).toBe('unknown');
    expect(history.events.filter(({ kind, node }) => kind === 'started' && node === 'n1').length).toBe(2);
  });

  test('a fault that did not take effect is a doubt: no run is valid under a fault that was none', async () => {
    const vain = async () => ({
      evidence: { took: false, how: 'all packets came through' },
      heal: async () => ({ took: true, how: '' }),
    });
    const { doubts, valid } = await run(
      withFault({
        inject: (context) => injectInto(context, vain()),
      }),
    );
    expect(doubts).toEqual(['test (a fault) did not take effect: all packets came through']);
    expect(valid).toBe('unknown');
  });

  describe('a node that dies of its disk only after that was healed', () => {
    /** It dies where its disk says that a sync has failed. */
    const strict: NodeFactory = (environment, variant) => {
      const sync: Disk['sync'] = (file, done) =>
        environment.disk.sync(file, (error) => {
          if (error !== undefined) throw error;
          done();
        });
      return (notebook.node as NodeFactory)({ ...environment, disk: { ...environment.disk, sync } }, variant);
    };
    const nemesisOf = (needs: Nemesis['needs'], injure: (cluster: Cluster) => Promise<ActiveFault>): Nemesis => ({
      ...{ name: '', about: '', needs },
      inject: (context) => injectInto(context, injure(context.cluster)),
    });
    const fault = (nemesis: string, at: number, lasts = 5000) => ({
      ...{ nemesis, options: {}, at: milliseconds(at), lasts: milliseconds(lasts) },
    });
    const lifeOfHit = async (schedule: NonNullable<RunOptions['schedule']>, more: Partial<Scenario>) => {
      const { history, doubts } = await run({
        target: { ...notebook, node: strict },
        scenario: { ...quiet, ...more },
        schedule,
        registries: {
          workloads,
          nemeses: {
            slow: nemesisOf([], (cluster) => cluster.spoilDisk(['n1'], { kind: 'disk-slow', by: milliseconds(50) })),
            still: nemesisOf([], (cluster) => cluster.pause(['n1'])),
            failing: nemesisOf(['disk-error'], (cluster) =>
              cluster.spoilDisk(['n1'], { kind: 'disk-error', share: 1 }),
            ),
          },
        },
      });
      expect(doubts).toEqual([]);
      const life = history.events.filter(({ node }) => node === 'n1');
      const died = life.findLast(({ kind }) => kind === 'crashed')?.at ?? 0;
      const started = life.find(({ kind, at }) => kind === 'started' && at > died)?.at ?? Number.POSITIVE_INFINITY;
      return { died, started, healed: history.faults.find(({ nemesis }) => nemesis === 'failing')?.until };
    };

    test('serves where a majority must make progress', async () => {
      // Stopped while it waits for its disk, it hears that this failed when it goes on.
      const schedule = [fault('slow', 900), fault('failing', 901), fault('still', 940)];
      const { died, started } = await lifeOfHit(schedule, { liveness: { within: seconds(1) } });
      expect(died).toBeGreaterThan(seconds(1));
      expect(started - died).toBeLessThan(milliseconds(200));
    });

    test('is started again though no other fault ends', async () => {
      const schedule = [fault('slow', 100), fault('failing', 200, 30), fault('still', 203, 300)];
      const { died, started, healed } = await lifeOfHit(schedule, { duration: seconds(4) });
      expect(died).toBeGreaterThan(healed as number);
      expect(started).toBeLessThan(seconds(2));
    });
  });

  test.each<[string, (cluster: Cluster) => Promise<ActiveFault>, string]>([
    [
      'damage',
      (cluster) => cluster.rot(['n2'], { kind: 'bit-flip', bits: 1 }),
      'n2: there is nothing on its disk to damage',
    ],
    ['cut off', (cluster) => cluster.cut(new Map()), 'there is no link between nodes'],
    ['command', (cluster) => cluster.control('n2', {}, {}), 'n2 is down and takes no commands'],
  ])('a fault that finds nothing to %s is skipped with the reason, and is no doubt', async (what, injure, reason) => {
    const { history, doubts } = await run(
      withFault({
        async inject({ cluster, record, inflict }) {
          if (what === 'command') await cluster.kill(['n2']);
          record(['n2'], what);
          await inflict(injure(cluster));
          return undefined;
        },
      }),
    );
    expect(history.faults[0]?.skipped).toBe(reason);
    expect(doubts).toEqual([`no fault was injected: test was skipped (${reason})`]);
  });

  test('a heal that fails is a doubt, and the other active faults are healed', async () => {
    const healed: string[] = [];
    const active = (name: string) =>
      Promise.resolve({
        evidence: { took: true, how: name },
        heal: async () => {
          if (name === 'second') throw new Error('stuck');
          healed.push(name);
          return { took: true, how: name };
        },
      });
    const { doubts } = await run(
      withFault({
        async inject({ record, inflict }) {
          record(['n1'], 'three');
          for (const name of ['first', 'second', 'third']) await inflict(active(name));
          return undefined;
        },
      }),
    );
    expect(healed).toEqual(['third', 'first']);
    expect(doubts).toEqual(['test (three) did not heal: stuck']);
  });

  test("a nemesis' own heal runs first, and what it healed is not healed again", async () => {
    const log: string[] = [];
    const { history } = await run(
      withFault({
        async inject({ cluster, record, inflict, over }) {
          record(['n1'], 'loop');
          const active = await inflict(cluster.pause(['n1']));
          return async () => {
            log.push(`over ${over()}`);
            await active.heal();
            log.push('healed');
          };
        },
      }),
    );
    expect(log).toEqual(['over true', 'healed']);
    expect(history.faults[0]?.healed.length).toBe(1);
    expect(history.events.filter(({ kind }) => kind === 'resumed').length).toBe(1);
  });

  describe('a node that dies of what a fault takes from it', () => {
    const fullDisk = (change: Partial<RunOptions> = {}) =>
      run({
        ...withFault({
          needs: ['disk-full'],
          inject: (context) => injectInto(context, context.cluster.spoilDisk(['n1'], { kind: 'disk-full' })),
        }),
        ...change,
      });

    test('is no doubt, and is started again when that is healed', async () => {
      const { history, doubts, valid } = await fullDisk();
      const [fault] = history.faults;
      expect(fault?.mayKill).toEqual(['disk-full']);
      expect(fault?.healed.map(({ how }) => how)).toEqual(['n1: its disk works again', 'n1: had died, process 2 runs']);
      const life = history.events.filter(({ node }) => node === 'n1').map(({ kind }) => kind);
      expect(life).toEqual(['started', 'crashed', 'started']);
      expect(doubts).toEqual([]);
      expect(valid).toBe('valid');
    });

    test('is a doubt when it crashes as it is started again', async () => {
      const forgetful: NodeFactory = (environment, variant) => {
        const node = (notebook.node as NodeFactory)(environment, variant);
        const start = (): void => {
          if (environment.disk.read('notebook') !== undefined) throw new Error('whose notebook is this?');
          node.start();
        };
        return { ...node, start };
      };
      const { doubts, history } = await fullDisk({ target: { ...notebook, node: forgetful } });
      expect(history.faults[0]?.healed.at(-1)?.how).toBe('n1: had died, it was started and has crashed');
      expect(doubts[0]).toBe('n1 crashed after 0.400 s: Error: whose notebook is this?');
    });

    test('runs at the end though it stood still while that was healed', async () => {
      const strict: NodeFactory = (environment, variant) => {
        const sync: Disk['sync'] = (file, done) =>
          environment.disk.sync(file, (error) => {
            if (error !== undefined) throw error;
            done();
          });
        return (notebook.node as NodeFactory)({ ...environment, disk: { ...environment.disk, sync } }, variant);
      };
      const nemesisOf = (needs: Nemesis['needs'], injure: (cluster: Cluster) => Promise<ActiveFault>): Nemesis => ({
        ...{ name: '', about: '', needs },
        inject: (context) => injectInto(context, injure(context.cluster)),
      });
      const fault = (nemesis: string, at: number, lasts: number) => ({
        ...{ nemesis, options: {}, at: milliseconds(at), lasts: milliseconds(lasts) },
      });
      const { history, doubts } = await run({
        target: { ...notebook, node: strict },
        // Slow, so that it waits for its disk when it is stopped, and is told while it stands still.
        schedule: [fault('slow', 0, 900), fault('still', 200, 700), fault('failing', 201, 200)],
        registries: {
          workloads,
          nemeses: {
            slow: nemesisOf([], (cluster) => cluster.spoilDisk(['n1'], { kind: 'disk-slow', by: milliseconds(100) })),
            still: nemesisOf([], (cluster) => cluster.pause(['n1'])),
            failing: nemesisOf(['disk-error'], (cluster) =>
              cluster.spoilDisk(['n1'], { kind: 'disk-error', share: 1 }),
            ),
          },
        },
      });
      const life = history.events.filter(({ node }) => node === 'n1').map(({ kind }) => kind);
      expect(life).toEqual(['started', 'paused', 'resumed', 'crashed', 'started']);
      expect(doubts).toEqual([]);
    });
  });

  test('a skip says why, and is no doubt where others hit', async () => {
    const { scenario: planned, registries } = withFault({ inject: async ({ skip }) => void skip('nobody leads') });
    const dark = { nemesis: 'dark', first: milliseconds(100), lasts: milliseconds(100) };
    const { history, doubts, valid } = await run({
      scenario: { ...quiet, faults: [...(planned?.faults ?? []), dark] },
      registries: { workloads, nemeses: { ...nemeses, ...registries?.nemeses } },
    });
    expect(history.faults.map(({ skipped }) => skipped)).toEqual(expect.arrayContaining(['nobody leads', undefined]));
    expect({ doubts, valid }).toEqual({ doubts: [], valid: 'valid' });
  });

  test('wrong options of a nemesis end the run with their own error', async () => {
    const refusing = withFault({
      inject: () => Promise.reject(new HarnessError({ code: 'bad-usage', message: 'no such shape', hint: '' })),
    });
    await expect(run(refusing)).rejects.toThrow('no such shape');
  });

  test('when a generator breaks all faults are healed before the error is told', async () => {
    const events: string[] = [];
    const broken = {
      ...workloads.adds,
      generator: () => ({
        next: ({ now }: { now: number }) => {
          if (now > milliseconds(200)) throw new Error('generator broke');
          return { kind: 'wait' as const, until: now + milliseconds(50), next: broken.generator() };
        },
      }),
    };
    const options = withFault({
      inject: (context) => injectInto(context, context.cluster.pause(['n1'])),
    });
    const result = run({
      ...options,
      registries: { workloads: { adds: broken }, nemeses: options.registries?.nemeses ?? {} },
      sink: (line) => events.push(line),
    });
    await expect(result).rejects.toThrow('generator broke');
    expect(events.some((line) => line.includes('"kind":"paused"'))).toBe(true);
    expect(events.some((line) => line.includes('"kind":"resumed"'))).toBe(true);
  });
});

describe('interruption', () => {
  test('an abort ends the load, heals, and finishes the history', async () => {
    const controller = new AbortController();
    const fault = withFault(
      {
        inject: (context) => injectInto(context, context.cluster.kill(['n1'])),
      },
      { duration: seconds(100), faults: [{ nemesis: 'test', first: [0, 0], lasts: [seconds(90), seconds(90)] }] },
    );
    const { history, interrupted, doubts, valid, lines } = await run({
      ...fault,
      signal: controller.signal,
      createWorld: during(milliseconds(800), () => controller.abort()),
    });
    expect(interrupted).toBe(true);
    expect(history.faults[0]?.until).toBe(milliseconds(800));
    expect(history.faults[0]?.healed.every(({ took }) => took)).toBe(true);
    expect(history.operations.every(({ calledAt, phase }) => calledAt <= milliseconds(800) && phase === 'main')).toBe(
      true,
    );
    expect(lines.at(-1)).toContain('"t":"end"');
    expect(doubts).toEqual(['interrupted after 0.8 s']);
    expect(valid).toBe('unknown');
  });

  test('an abort before the run began leaves a short history', async () => {
    const { history, interrupted } = await run({ signal: AbortSignal.abort() });
    expect(interrupted).toBe(true);
    expect(history.endedAt).toBeLessThan(milliseconds(1));
  });
});

/** The simulator, in which something happens outside at a given moment. */
const during =
  (time: number, action: () => void): WorldFactory =>
  (options) => {
    const world = createSimWorld(options);
    world.at(time, action);
    return world;
  };

test('nodes are observed at the interval, with who leads', async () => {
  const { history } = await run();
  const mine = history.observations.filter(({ node }) => node === 'n1');
  expect(mine.slice(0, 3).map(({ at }) => at)).toEqual([200, 400, 600].map(milliseconds));
  expect(mine.every(({ leads }) => leads?.term === 1)).toBe(true);
  expect(mine.at(-1)?.metrics.numbers_total).toBeGreaterThan(100);
  expect(history.observations.some(({ node, leads }) => node !== 'n1' && leads !== undefined)).toBe(false);
});

test('an inspection that never answers delays nobody', async () => {
  const stuck: WorldFactory = (options) => {
    const world = createSimWorld(options);
    const cluster: Cluster = {
      ...world.cluster,
      inspect: (node) => (node === 'n2' ? new Promise(() => {}) : world.cluster.inspect(node)),
    };
    return { ...world, cluster };
  };
  const { history } = await run({ createWorld: stuck });
  const seen = (node: string): Json => history.observations.filter((observation) => observation.node === node).length;
  expect(seen('n1')).toBeGreaterThan(5);
  expect(seen('n2')).toBe(0);
});

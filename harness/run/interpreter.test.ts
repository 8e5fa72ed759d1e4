import { describe, expect, test } from 'vitest';
import { nemeses, notebook, scenario, workloads } from '../../targets/catalogue/notebook.fixture.ts';
import type { ActiveFault, Cluster, Nemesis } from '../core/faults/cluster.ts';
import { limit, repeat } from '../core/generators/generators.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { Disk, NodeFactory } from '../core/model/node.ts';
import type { Connection, Scenario } from '../core/model/target.ts';
import type { Completion, Json } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';
import { createSimWorld } from '../worlds/sim/world.ts';
import { injectInto, quiet, run, withFault } from './run.fixture.ts';
import type { RunConfig, WorldFactory } from './run.ts';

/** Nodes that crash when an fsync fails. */
const strict: NodeFactory = (environment, variant) => {
  const sync: Disk['sync'] = (file, done) =>
    environment.disk.sync(file, (error) => {
      if (error !== undefined) throw error;
      done();
    });
  return (notebook.node as NodeFactory)({ ...environment, disk: { ...environment.disk, sync } }, variant);
};

const nemesisOf = (needs: Nemesis['needs'], inject: (cluster: Cluster) => Promise<ActiveFault>): Nemesis => ({
  name: '',
  about: '',
  needs,
  inject: (context) => injectInto(context, inject(context.cluster)),
});

const scheduled = (nemesis: string, atMs: number, durationMs = 5000) => ({
  nemesis,
  options: {},
  at: milliseconds(atMs),
  lasts: milliseconds(durationMs),
});

describe('faults', () => {
  test('a fault is injected and healed on schedule, with evidence of both', async () => {
    const { history, faults, doubts } = await run({ scenario });
    expect(doubts).toEqual([]);
    expect(faults).toBe(history.header.schedule.length);
    expect(faults).toBeGreaterThan(1);
    history.faults.forEach((fault, index) => {
      const planned = history.header.schedule[index];
      expect(fault.from).toBe(planned?.at);
      expect(fault.until).toBe((planned?.at ?? 0) + (planned?.lasts ?? 0));
      expect(fault.struck.length).toBeGreaterThan(0);
      expect([...fault.struck, ...fault.healed].every(({ took }) => took)).toBe(true);
    });
  });

  test('no fault outlasts the main phase', async () => {
    const { history } = await run(
      withFault(
        {
          inject: (context) => injectInto(context, context.cluster.inject({ kind: 'kill', nodes: ['n1'] })),
        },
        { faults: [{ nemesis: 'test', first: [0, 0], lasts: [seconds(99), seconds(99)] }] },
      ),
    );
    expect(history.faults[0]?.until).toBe(seconds(1));
  });

  test('a nemesis with unmet needs is skipped, and a run with no other fault is vacuous', async () => {
    const { history, faults, valid, vacuous } = await run(
      withFault({ needs: ['control'], inject: () => Promise.reject(new Error('it was injected anyway')) }),
    );
    expect(history.faults[0]?.skipped).toMatch(/control/);
    expect(faults).toBe(0);
    expect(valid).toBe('unknown');
    expect(vacuous).toBe(`no fault was injected: test was skipped (${history.faults[0]?.skipped})`);
  });

  test('a partly injected fault is healed and makes the run inconclusive', async () => {
    const { history, doubts, valid } = await run(
      withFault({
        async inject({ cluster, record, inflict }) {
          record(['n1'], 'half a fault');
          await inflict(cluster.inject({ kind: 'kill', nodes: ['n1'] }));
          throw new Error('the engine went away');
        },
      }),
    );
    expect(history.faults[0]?.healed.length).toBe(1);
    expect(doubts).toEqual([expect.stringMatching(/half a fault.*the engine went away/)]);
    expect(valid).toBe('unknown');
    expect(history.events.filter(({ kind, node }) => kind === 'started' && node === 'n1').length).toBe(2);
  });

  test('a fault that had no effect makes the run inconclusive', async () => {
    const ineffective = async () => ({
      evidence: { took: false, how: 'all packets came through' },
      heal: async () => ({ took: true, how: '' }),
    });
    const { doubts, valid } = await run(
      withFault({
        inject: (context) => injectInto(context, ineffective()),
      }),
    );
    expect(doubts).toEqual([expect.stringMatching(/a fault.*all packets came through/)]);
    expect(valid).toBe('unknown');
  });

  describe('a node that exits on a disk error after the heal', () => {
    const crashAndRestart = async (schedule: NonNullable<RunConfig['schedule']>, more: Partial<Scenario>) => {
      const { history, doubts } = await run({
        target: { ...notebook, node: strict },
        scenario: { ...quiet, ...more },
        schedule,
        registries: {
          workloads,
          nemeses: {
            slow: nemesisOf([], (cluster) =>
              cluster.inject({ kind: 'disk-slow', by: milliseconds(50), nodes: ['n1'] }),
            ),
            pause: nemesisOf([], (cluster) => cluster.inject({ kind: 'pause', nodes: ['n1'] })),
            failing: nemesisOf(['disk-error'], (cluster) =>
              cluster.inject({ kind: 'disk-error', share: 1, nodes: ['n1'] }),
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

    test('is restarted for the liveness phase', async () => {
      // It is paused while it waits for the disk, and sees the error when it resumes.
      const schedule = [scheduled('slow', 900), scheduled('failing', 901), scheduled('pause', 940)];
      const { died, started } = await crashAndRestart(schedule, { liveness: { within: seconds(1) } });
      expect(died).toBeGreaterThan(seconds(1));
      expect(started - died).toBeLessThan(milliseconds(200));
    });

    test('is restarted even if no other fault ends', async () => {
      const schedule = [scheduled('slow', 100), scheduled('failing', 200, 30), scheduled('pause', 203, 300)];
      const { died, started, healed } = await crashAndRestart(schedule, { duration: seconds(4) });
      expect(died).toBeGreaterThan(healed as number);
      expect(started).toBeLessThan(seconds(2));
    });
  });

  test.each<[string, (cluster: Cluster) => Promise<ActiveFault>, RegExp]>([
    [
      'damage',
      (cluster) => cluster.inject({ kind: 'disk-rot', nodes: ['n2'], corruption: { kind: 'bit-flip', bits: 1 } }),
      /^n2.*disk/,
    ],
    ['cut off', (cluster) => cluster.inject({ kind: 'cut', grudge: new Map() }), /link/],
    ['command', (cluster) => cluster.inject({ kind: 'control', node: 'n2', command: {}, undo: {} }), /^n2 is down/],
  ])('a fault with nothing to %s is skipped with a reason', async (what, inject, reason) => {
    const { history, doubts } = await run(
      withFault({
        async inject({ cluster, record, inflict }) {
          if (what === 'command') await cluster.inject({ kind: 'kill', nodes: ['n2'] });
          record(['n2'], what);
          await inflict(inject(cluster));
          return undefined;
        },
      }),
    );
    expect(history.faults[0]?.skipped).toMatch(reason);
    expect(doubts).toEqual([`no fault was injected: test was skipped (${history.faults[0]?.skipped})`]);
  });

  test('a failed heal makes the run inconclusive, and the other faults are still healed', async () => {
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
    expect(doubts).toEqual([expect.stringMatching(/three.*heal.*stuck/)]);
  });

  test("a nemesis' own heal runs first, and what it healed is not healed again", async () => {
    const log: string[] = [];
    const { history } = await run(
      withFault({
        async inject({ cluster, record, inflict, over }) {
          record(['n1'], 'loop');
          const active = await inflict(cluster.inject({ kind: 'pause', nodes: ['n1'] }));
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

  describe('a node that exits because its disk is full', () => {
    const fullDisk = (change: Partial<RunConfig> = {}) =>
      run({
        ...withFault({
          needs: ['disk-full'],
          inject: (context) => injectInto(context, context.cluster.inject({ kind: 'disk-full', nodes: ['n1'] })),
        }),
        ...change,
      });

    test('is expected, and is restarted at the heal', async () => {
      const { history, doubts, valid } = await fullDisk();
      const [fault] = history.faults;
      expect(fault?.mayKill).toEqual(['disk-full']);
      expect(fault?.healed.map(({ took }) => took)).toEqual([true, true]);
      const life = history.events.filter(({ node }) => node === 'n1').map(({ kind }) => kind);
      expect(life).toEqual(['started', 'crashed', 'started']);
      expect(doubts).toEqual([]);
      expect(valid).toBe('valid');
    });

    test('makes the run inconclusive if it crashes on restart', async () => {
      const forgetful: NodeFactory = (environment, variant) => {
        const node = (notebook.node as NodeFactory)(environment, variant);
        const start = (): void => {
          if (environment.disk.read('notebook') !== undefined) throw new Error('whose notebook is this?');
          node.start();
        };
        return { ...node, start };
      };
      const { doubts, history } = await fullDisk({ target: { ...notebook, node: forgetful } });
      expect(history.faults[0]?.healed.at(-1)?.how).toMatch(/^n1.*crashed/);
      expect(doubts[0]).toMatch(/^n1 crashed .*whose notebook is this\?/);
    });

    test('is running at the end even if it was paused at the heal', async () => {
      const { history, doubts } = await run({
        target: { ...notebook, node: strict },
        // The slow disk makes the node wait for an fsync when it is paused, so the error arrives during the pause.
        schedule: [scheduled('slow', 0, 900), scheduled('pause', 200, 700), scheduled('failing', 201, 200)],
        registries: {
          workloads,
          nemeses: {
            slow: nemesisOf([], (cluster) =>
              cluster.inject({ kind: 'disk-slow', by: milliseconds(100), nodes: ['n1'] }),
            ),
            pause: nemesisOf([], (cluster) => cluster.inject({ kind: 'pause', nodes: ['n1'] })),
            failing: nemesisOf(['disk-error'], (cluster) =>
              cluster.inject({ kind: 'disk-error', share: 1, nodes: ['n1'] }),
            ),
          },
        },
      });
      const life = history.events.filter(({ node }) => node === 'n1').map(({ kind }) => kind);
      expect(life).toEqual(['started', 'paused', 'resumed', 'crashed', 'started']);
      expect(doubts).toEqual([]);
    });
  });

  test('a skipped fault has a reason, and the run passes if others were injected', async () => {
    const { scenario: planned, registries } = withFault({ inject: async ({ skip }) => void skip('no leader') });
    const dark = { nemesis: 'dark', first: milliseconds(100), lasts: milliseconds(100) };
    const { history, doubts, valid } = await run({
      scenario: { ...quiet, faults: [...(planned?.faults ?? []), dark] },
      registries: { workloads, nemeses: { ...nemeses, ...registries?.nemeses } },
    });
    expect(history.faults.map(({ skipped }) => skipped)).toEqual(expect.arrayContaining(['no leader', undefined]));
    expect({ doubts, valid }).toEqual({ doubts: [], valid: 'valid' });
  });

  test('invalid nemesis options abort the run with their own error', async () => {
    const refusing = withFault({
      inject: () => Promise.reject(new HarnessError({ code: 'bad-usage', message: 'no such shape', hint: '' })),
    });
    await expect(run(refusing)).rejects.toThrow('no such shape');
  });

  test('if a generator throws, all faults are healed before the error is reported', async () => {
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
      inject: (context) => injectInto(context, context.cluster.inject({ kind: 'pause', nodes: ['n1'] })),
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

describe('slow final reads', () => {
  /** Runs `count` final reads. Each takes 1 s and succeeds if it completes before `aliveUntil`. */
  const readSlowly = (count: number, aliveUntil = Infinity) => {
    const client = (connection: Connection) => ({
      invoke: (_: unknown, done: (completion: Completion) => void) =>
        connection.after(seconds(1), () =>
          done(connection.now() < aliveUntil ? { type: 'ok', output: null } : { type: 'info', error: 'timeout' }),
        ),
      close() {},
    });
    const final = () =>
      limit(
        count,
        repeat(() => ({ action: 'read', input: null })),
      );
    return run({
      target: { ...notebook, clients: { idle: client } },
      scenario: { ...quiet, workload: 'idle', concurrency: 1, duration: seconds(10) },
      registries: { workloads: { idle: { ...workloads.idle, final } }, nemeses },
    });
  };

  test('may take more than 60 s while they keep succeeding', async () => {
    expect((await readSlowly(80)).doubts).toEqual([]);
  });

  test('are cut off if they stop succeeding, or never end', async () => {
    expect((await readSlowly(80, seconds(20))).doubts).toEqual(['the final reads did not finish within 60 s']);
    expect((await readSlowly(Infinity)).doubts).toEqual(['the final reads did not finish within 90 s']);
  });
});

describe('interruption', () => {
  test('an abort ends the load, heals, and finishes the history', async () => {
    const controller = new AbortController();
    const fault = withFault(
      {
        inject: (context) => injectInto(context, context.cluster.inject({ kind: 'kill', nodes: ['n1'] })),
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

/** A simulator that runs an external action at the given time. */
const during =
  (time: number, action: () => void): WorldFactory =>
  (options) => {
    const world = createSimWorld(options);
    world.at(time, action);
    return world;
  };

test('nodes are observed at the interval, including leadership', async () => {
  const { history } = await run();
  const mine = history.observations.filter(({ node }) => node === 'n1');
  expect(mine.slice(0, 3).map(({ at }) => at)).toEqual([200, 400, 600].map(milliseconds));
  expect(mine.every(({ leads }) => leads?.term === 1)).toBe(true);
  expect(mine.at(-1)?.metrics.numbers_total).toBeGreaterThan(100);
  expect(history.observations.some(({ node, leads }) => node !== 'n1' && leads !== undefined)).toBe(false);
});

test('an inspection that never returns does not delay the others', async () => {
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

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { CallFault, Calls } from '#harness/core/faults/cluster';
import { deathsOf } from '#harness/core/measure/deaths';
import type { Trace } from '#harness/core/trace/trace';
import type { SimEvent } from './journal.ts';
import type { Machine, Program } from './machine.ts';
import { scripted } from './testing/bed.ts';
import { deployed, ms, startToy, toyRoles } from './testing/toy-system.ts';

const listening = (address: string, port: number) =>
  scripted((machine) => machine.listen({ address, port }, () => ({ data() {}, ended() {}, failed() {} })));
const exiting = (code: number, afterMs = 0) =>
  scripted((machine) =>
    machine.after(afterMs * ms, () => {
      machine.print('stderr', 'Error: no DATABASE_URL\n    at main\n');
      machine.exit(code);
    }),
  );

describe('start-up', () => {
  it('waits for dependencies, jobs and `prepare`, and then starts the clock', async () => {
    const steps: string[] = [];
    const migrate = (machine: Machine): void => {
      steps.push(`job at ${Math.floor(machine.clock.now() / (100 * ms)) * 100} ms`);
      machine.after(1000 * ms, () => machine.exit(0));
    };
    const { world, history, cluster } = await startToy({
      programs: { migrate: deployed(scripted(migrate), { once: true, after: ['db'] }) },
      async prepare(connection) {
        await new Promise<void>((resolve) => connection.after(500 * ms, resolve));
        steps.push(`prepare ${connection.address('api')} at ${connection.now()}`);
      },
    });
    expect(steps).toEqual(['job at 300 ms', 'prepare 192.0.2.2:80 at 0']);
    expect(world.now()).toBe(0);
    expect(cluster.helpers).toEqual(['migrate']);
    expect(history().events).toEqual(['api', 'db'].map((node) => ({ at: 0, node, kind: 'started' })));
  });

  it.each([
    [deployed(exiting(1), { ports: [80] }), 'api exited with code 1'],
    [deployed(scripted(vi.fn()), { after: ['api'] }), 'api waits for api'],
  ])('closes the programs if a node does not come up (%#)', async (api, message) => {
    const close = vi.fn();
    const programs = { api: { ...api, program: { ...api.program, close } } };
    await expect(startToy({ programs })).rejects.toThrow(message);
    expect(close).toHaveBeenCalledOnce();
  });

  it.each([0, 2000])('takes a Compose service that exits with code 0 after %d ms for a task', async (afterMs) => {
    const { play, cluster, lifeOf } = await startToy({
      roles: { ...toyRoles, migrate: 'behind', worker: 'behind' },
      programs: {
        migrate: deployed(exiting(0, afterMs), { dockerDefaults: true }),
        worker: deployed(exiting(0, 5000), { dockerDefaults: true }),
      },
    });
    await play(async () => {
      await cluster.sleep(3000 * ms);
      await (await cluster.inject({ kind: 'kill', nodes: ['migrate', 'db'] })).heal();
      await cluster.sleep(3000 * ms);
    });
    expect(lifeOf('migrate').at(-1)).toBe('note');
    expect(lifeOf('db')).toContain('killed');
    // It exited after the first fault.
    expect(lifeOf('worker')).toEqual(['started', 'crashed']);
  });

  it.each([[[9229, 7000]], [[8000]]])(
    'does not require the ports %j of a Compose service that clients do not use',
    async (ports) => {
      const billing = deployed(listening('0.0.0.0', 7000), { ports, dockerDefaults: true });
      const { play, cluster } = await startToy({ roles: { ...toyRoles, billing: 'behind' }, programs: { billing } });
      await play(async () => expect(await cluster.inspect('billing')).toBeDefined());
    },
  );

  it('ends the run if a helper exits', async () => {
    const { play, cluster } = await startToy({ programs: { mail: deployed(exiting(2, 5000)) } });
    await expect(play(() => cluster.sleep(10_000 * ms))).rejects.toThrow('The helper `mail` of `toy` exited');
  });
});

describe('faults', () => {
  it('restarts a killed node when the fault is healed, and a crashed one by its policy', async () => {
    const { play, cluster, history, lifeOf } = await startToy();
    await play(async () => {
      const killed = await cluster.inject({ kind: 'kill', nodes: ['db'] });
      await cluster.sleep(50 * ms);
      expect((await killed.heal()).how).toMatch(/db responding after 3\d\d/);
      await cluster.sleep(2000 * ms);
      expect(await cluster.inspect('api')).toBeDefined();
    });
    expect(lifeOf('db')).toEqual(['started', 'killed', 'started']);
    expect(lifeOf('api')).toEqual(['started', 'crashed', 'started', 'crashed', 'started', 'crashed', 'started']);
    expect(history().events.find(({ kind }) => kind === 'crashed')).toMatchObject({
      name: 'Error: connection closed',
      data: { restartedAfterCode: 1, talksTo: ['db'] },
    });
  });

  it('records the crash of a worker, but not one that aborts while the system starts', async () => {
    const supervisor = scripted((machine) => {
      machine.processCrashed('worker', 6);
      machine.after(5000 * ms, () => machine.processCrashed('worker', 6));
    });
    const { play, cluster, history, lifeOf } = await startToy({ programs: { api: deployed(supervisor) } });
    await play(() => cluster.sleep(6000 * ms));
    expect(lifeOf('api')).not.toContain('crashed');
    expect(deathsOf(history())).toMatchObject([{ of: 'bug', event: { data: { exitCode: 134, process: 'worker' } } }]);
  });

  it('kills a process that ignores its stop signal after the timeout', async () => {
    const signal = vi.fn();
    const stubborn: Program = {
      description: 'ignores signals',
      start: () => ({ usesMicrotasks: false, enter: (event) => event(), signal, dispose() {} }),
    };
    const api = deployed(stubborn, { stopSignal: 'SIGINT', stopTimeout: 2000 * ms });
    const { play, cluster, history } = await startToy({ programs: { api } });
    await play(() => cluster.inject({ kind: 'stop', nodes: ['api', 'db'] }));
    expect(signal.mock.calls).toEqual([['SIGINT']]);
    expect(history().events.slice(2)).toEqual([
      { at: expect.toSatisfy((at: number) => at < 50 * ms), node: 'db', kind: 'stopped' },
      { at: 2000 * ms, node: 'api', kind: 'note', name: 'exemption', data: 'killed-after-grace' },
      { at: 2000 * ms, node: 'api', kind: 'stopped' },
    ]);
  });

  it('can wipe a program with storage of its own, but not cut its power', async () => {
    const { play, cluster, store, lifeOf } = await startToy();
    await play(async () => {
      await cluster.sleep(500 * ms);
      const { evidence } = await cluster.inject({ kind: 'power', nodes: ['db'] });
      expect(evidence).toMatchObject({ nothingToDo: true, how: expect.stringContaining('not on the simulated disk') });
      expect(store.count).toBeGreaterThan(0);
      await cluster.inject({ kind: 'wipe', nodes: ['db'] });
    });
    expect(store.count).toBe(0);
    expect(lifeOf('db')).toEqual(['started', 'killed']);
  });

  it('counts the traffic that a cut affects', async () => {
    const { play, cluster, store } = await startToy();
    await play(async () => {
      const cut = await cluster.inject({ kind: 'cut', grudge: new Map([['db', ['api']]]) });
      await cluster.sleep(1000 * ms);
      expect(store.count).toBe(0);
      expect((await cut.heal()).affected).toBeGreaterThan(0);
      await cluster.sleep(1000 * ms);
      expect(store.count).toBeGreaterThanOrEqual(19);
      expect(await cluster.links?.()).toMatchObject([{ from: 'api', isCaller: true }, { isCaller: false }]);
    });
  });

  it.each([{ kind: 'reset' }, { kind: 'segment-reset', share: 1 }] as const)(
    '$kind ends a connection',
    async (kind) => {
      const { play, cluster, history } = await startToy();
      await play(async () => {
        await cluster.inject({ ...kind, nodes: ['db'], peers: ['api'] });
        await cluster.sleep(110 * ms);
      });
      expect(history().events[2]).toMatchObject({ node: 'api', kind: 'crashed', name: 'Error: ECONNRESET' });
    },
  );
});

describe('calls', () => {
  const trapAtThird = async (fault: CallFault) => {
    const toy = await startToy();
    const point = { from: 'api', to: 'db', label: 'INCR', occurrence: 3, fault };
    const counts: number[] = [];
    await toy.play(async () => {
      const { heal } = await (await (toy.cluster.calls as Calls).trap(point)).sprung;
      await toy.cluster.sleep(50 * ms);
      counts.push(toy.store.count);
      if (fault !== 'hold') return;
      await heal();
      await toy.cluster.sleep(20 * ms);
      counts.push(toy.store.count);
    });
    return { counts, life: toy.lifeOf('api').slice(1) };
  };

  it.each([
    ['kill-before', { counts: [2], life: ['killed'] }],
    ['kill-after', { counts: [3], life: ['killed'] }],
    ['lose-reply', { counts: [3], life: ['crashed'] }],
    ['hold', { counts: [2, 3], life: [] }],
  ] as const)('injects %s at the chosen call', async (fault, expected) => {
    expect(await trapAtThird(fault)).toEqual(expected);
  });

  it('records answered calls, and at the end those that are still waiting', async () => {
    const { play, cluster, history } = await startToy();
    await play(async () => {
      await cluster.sleep(150 * ms);
      await cluster.inject({ kind: 'pause', nodes: ['db'] });
      await cluster.sleep(100 * ms);
    });
    expect(history().calls?.map(({ from, to, label, reply }) => [from, to, label, reply])).toEqual([
      ['api', 'db', 'INCR', '1'],
      ['api', 'db', 'INCR', undefined],
    ]);
  });
});

it('writes masked output to the log files and the trace', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const logs = join(folder, 'run');
  const { play, cluster, world } = await startToy({ logs });
  await play(() => cluster.sleep(150 * ms));
  await world.close();
  expect(readFileSync(`${logs}.api.log`, 'utf8')).toBe('connected with ***\n:1\n');
  const trace = JSON.parse(gunzipSync(readFileSync(`${logs}.trace.json.gz`)).toString()) as Trace;
  expect(trace.logs.map(({ at, text }) => [Math.sign(at), text])).toEqual([
    [-1, 'connected with ***'],
    [1, ':1'],
  ]);
});

it('repeats the events of a seed exactly, up to a fork', async () => {
  const eventsOf = async (changes: Parameters<typeof startToy>[0]) => {
    const events: SimEvent[] = [];
    const { play, cluster, world } = await startToy({ ...changes, onEvent: (event) => events.push(event) });
    await play(() => cluster.sleep(1000 * ms));
    return { events, hash: world.hash() };
  };
  const first = await eventsOf({});
  expect(await eventsOf({})).toEqual(first);
  const forked = await eventsOf({ fork: { at: 500 * ms, salt: 1 } });
  expect(forked.hash).not.toBe(first.hash);
  expect(forked.events.slice(0, 20)).toEqual(first.events.slice(0, 20));
});

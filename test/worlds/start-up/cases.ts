/** How small systems must start, or fail to, both in the simulator and on containers. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { createRecorder } from '#harness/core/history/history';
import { seconds } from '#harness/core/model/define';
import type { System, SystemContainer, Target } from '#harness/core/model/target';
import type { HistoryHeader } from '#harness/core/model/types';
import type { World, WorldOptions } from '#harness/core/model/world';

/** A container that runs a CommonJS script. */
export type Script = Omit<SystemContainer, 'image'> & { readonly source: string };

interface Case extends Pick<System, 'ready' | 'assemble'> {
  /** Clients use `api`. Those with `once` are helpers, and the others are nodes. */
  readonly scripts: Readonly<Record<string, Script>>;
  readonly error?: RegExp;
  /** Interrupts the run when `ready` is called. */
  readonly isInterrupted?: true;
}

const listen = (port: number, host = '0.0.0.0'): string =>
  `require('node:net').createServer((socket) => socket.on('error', () => {})).listen(${port}, '${host}')`;
const later = (ms: number, source: string): string => `setTimeout(() => { ${source} }, ${ms})`;
const connect = (host: string): string => `require('node:net').connect(80, '${host}').end()`;
const fail = "console.error('Error: no DATABASE_URL'); process.exitCode = 3";
const idle = 'setInterval(() => {}, 1000)';
const server = (source = listen(80), more: Partial<Script> = {}): Script => ({ source, ports: [80], ...more });
const job = (source: string, more: Partial<Script> = {}): Script => ({ source, ports: [], once: true, ...more });

const cases: Readonly<Record<string, Case>> = {
  'a node starts after the servers and the jobs that it depends on': {
    scripts: {
      api: server(`${connect('db')}; ${listen(80)}`, { after: ['migrate'] }),
      migrate: job(connect('db'), { after: ['db'] }),
      db: server(later(1500, listen(80))),
    },
  },
  'the condition `started` does not wait for the port': {
    scripts: {
      api: server(listen(80), { after: ['db'], conditions: { db: 'started' } }),
      db: server(`${connect('api')}.on('close', () => ${listen(80)})`, { restart: { on: 'failure' } }),
    },
  },
  'a Compose service that exits with code 0 is a one-off task': {
    scripts: { api: server(), seed: server('', { dockerDefaults: true }) },
  },
  'a Compose service that clients do not use need not open its first port': {
    scripts: { api: server(), billing: server(listen(80), { ports: [9229, 80], dockerDefaults: true }) },
  },
  'the start period of a health check extends the wait': {
    scripts: { api: server(later(125_000, listen(80)), { healthCheck: { command: [], startPeriod: seconds(200) } }) },
  },
  '`assemble` is polled with the addresses of the nodes until it returns evidence': {
    scripts: { api: server() },
    assemble: vi
      .fn<NonNullable<System['assemble']>>(async ({ api }, _, addressOf) => {
        expect(addressOf?.('api', 80)).toBe(api);
        return 'formed';
      })
      .mockRejectedValueOnce(new Error('not yet'))
      .mockResolvedValueOnce(undefined),
  },
  'a node that exits is reported with its code and its last output': {
    scripts: { api: server(fail) },
    error: /api exited with code 3 during startup; its last output: Error: no DATABASE_URL/,
  },
  'a node that exits before the cluster has formed is reported': {
    scripts: { api: server(`${listen(80)}; ${later(3000, 'process.exit(3)')}`) },
    assemble: async () => undefined,
    error: /api exited with code 3/,
  },
  'a job that fails ends the wait for all other nodes': {
    scripts: { api: server(idle), migrate: job(fail) },
    error: /`migrate` of `toy` exited with code 3; its last output: Error: no DATABASE_URL/,
  },
  'a crash loop is reported with its code and its last output': {
    scripts: { api: server(fail, { restart: { on: 'exit' } }) },
    error: /after 120 s.*keeps exiting.*code 3.*no DATABASE_URL/,
  },
  'a wrong port is named': {
    scripts: { api: server(listen(3000)) },
    error: /api listens on port 3000, but not on 80, after 120 s/,
  },
  'a port on loopback is named': { scripts: { api: server(listen(80, '127.0.0.1')) }, error: /on loopback only/ },
  'a node that clients use must open its port': {
    scripts: { api: server(idle, { dockerDefaults: true }) },
    error: /api is not ready on port 80 after 120 s.*: nothing is listening/,
  },
  'an interrupt ends the wait': { scripts: { api: server() }, isInterrupted: true, error: /interrupted before/ },
};

/** @param createWorld makes a world that runs the scripts. It completes the target's `system`. */
export type CreateWorld = (options: WorldOptions, scripts: Case['scripts']) => Promise<World>;

export function testStartUp(createWorld: CreateWorld): void {
  test.each(Object.entries(cases))('%s', async (_, { scripts, error, isInterrupted, ...hooks }) => {
    const nodes = Object.keys(scripts).filter((id) => scripts[id]?.once !== true);
    const roles = Object.fromEntries(nodes.map((id) => [id, id === 'api' ? 'node' : 'behind']));
    const interruption = new AbortController();
    const ready = async (): Promise<boolean> => {
      interruption.abort();
      return false;
    };
    const target = {
      name: 'toy',
      clientRole: 'node',
      system: { container: () => ({}), ...(isInterrupted ? { ready } : hooks) },
    } as unknown as Target;
    const recorder = createRecorder({ nodes, schedule: [] } as unknown as HistoryHeader);
    const options = { target, variant: {}, roles, seed: 1, recorder, messages: false, signal: interruption.signal };
    const started = createWorld(options, scripts).then((world) => world.close());
    if (error !== undefined) return expect(started).rejects.toThrow(error);
    await started;
    const { events } = recorder.soFar();
    expect(events).toContainEqual({ at: 0, node: 'api', kind: 'started' });
    expect(events.some(({ data }) => data === 'formed')).toBe(hooks.assemble !== undefined);
  });
}

/** Its first start writes a file without a sync, and no later start works without that. */
const unsyncedSetUp = `const fs = require('node:fs');
  if (!fs.existsSync('/data/log')) {
    fs.writeFileSync('/data/settings', 'on'.repeat(50000));
    for (const path of ['/data/log', '/data']) fs.fsyncSync(fs.openSync(path, path === '/data' ? 'r' : 'w'));
  }
  if (fs.readFileSync('/data/settings', 'utf8') === 'on'.repeat(50000)) ${listen(80)}`;

export function testFirstStart(createWorld: CreateWorld): void {
  test('a power cut spares what a first start has written, also after a wipe', async () => {
    const target = { name: 'toy', clientRole: 'node', system: { container: () => ({}) } } as unknown as Target;
    const recorder = createRecorder({ nodes: ['api'], schedule: [] } as unknown as HistoryHeader);
    const options = { target, variant: {}, roles: { api: 'node' }, seed: 1, recorder, messages: false };
    const world = await createWorld(options, { api: server(unsyncedSetUp, { dataFolder: '/data' }) });
    onTestFinished(() => world.close());
    const states: unknown[] = [];
    let isDone = false;
    async function injectFaults(): Promise<void> {
      for (const kind of ['power', 'wipe', 'power'] as const) {
        await (await world.cluster.inject({ kind, nodes: ['api'] })).heal();
        states.push(await world.cluster.inspect('api'));
      }
    }
    const injected = injectFaults().finally(() => {
      isDone = true;
    });
    await Promise.all([injected, world.run(() => isDone)]);
    expect(states).toEqual(Array(3).fill(expect.anything()));
  });
}

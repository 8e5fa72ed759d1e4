/** Tests every fault and heal of the process world by its effect on a probe node. */
import { existsSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Disturbance, Grudge } from '../../core/faults/cluster.ts';
import { createRecorder } from '../../core/history/history.ts';
import type { Reply, Target } from '../../core/model/target.ts';
import type { JsonObject, NodeId } from '../../core/model/types.ts';
import type { World } from '../../core/model/world.ts';
import { createProcessWorld } from './world.ts';

const nodes = ['n1', 'n2', 'n3'];
const target: Target = {
  name: 'probe',
  kind: 'system',
  worlds: ['process'],
  defaultNodes: 3,
  roles: () => Object.fromEntries(nodes.map((node) => [node, 'probe'])),
  reference: {},
  clients: {},
  patterns: [],
};
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-process-test-'));
const ms = 1_000_000;

interface Stats {
  readonly count: number;
  readonly twice: number;
  readonly late: number;
  readonly altered: number;
  readonly delayMs: number;
}

const silence: Stats = { count: 0, twice: 0, late: 0, altered: 0, delayMs: 0 };

const open = (): Promise<World> =>
  createProcessWorld({
    target,
    variant: {},
    roles: target.roles(3),
    seed: 5,
    messages: false,
    recorder: createRecorder({
      pitchpole: 2,
      target: 'probe',
      world: 'process',
      seed: 5,
      variant: {},
      nodes,
      concurrency: 1,
      workload: 'none',
      schedule: [],
    }),
    command: [process.execPath, fileURLToPath(new URL('./testing/probe.mjs', import.meta.url))],
    logs: join(folder, 'probe'),
  });

describe('a fault', () => {
  let world: World;
  beforeAll(async () => {
    world = await open();
  });
  afterAll(async () => {
    await world.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const ask = (node: NodeId, timeout = 1000): Promise<Reply> =>
    new Promise((resolve) => world.connection(0, node).request(node, { type: 'sample' }, timeout * ms, resolve));
  /** What `node` receives during a period that starts now. */
  const sample = async (node: NodeId, whileMs = 100): Promise<Readonly<Record<NodeId, Stats>>> => {
    await ask(node);
    return sampleAfter(node, whileMs);
  };
  /** What it has received since the previous sample. */
  const sampleAfter = async (node: NodeId, afterMs: number): Promise<Readonly<Record<NodeId, Stats>>> => {
    await world.cluster.sleep(afterMs * ms);
    const reply = await ask(node);
    if (reply.kind !== 'answer') throw new Error(`${node}: ${reply.kind}`);
    const { received } = reply.body as unknown as { received: Record<NodeId, Stats> };
    return Object.fromEntries(nodes.map((other) => [other, received[other] ?? silence]));
  };
  const began = async (node: NodeId): Promise<unknown> => {
    const reply = await ask(node);
    return reply.kind === 'answer' ? (reply.body as { began?: unknown }).began : reply.kind;
  };
  /** n1 drops messages from n2. */
  const grudge: Grudge = new Map([['n1', ['n2']]]);

  it('cut: drops messages on one link in one direction until healed', async () => {
    const active = await world.cluster.inject({ kind: 'cut', grudge: grudge });
    expect(active.evidence.took).toBe(true);
    const [first, second] = [await sample('n1'), await sample('n2')];
    expect(first.n2?.count).toBe(0);
    expect(first.n3?.count).toBeGreaterThan(5);
    expect(second.n1?.count).toBeGreaterThan(5);
    await active.heal();
    expect((await sample('n1')).n2?.count).toBeGreaterThan(5);
  });

  it('hold: delays all messages until healed, and keeps their order', async () => {
    const active = await world.cluster.inject({ kind: 'hold', grudge: grudge });
    expect((await sample('n1')).n2?.count).toBe(0);
    const { how } = await active.heal();
    const held = Number(/\d+/.exec(how)?.[0]);
    expect(held).toBeGreaterThan(5);
    const after = await sampleAfter('n1', 20);
    expect(after.n2?.count).toBeGreaterThanOrEqual(held);
    expect(after.n2?.late).toBe(0);
  });

  /** Whether the fault shows for one peer compared with another. A busy host delays both. */
  type Symptom = (received: Stats, other: Stats) => boolean;
  const disturbances: readonly (readonly [Disturbance, Symptom])[] = [
    [{ kind: 'slow', mean: 80 * ms, jitter: 0 }, ({ delayMs }, other) => delayMs >= 80 && delayMs > other.delayMs],
    [{ kind: 'loss', share: 1 }, ({ count }) => count === 0],
    [{ kind: 'duplication', share: 1 }, ({ twice }) => twice > 5],
    [{ kind: 'reordering', share: 0.3, by: 40 * ms }, ({ late }) => late > 0],
    [{ kind: 'bandwidth', bytesPerSecond: 3000 }, ({ count }, other) => count < 0.75 * other.count],
    [{ kind: 'corruption', share: 1 }, ({ altered }) => altered > 0],
  ];
  it.each(disturbances)('%o: affects only what n2 sends', async (disturbance, shows) => {
    const isAffected = async (whileMs: number): Promise<readonly [n2: boolean, n3: boolean]> => {
      const { n2 = silence, n3 = silence } = await sample('n1', whileMs);
      return [shows(n2, n3), shows(n3, n2)];
    };
    const active = await world.cluster.inject({ ...disturbance, nodes: ['n2'] });
    expect(await isAffected(300)).toEqual([true, false]);
    const { how } = await active.heal();
    expect(how).toMatch(/\b[1-9]\d*\b/);
    // Messages in flight may still be affected.
    await expect.poll(() => isAffected(80)).toEqual([false, false]);
  });

  const forward = (node: NodeId, request: JsonObject, timeout = 1000): Promise<Reply> =>
    new Promise((resolve) =>
      world.connection(0, node).request(node, { type: 'forward', request }, timeout * ms, resolve),
    );
  const read = { type: 'read', key: 'x' };
  const lost = { kind: 'lost', reason: 'timeout' };

  it('services: a cut isolates one node from them, but a partition between nodes does not', async () => {
    const parted = await world.cluster.inject({ kind: 'cut', grudge: new Map(nodes.map((node) => [node, nodes])) });
    const active = await world.cluster.services?.inject({ kind: 'cut', grudge: new Map([['lin-kv', ['n1']]]) });
    expect(active?.evidence).toEqual({ took: true, how: expect.stringContaining('n1 ↛ lin-kv') });
    expect(await forward('n1', { type: 'write', key: 'x', value: 1 }, 300)).toEqual(lost);
    expect(await forward('n2', read)).toMatchObject({ body: { code: 20 } });
    await active?.heal();
    await parted.heal();
    expect(await forward('n1', read)).toMatchObject({ body: { code: 20 } });
  });

  it('services: with responses cut, a request takes effect but times out', async () => {
    const active = await world.cluster.services?.inject({ kind: 'cut', grudge: new Map([['n1', ['lin-kv']]]) });
    expect(await forward('n1', { type: 'write', key: 'x', value: 2 }, 300)).toEqual(lost);
    expect(await forward('n2', read)).toMatchObject({ body: { value: 2 } });
    await active?.heal();
  });

  it('services: slow responses arrive after a short timeout', async () => {
    const active = await world.cluster.services?.inject({
      kind: 'slow',
      mean: 400 * ms,
      jitter: 0,
      nodes: ['lin-kv'],
    });
    expect(await forward('n1', read, 300)).toEqual(lost);
    expect((await forward('n1', read, 5000)).kind).toBe('answer');
    await active?.heal();
  });

  it('reset: open requests end immediately as indefinite', async () => {
    const active = await world.cluster.inject({ kind: 'pause', nodes: ['n2'] });
    const asked = ask('n2', 60_000);
    await world.cluster.sleep(50 * ms);
    await world.cluster.inject({ kind: 'reset', nodes: ['n2'] });
    expect(await asked).toEqual({ kind: 'lost', reason: 'reset' });
    await active.heal();
  });

  it('pause: the node does not respond until it resumes', async () => {
    const active = await world.cluster.inject({ kind: 'pause', nodes: ['n2'] });
    expect(active.evidence).toEqual({ took: true, how: 'n2: its process is in the state T' });
    expect(await ask('n2', 100)).toEqual({ kind: 'lost', reason: 'timeout' });
    await active.heal();
    expect((await ask('n2')).kind).toBe('answer');
  });

  it('kill: the node restarts as a new process in the same folder', async () => {
    const before = await world.cluster.inspect('n2');
    const active = await world.cluster.inject({ kind: 'kill', nodes: ['n2'] });
    expect(active.evidence.how).toMatch(/^n2: process \d+ ended by SIGKILL$/);
    expect(await ask('n2')).toEqual({ kind: 'refused', reason: 'n2 is down' });
    expect((await active.heal()).took).toBe(true);
    expect(await began('n2')).toBe('again');
    expect((await world.cluster.inspect('n2'))?.state).not.toEqual(before?.state);
  });

  it('kill: a heal succeeds even if another kill interrupts the restart', async () => {
    const first = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
    const healed = first.heal();
    const second = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
    expect(await healed).toMatchObject({ took: true, how: expect.stringContaining('took it down again') });
    expect((await second.heal()).took).toBe(true);
    expect(await began('n1')).toBe('again');
  });

  it('stop and wipe: the node gets SIGTERM and restarts in an empty folder', async () => {
    const stopped = await world.cluster.inject({ kind: 'stop', nodes: ['n2'] });
    expect(stopped.evidence.how).toContain('ended by SIGTERM');
    const wiped = await world.cluster.inject({ kind: 'wipe', nodes: ['n2'] });
    // Two faults keep it down, so the first heal does not restart it.
    await stopped.heal();
    expect((await ask('n2')).kind).toBe('refused');
    await wiped.heal();
    expect(await began('n2')).toBe('fresh');
  });

  it('that is unsupported is listed with a reason', () => {
    const { can, cannot } = world.cluster;
    for (const capability of ['power', 'clock', 'disk-full', 'cpu', 'control'] as const) {
      expect([can.has(capability), cannot.has(capability)]).toEqual([false, true]);
    }
  });
});

it.skipIf(process.platform !== 'linux')('closing the world leaves no process and no folder', async () => {
  const world = await open();
  const state = (await world.cluster.inspect('n1'))?.state as { process: number };
  const home = readlinkSync(`/proc/${state.process}/cwd`);
  expect(existsSync(home)).toBe(true);
  await world.close();
  expect(existsSync(home)).toBe(false);
  expect(readdirSync('/proc')).not.toContain(String(state.process));
});

import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Evidence } from '../../core/model/types.ts';
import { connectEngine } from './engine/engine.ts';
import { baseImage } from './images/images.ts';
import { leftoversOf } from './testing/leftovers.ts';
import { createToyWorld, type ToyWorld } from './testing/toy-world.ts';

const engine = connectEngine();
let world: ToyWorld;

beforeAll(async () => {
  world = await createToyWorld(3, { powerCuttable: true });
});
afterAll(async () => {
  await world.close();
  expect(await leftoversOf(engine, world.runId)).toEqual([]);
});

/** After each test, every node must respond and receive messages from its peers. */
afterEach(async () => {
  for (const node of world.cluster.nodes) {
    await expect.poll(() => world.ask(node, { verb: 'echo', value: node })).toEqual({ kind: 'answer', body: node });
  }
  for (const [to, from] of [
    ['n1', 'n2'],
    ['n2', 'n3'],
    ['n3', 'n1'],
  ] as const) {
    const before = await messageCount(to, from);
    await expect.poll(() => messageCount(to, from)).toBeGreaterThan(before);
  }
});

const messageCount = async (node: string, from: string): Promise<number> =>
  (await world.state(node)).received[from] ?? 0;

const tookEffect = (evidence: Evidence, how: RegExp): void => {
  expect(evidence.how).toMatch(how);
  expect(evidence).toMatchObject({ took: true });
};

describe('a cut', () => {
  test('stops packets one way, leaves the others alone, and its heal lets them through again', async () => {
    const active = await world.cluster.inject({ kind: 'cut', grudge: new Map([['n1', ['n2']]]) });
    tookEffect(
      active.evidence,
      /^0 of 3 datagrams and 0 TCP handshakes crossed n2→n1; 15 of 15 datagrams and 4 TCP handshakes crossed the 5 open links$/,
    );
    const before = { n1: await messageCount('n1', 'n2'), n2: await messageCount('n2', 'n3') };
    await expect.poll(() => messageCount('n2', 'n3')).toBeGreaterThan(before.n2 + 5);
    expect(await messageCount('n1', 'n2')).toBeLessThanOrEqual(before.n1 + 1);
    expect(await world.answer('n1', { verb: 'echo', value: 'clients get through' })).toBe('clients get through');
    tookEffect(
      await active.heal(),
      /^the system sent [1-9].*; 18 of 18 datagrams and 6 TCP handshakes crossed the 6 open links$/,
    );
  });

  test('that overlaps another one leaves it in force when it is healed', async () => {
    const first = await world.cluster.inject({ kind: 'cut', grudge: new Map([['n1', ['n2', 'n3']]]) });
    const second = await world.cluster.inject({ kind: 'cut', grudge: new Map([['n1', ['n2']]]) });
    tookEffect(await first.heal(), /0 of 3 datagrams and 0 TCP handshakes crossed n2→n1; 15 of 15/);
    tookEffect(await second.heal(), /18 of 18 datagrams/);
  });

  test('applies to a node that restarts during it', async () => {
    const grudge = new Map([
      ['n1', ['n2', 'n3']],
      ['n2', ['n1']],
      ['n3', ['n1']],
    ]);
    const cut = await world.cluster.inject({ kind: 'cut', grudge });
    const kill = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
    tookEffect(await kill.heal(), /n1: started, responding after/);
    const again = await world.cluster.inject({ kind: 'cut', grudge });
    expect(again.evidence.how).toMatch(/0 of 12 datagrams and 0 TCP handshakes crossed/);
    await again.heal();
    expect(await messageCount('n1', 'n2')).toBe(0);
    await cut.heal();
  });
});

test('a slow node’s packets are delayed, even after a restart, and other nodes’ are not', async () => {
  const fastest = (how: string): Record<string, number> =>
    Object.fromEntries([...how.matchAll(/(n\d) ([\d.]+)/g)].map(([, node, ms]) => [node, Number(ms)]));
  const active = await world.cluster.inject({ kind: 'slow', nodes: ['n1'], mean: 80e6, jitter: 20e6 });
  tookEffect(active.evidence, /^fastest datagram to another node, in ms: n1 [\d.]+, n2 [\d.]+, n3 [\d.]+$/);
  expect(fastest(active.evidence.how).n1).toBeGreaterThanOrEqual(60);
  expect(fastest(active.evidence.how).n2).toBeLessThan(60);
  const kill = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
  tookEffect(await kill.heal(), /n1: started/);
  const more = await world.cluster.inject({ kind: 'slow', nodes: ['n1', 'n2'], mean: 100e6, jitter: 0 });
  expect(fastest(more.evidence.how).n1, 'two slow faults add up').toBeGreaterThanOrEqual(160);
  expect(fastest(more.evidence.how).n2).toBeGreaterThanOrEqual(100);
  await active.heal();
  const healed = await more.heal();
  tookEffect(healed, /^the system sent [1-9].*; fastest datagram/);
  expect(fastest(healed.how).n1).toBeLessThan(60);
});

test('a paused node is in state T and silent, and resumes with its state after the heal', async () => {
  await world.answer('n2', { verb: 'append', sync: true });
  const active = await world.cluster.inject({ kind: 'pause', nodes: ['n2'] });
  tookEffect(active.evidence, /^n2: 1 of 1 process is in state T \(stopped\)$/);
  expect(await world.ask('n2', { verb: 'echo' }, 300)).toEqual({ kind: 'lost', reason: 'no answer in 300 ms' });
  expect(await world.cluster.inspect('n2')).toBe(undefined);
  tookEffect(await active.heal(), /^n2: 1 of 1 process resumed$/);
  expect(await world.state('n2')).toMatchObject({ count: 1 });
});

test('a killed node refuses connections, and keeps its written data after the restart', async () => {
  const before = await world.answer<{ count: number }>('n3', { verb: 'append', sync: false });
  const active = await world.cluster.inject({ kind: 'kill', nodes: ['n3'] });
  tookEffect(active.evidence, /^n3: process \d+ was killed, its port refuses connections$/);
  expect(await world.ask('n3', { verb: 'echo' })).toMatchObject({ kind: 'refused' });
  tookEffect(await active.heal(), /^n3: started, responding after \d+ ms$/);
  expect(await world.state('n3')).toMatchObject({ count: before.count });
  expect(world.events('killed').at(-1)).toMatchObject({ node: 'n3' });
  expect(world.events('started').at(-1)).toMatchObject({ node: 'n3' });
  expect(world.events('crashed')).toEqual([]);
});

test('a node that two faults hold down starts when both are healed', async () => {
  const first = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
  const second = await world.cluster.inject({ kind: 'kill', nodes: ['n1', 'n2'] });
  tookEffect(await first.heal(), /another fault still holds it down/);
  expect(await world.ask('n1', { verb: 'echo' })).toMatchObject({ kind: 'refused' });
  tookEffect(await second.heal(), /n1: started.*n2: started/);
});

test('a node that is started during its pause is paused at once', async () => {
  const pause = await world.cluster.inject({ kind: 'pause', nodes: ['n1'] });
  const kill = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
  tookEffect(await kill.heal(), /started, then immediately paused by another fault/);
  // Long enough for an unpaused process to start and greet its peers.
  const fromPaused = await messageCount('n2', 'n1');
  const fromOther = await messageCount('n2', 'n3');
  await expect.poll(() => messageCount('n2', 'n3')).toBeGreaterThan(fromOther + 60);
  expect(await messageCount('n2', 'n1')).toBe(fromPaused);
  expect(await world.cluster.inspect('n1')).toBe(undefined);
  tookEffect(await pause.heal(), /resumed/);
});

test('a clock fault moves the wall clock by the offset and leaves the monotonic clock alone', async () => {
  type Clocks = { wall: number; monotonic: number };
  const before = await world.answer<Clocks>('n3', { verb: 'clock' });
  const active = await world.cluster.inject({ kind: 'clock', node: 'n3', offset: -90_000_000_000 });
  tookEffect(active.evidence, /offset by -90,000 ms \(verified\), the node’s reported time moved by -(89|90),\d{3} ms/);
  const during = await world.answer<Clocks>('n3', { verb: 'clock' });
  expect(during.wall).toBeLessThan(before.wall - 60e9);
  expect(during.monotonic).toBeGreaterThan(before.monotonic);
  const kill = await world.cluster.inject({ kind: 'kill', nodes: ['n3'] });
  await kill.heal();
  const restarted = await world.answer<Clocks>('n3', { verb: 'clock' });
  expect(restarted.wall, 'a restart does not reset the clock').toBeLessThan(before.wall - 60e9);
  tookEffect(await active.heal(), /offset by 0 ms \(verified\), the node’s reported time moved by (89|90),\d{3} ms/);
});

test('a power cut loses what was not synced and keeps what was', async () => {
  await world.answer('n2', { verb: 'append', sync: true });
  const { count } = await world.answer<{ count: number }>('n2', { verb: 'append', sync: false });
  await world.cluster.syncDisks?.(['n2']);
  for (let lost = 0; lost < 5; lost++) await world.answer('n2', { verb: 'append', sync: false });
  expect(await world.state('n2')).toMatchObject({ count: count + 5 });
  const active = await world.cluster.inject({ kind: 'power', nodes: ['n2'] });
  tookEffect(
    active.evidence,
    /^n2: process \d+ was killed, its disk rejects writes, its port refuses connections, its disk is unmounted$/,
  );
  tookEffect(await active.heal(), /n2: started.*an unsynced file written just before the cut was lost$/);
  expect(await world.state('n2')).toMatchObject({ count });
  expect(world.events('power-cut').at(-1)).toMatchObject({ node: 'n2' });
});

test('after a power cut, a node gets a working disk even if the old mount is slow to go', async () => {
  const { count } = await world.answer<{ count: number }>('n2', { verb: 'append', sync: true });
  // Any container that starts on the host holds a copy of all mounts for a moment. This one holds the node's for longer.
  const { Mountpoint } = await engine.getVolume(`pitchpole-${world.runId}-n2`).inspect();
  const holder = await engine.createContainer({
    Image: await baseImage({ engine }),
    Entrypoint: ['sleep', '2'],
    HostConfig: { Binds: [`${Mountpoint}:/held`], NetworkMode: 'none', AutoRemove: true },
  });
  await holder.start();
  const active = await world.cluster.inject({ kind: 'power', nodes: ['n2'] });
  expect([active.evidence, await active.heal()]).toMatchObject([{ took: true }, { took: true }]);
  expect(await world.answer('n2', { verb: 'append', sync: true })).toMatchObject({ count: count + 1 });
});

test('the data of a node that is already down can be wiped and corrupted', async () => {
  const { count } = await world.answer<{ count: number }>('n1', { verb: 'append', sync: true });
  expect(count).toBeGreaterThan(0);
  const kill = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
  const corruption = await world.cluster.inject({
    kind: 'disk-rot',
    nodes: ['n1'],
    corruption: { kind: 'truncate', bytes: 1 },
  });
  tookEffect(corruption.evidence, /^n1 was not running, \S+ truncated from \d+ to \d+ bytes$/);
  const wipe = await world.cluster.inject({ kind: 'wipe', nodes: ['n1'] });
  tookEffect(wipe.evidence, /^n1 was not running, data folder emptied \(entries removed: \d+, remaining: 0\)$/);
  for (const active of [kill, corruption, wipe]) expect(await active.heal()).toMatchObject({ took: true });
  expect(await world.state('n1')).toMatchObject({ count: 0 });
});

test('without dedicated disks, the data of a stopped node is found in the engine’s storage', async () => {
  const plain = await createToyWorld(1);
  try {
    expect(plain.cluster.cannot.get('disk-full')).toBe('this run was started without dedicated disks');
    await plain.answer('n1', { verb: 'append', sync: true });
    const kill = await plain.cluster.inject({ kind: 'kill', nodes: ['n1'] });
    const wipe = await plain.cluster.inject({ kind: 'wipe', nodes: ['n1'] });
    tookEffect(wipe.evidence, /^n1 was not running, data folder emptied \(entries removed: 1, remaining: 0\)$/);
    await kill.heal();
    await wipe.heal();
    expect(await plain.state('n1')).toMatchObject({ count: 0 });
  } finally {
    await plain.close();
  }
});

test('active faults apply to a node that restarts during them', async () => {
  const { cluster } = world;
  const fileLimit = await cluster.inject({ kind: 'files', nodes: ['n1'], count: 64 });
  const failing = await cluster.inject({ kind: 'disk-error', nodes: ['n1'], share: 1 });
  const full = await cluster.inject({ kind: 'disk-full', nodes: ['n2'] });
  const drifting = await cluster.inject({ kind: 'drift', node: 'n1', ppm: 200_000 });
  for (const { evidence } of [fileLimit, failing, full, drifting]) expect(evidence).toMatchObject({ took: true });
  await (await cluster.inject({ kind: 'kill', nodes: ['n1'] })).heal();
  const more = await cluster.inject({ kind: 'disk-slow', nodes: ['n1'], by: 1e6 });
  tookEffect(more.evidence, /each sync of \d+ traced threads is delayed by 1 ms and fails with EIO in 100% of cases/);
  tookEffect(await (await cluster.inject({ kind: 'files', nodes: ['n1'], count: 128 })).heal(), /may open 64 files/);
  for (const active of [more, drifting, full, failing, fileLimit]) {
    expect(await active.heal()).toMatchObject({ took: true });
  }
});

test('`restart` starts a crashed node and leaves the others alone', async () => {
  expect(await world.cluster.restart(['n1', 'n2'])).toBeUndefined();
  await world.ask('n2', { verb: 'explode' });
  await expect.poll(() => world.events('crashed')).toHaveLength(1);
  const restarted = await world.cluster.restart(['n1', 'n2']);
  expect(restarted?.how).toMatch(
    /^n2: started, responding after \d+ ms; it had crashed: Error: the toy was asked to explode$/,
  );
});

test('a control command applies until it is undone', async () => {
  const active = await world.cluster.inject({
    kind: 'control',
    node: 'n1',
    command: { failing: true },
    undo: { failing: false },
  });
  tookEffect(active.evidence, /replied {"failing":true}/);
  expect(await world.ask('n1', { verb: 'echo' }, 200)).toMatchObject({ kind: 'lost' });
  tookEffect(await active.heal(), /replied {"failing":false}/);
});

test('unsupported faults are listed with a reason', () => {
  const { can, cannot } = world.cluster;
  expect([...cannot.keys()]).toEqual([
    'corruption',
    'redelivery',
    'segment-reset',
    'upgrade',
    'lost-answers',
    'membership',
  ]);
  expect(can.size).toBe(32);
  for (const reason of cannot.values()) expect(reason).not.toBe('');
});

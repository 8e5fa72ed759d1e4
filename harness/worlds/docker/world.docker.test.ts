import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { defineService } from '../../assembly/define-service.ts';
import { createRecorder } from '../../core/history/history.ts';
import type { HistoryHeader } from '../../core/model/types.ts';
import { HarnessError, Refusal } from '../../core/util/errors.ts';
import { worldOptionsOf } from '../common/stubs/testing/stubbed.ts';
import { connectEngine, ownerLabel, partLabel, runLabel } from './engine/engine.ts';
import { owner } from './engine/owner.ts';
import { removeAll } from './engine/sweep.ts';
import { ports } from './entry/settings.ts';
import { baseImage } from './images/images.ts';
import { leftoversOf } from './testing/leftovers.ts';
import { toy } from './testing/toy.ts';
import { createToyWorld, type ToyWorld } from './testing/toy-world.ts';
import { createDockerWorld } from './world.ts';

const engine = connectEngine();
let world: ToyWorld;

beforeAll(async () => {
  world = await createToyWorld(2);
});
afterAll(async () => {
  await world.close();
  await world.close();
  expect(await leftoversOf(engine, world.runId)).toEqual([]);
});

describe('a node in a container', () => {
  test('has a disk that behaves like the simulator’s', async () => {
    expect(await world.answer('n1', { verb: 'disk' })).toEqual({
      missing: null,
      appended: 'hello world',
      overwritten: 'hello World',
      gap: [0, 0, 0, 120],
      truncated: 'hello',
      renamed: [null, 'hello'],
      list: ['gap'],
      copied: 'hello',
      removed: null,
      syncedLater: true,
      syncOfNothingFails: true,
    });
  });

  test('has timers that fire once, on time, and not after being cancelled', async () => {
    expect(await world.answer('n1', { verb: 'timers' })).toEqual(['in time']);
  });

  test('receives messages from itself and its peer, and reports whether it leads', async () => {
    await expect
      .poll(async () => (await world.cluster.inspect('n1'))?.state)
      .toMatchObject({ self: 'n1', received: { n1: expect.any(Number), n2: expect.any(Number) } });
    await expect.poll(() => world.cluster.inspect('n1')).toMatchObject({ leads: { term: 1 } });
    expect((await world.cluster.inspect('n2'))?.leads).toBe(undefined);
  });

  test('exposes its metrics, also in Prometheus format', async () => {
    await world.answer('n2', { verb: 'echo' });
    await expect.poll(async () => (await world.cluster.inspect('n2'))?.metrics.requests_total).toBeGreaterThan(0);
    const text = await (await fetch(`http://${world.connection(0, 'n2').address('n2', ports.clients)}/metrics`)).text();
    expect(text).toMatch(/^requests_total \d+$/m);
  });

  test('has its notes in the history, in the run’s time', async () => {
    const before = world.now();
    await world.answer('n1', { verb: 'note', name: 'mark' });
    await world.run(() => true);
    const note = world.events('note').find(({ name }) => name === 'mark');
    expect(note).toMatchObject({ node: 'n1', data: { by: 'n1' } });
    expect(note?.at).toBeGreaterThan(before);
    expect(note?.at).toBeLessThan(world.now());
  });

  test('has limits, no way to set the machine’s clock, and ports on loopback only', async () => {
    const filters = { label: [`${runLabel}=${world.runId}`] };
    const containers = await engine.listContainers({ filters });
    for (const { Id, Labels, Ports } of containers) {
      const { HostConfig } = await engine.getContainer(Id).inspect();
      expect(HostConfig.Privileged).toBe(false);
      expect(HostConfig.Memory).toBeGreaterThan(0);
      expect(HostConfig.PidsLimit).toBeGreaterThan(0);
      expect(HostConfig.CapAdd ?? []).not.toContain('SYS_TIME');
      expect(HostConfig.CapAdd ?? []).not.toContain('CAP_SYS_TIME');
      if (Labels[partLabel] !== 'agent') expect(Ports.every(({ IP }) => IP === '127.0.0.1')).toBe(true);
      else expect(HostConfig.NetworkMode).toBe('none');
    }
    expect(containers).toHaveLength(3);
  });
});

describe('time', () => {
  test('is never early for what is scheduled, and ends when the run has finished', async () => {
    const times: [readyCalls: number, came: number][] = [];
    for (const after of [30, 5, 0, 12.3]) {
      const readyCalls = world.now() + after * 1e6;
      world.at(readyCalls, () => times.push([readyCalls, world.now()]));
    }
    await world.run(() => times.length === 4);
    expect(times.every(([readyCalls, came]) => came >= readyCalls)).toBe(true);
  });
});

test('a handler that throws ends the process, and the history records the error', async () => {
  expect(await world.ask('n2', { verb: 'explode' })).toMatchObject({ kind: 'lost' });
  await expect
    .poll(() => world.events('crashed'))
    .toEqual([expect.objectContaining({ node: 'n2', name: 'Error: the toy was asked to explode' })]);
  expect(await world.ask('n2', { verb: 'echo' })).toEqual({ kind: 'refused', reason: 'n2 is down' });
});

test('a kept cluster stays up after its run until it is removed', async () => {
  const kept = await createToyWorld(1, { keep: true, powerCuttable: true });
  await kept.close();
  // The node, its network, its disk (a volume and a loop device), and the agent's journal.
  expect(await leftoversOf(engine, kept.runId)).toHaveLength(5);
  const answer = await fetch(`http://${kept.connection(0, 'n1').address('n1')}/inspect`);
  expect(await answer.json()).toMatchObject({ state: { self: 'n1' } });
  await removeAll(engine, kept.runId);
  expect(await leftoversOf(engine, kept.runId)).toEqual([]);
});

test('a node that fails to start is reported with its last output and cleaned up', async () => {
  const roles = { n1: 'replica' };
  const header = {
    pitchpole: 2,
    target: 'toy',
    world: 'docker',
    nodes: ['n1'],
    schedule: [],
  } as unknown as HistoryHeader;
  const broken = createDockerWorld({
    target: toy,
    variant: {},
    roles,
    seed: 1,
    recorder: createRecorder(header),
    messages: false,
    entry: new URL('./testing/no-entry.ts', import.meta.url).pathname,
  });
  const error = await broken.catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(HarnessError);
  expect((error as HarnessError).message).toMatch(
    /^The containers of `toy` did not come up \(n1 exited with code 3 during startup; its last output: .*on purpose/,
  );
  // Ignore runs of other processes on this host.
  const filters = { label: [`${ownerLabel}=${owner()}`] };
  const owned = await engine.listContainers({ all: true, filters });
  expect(owned.filter(({ Labels }) => Labels[runLabel] !== world.runId)).toEqual([]);
});

describe('a system without a recipe', () => {
  const server = `require('node:http').createServer((_, answer) => answer.end('"served"')).listen(80)`;
  let readyCalls = 0;
  const start = (image: string) => {
    const container = () => ({ image, command: ['node', '-e', server], ports: [80] });
    const ask = async (address: string) => (await fetch(`http://${address}`)).json() as Promise<string>;
    // A check without a timeout can hang if it is made too early.
    const ready = async (address: string) =>
      readyCalls++ === 0 ? new Promise<boolean>(() => {}) : (await ask(address)) === 'served';
    const system = { container, inspect: ask, ready };
    const { node: _, ...others } = toy;
    const header = {
      pitchpole: 2,
      target: 'own',
      world: 'docker',
      nodes: ['n1'],
      schedule: [],
    } as unknown as HistoryHeader;
    return createDockerWorld({
      target: { ...others, name: 'own', kind: 'system', system },
      variant: {},
      roles: { n1: 'server' },
      seed: 1,
      recorder: createRecorder(header),
      messages: false,
    });
  };

  test('runs in any image that the engine has, and `ready` is retried if it hangs', async () => {
    const own = await start(await baseImage({ engine }));
    try {
      await expect.poll(() => own.cluster.inspect('n1')).toMatchObject({ state: 'served' });
    } finally {
      await own.close();
    }
  });

  test('is rejected with the image’s name if the image does not exist', async () => {
    await expect(start('pitchpole/does-not-exist:this')).rejects.toMatchObject({
      code: 'missing',
      message: expect.stringContaining('`pitchpole/does-not-exist:this`'),
    });
  });
});

test.each([
  ['no-such-program', 'was not found'],
  ['/tmp', 'is not executable'],
])('the command %s is a mistake in the test, because it %s', async (name, problem) => {
  const image = await baseImage({ engine });
  const container = () => ({ image, entrypoint: [name], ports: [80] });
  const target = defineService({ name: 'shop', nodes: ['api'], container, clients: {}, faults: ['none'] });
  const error = await createDockerWorld(worldOptionsOf(target)).catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(Refusal);
  expect(error).toMatchObject({
    message: expect.stringContaining(`api cannot start, because \`${name}\` ${problem}`),
  });
});

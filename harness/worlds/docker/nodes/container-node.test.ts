import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type ContainerNodeParts, createContainerNode, type Exit } from './container-node.ts';

test('an exit that the restart policy covers stays covered if a fault takes the node down just after it', async () => {
  const stream = new PassThrough();
  const exits: Exit[] = [];
  const container = {
    attach: async () => stream,
    start: async () => {},
    // The fault arrives while the engine is still reporting the exit code.
    wait: async () => node.expectEnd(),
    inspect: async () => ({ State: { ExitCode: 1 }, NetworkSettings: {} }),
  } as unknown as Docker.Container;
  const parts = {
    id: 'worker',
    setting: { image: 'a', ports: [], tty: true, restart: { on: 'exit' } },
    listener: { line() {}, output() {}, exited: (_node: string, _setting: unknown, exit: Exit) => exits.push(exit) },
    isOver: () => false,
  } as unknown as ContainerNodeParts;
  const node = createContainerNode(parts, container);
  const restart = vi.fn(async () => {});
  node.restartWith(restart);
  await node.start();

  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  try {
    stream.end();
    await node.ended();
    await node.exitCode();
    await vi.runAllTimersAsync();
  } finally {
    vi.useRealTimers();
  }
  expect(exits).toMatchObject([{ code: 1, restarts: true }]);
  expect(restart).not.toHaveBeenCalled();
  expect(node.alive()).toBe(false);
});

test('a crash loop keeps its last output until the next process logs', async () => {
  const processes = [new PassThrough(), new PassThrough()] as const;
  const unstarted = [...processes];
  const container = {
    attach: async () => unstarted.shift(),
    start: async () => {},
    wait: async () => {},
    inspect: async () => ({ State: { ExitCode: 3 }, NetworkSettings: {} }),
  } as unknown as Docker.Container;
  const parts = {
    setting: { tty: true, ports: [], restart: { on: 'exit' } },
    listener: { line() {}, output() {}, exited() {} },
    redact: (text: string) => text,
    isOver: () => false,
  } as unknown as ContainerNodeParts;
  const node = createContainerNode(parts, container);
  onTestFinished(node.detach);
  await node.start();
  const restarted = new Promise((resolve) => node.restartWith(() => node.start().then(resolve)));

  processes[0].end('Error: no DATABASE_URL\n');
  await restarted;
  expect(node.lastOutput()).toBe('Error: no DATABASE_URL');

  processes[1].write('listening\n');
  await expect.poll(node.lastOutput).toBe('listening');
});

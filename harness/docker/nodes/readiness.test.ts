import { Agent } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { untilReady } from './readiness.ts';

test('a node in a crash loop is reported with its exit code and last output', async () => {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const node = {
    id: 'api',
    setting: { image: 'api', ports: [80] },
    alive: () => true,
    running() {
      now += 50_000;
      return false;
    },
    port: () => undefined,
    lastOutput: () => 'DATABASE_URL is not set',
    exitCode: async () => 3,
    lines: () => 1,
    health: async () => undefined,
  };
  const target = { name: 'shop', system: {} };
  await expect(
    untilReady(node, { target, http: new Agent(), mainPort: 80, listeners: async () => [] }),
  ).rejects.toThrow(/code 3.*DATABASE_URL is not set/);
});

test('a port that never opens stops the run only if clients use the node', async () => {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const node = {
    id: 'billing',
    setting: { image: 'billing', ports: [7000], dockerDefaults: true },
    alive() {
      now += 40_000;
      return true;
    },
    running: () => true,
    // Nothing listens there.
    port: () => 2,
    lastOutput: () => '',
    lines: () => 0,
    health: async () => undefined,
  };
  const progress = vi.fn();
  const options = {
    target: { name: 'shop', system: {} },
    http: new Agent(),
    mainPort: 7000,
    listeners: async () => [],
    progress,
  };
  await expect(untilReady(node, options)).rejects.toThrow('not ready on port 7000');
  await expect(untilReady(node, { ...options, isBehind: true })).resolves.toBeUndefined();
  expect(progress).toHaveBeenLastCalledWith(expect.stringContaining('billing has not opened port 7000'));
});

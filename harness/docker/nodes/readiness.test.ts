import { Agent } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { untilReady } from './readiness.ts';

test('a node in a crash loop is reported with its last output, first as progress and then as the error', async () => {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const progress = vi.fn();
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
    lines: () => 1,
    health: async () => undefined,
  };
  const target = { name: 'shop', system: {} };
  await expect(
    untilReady(node, { target, http: new Agent(), mainPort: 80, listeners: async () => [], progress }),
  ).rejects.toMatchObject({ hint: expect.stringContaining('exited and was restarted') });
  expect(progress).toHaveBeenCalledWith(expect.stringContaining('DATABASE_URL is not set'));
});

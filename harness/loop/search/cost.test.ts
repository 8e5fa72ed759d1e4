import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { allowedMs, noEffort } from './cost.ts';
import { startCpuClock } from './cpu-time.ts';

const peers = { ...noEffort, trials: 10, cpuMs: 10_000, rounds: 10, successes: 1000 };

it.each([
  ['a trial like its peers', { rounds: 1, successes: 100 }, 30_000],
  ['one that has done nothing yet', { rounds: 1, successes: 0 }, 30_000],
  ['one of many rounds', { rounds: 12, successes: 100 }, 140_000],
  ['one of many operations', { rounds: 1, successes: 5000 }, 520_000],
])('%s may take ten times their CPU time for its work, and 20 s', (_, work, ms) => {
  expect(allowedMs(peers, work, 100)).toBe(ms);
});

it('without peers, a trial is measured by its own start', () => {
  const work = { rounds: 1, successes: 0 };
  expect([undefined, 100, 40_000].map((startMs) => allowedMs(noEffort, work, startMs))).toEqual([
    600_000, 61_000, 460_000,
  ]);
});

it.runIf(process.platform === 'linux')('the CPU time includes that of a child process', async () => {
  const clock = startCpuClock();
  const script = 'while (process.cpuUsage().user < 300_000); console.log(); setInterval(() => {}, 1000);';
  const child = spawn(process.execPath, ['-e', script]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  expect(clock()).toBeGreaterThan(200);
});

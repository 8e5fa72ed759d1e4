/** The shop in the simulator: its bugs are found and shrunk, the sound shop passes, and a seed repeats. */
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { lacksServers } from '../../harness/worlds/sim/lockstep/testing/available.ts';
import { root, run } from '../testing/program.ts';
import { installShop } from './installed.ts';

const out = mkdtempSync(join(tmpdir(), 'pitchpole-simulated-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

const simulate = (bug: string, ...words: readonly string[]) =>
  run([...words, '-w', 'sim', '--out', out], installShop(), { BUG: bug });

/** The number of operations of the shortest script that a failure was shrunk to. */
const shortestIn = (output: string): number =>
  Math.min(...[...output.matchAll(/shrunk {2}to (\d+) of/g)].map(([, operations]) => Number(operations)));

describe.skipIf(lacksServers('the shop in the simulator'))('the shop in the simulator', { timeout: 2_400_000 }, () => {
  it('passes every default test', async () => {
    const { code, out, err } = await simulate('none', 'run', '--fail-on', 'unknown');
    expect(code, out + err).toBe(0);
  });

  it.each([
    ['idempotency', /Duplicate effect: order-\d+/],
    ['local-lock', /Duplicate effect: order-\d+/],
    ['oversell', /Out of bounds: `stock`/],
    ['cache', /Stale read/],
    ['outbox', /Lost effect: order-\d+/],
  ])('fails with BUG=%s, and the failure is shrunk', async (bug, anomaly) => {
    const { code, out, err } = await simulate(bug, 'run', '--seed', '1');
    expect([code, out], err).toEqual([1, expect.stringMatching(anomaly)]);
    expect(shortestIn(out)).toBeLessThanOrEqual(20);
  });

  it('shrinks the failure that stops the suite with --bail', async () => {
    const { code, out, err } = await simulate('oversell', 'run', '--seed', '1', '--bail');
    expect([code, shortestIn(out) <= 20], out + err).toEqual([1, true]);
  });

  it('passes a fault at each call, but not with BUG=outbox', async () => {
    const sound = await simulate('none', 'crash', 'shop');
    expect(sound.code, sound.out + sound.err).toBe(0);
    const { code, out, err } = await simulate('outbox', 'crash', 'shop');
    expect([code, out], err).toEqual([1, expect.stringMatching(/Lost effect[\s\S]*crash shop --point \S+ -w sim/)]);
  });

  it('gives one history in 100 repeats of a seed, in four processes, with and without competition for the CPU', async () => {
    const repeat = async (): Promise<string[]> => {
      const args = ['--import', 'tsx', 'test/examples/repeat-seed.ts', '25'];
      return (await promisify(execFile)(process.execPath, args, { cwd: root })).stdout.trim().split('\n');
    };
    const inTwoProcesses = async (): Promise<string[]> => (await Promise.all([repeat(), repeat()])).flat();
    const lines = await inTwoProcesses();
    for (let count = 0; count < availableParallelism(); count++) {
      // The loop ends by itself if this process is killed.
      const busy = spawn(process.execPath, ['-e', `for (;;) process.kill(${process.pid}, 0);`], { stdio: 'ignore' });
      onTestFinished(() => void busy.kill());
    }
    lines.push(...(await inTwoProcesses()));
    expect([lines.length, [...new Set(lines)]]).toEqual([100, [expect.stringMatching(/ 4 faults$/)]]);
  });
});

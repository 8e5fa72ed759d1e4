/** Runs the same programs on Linux and in the simulator, and compares what they print. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { sampled } from '#test/testing/sample';
import { addressOf, loopback } from '../programs/network/internet.ts';
import { openHost } from './host.ts';
import { buildCases, lacksLinux, runCase } from './testing/cases.ts';

async function onLinux(words: readonly string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'pitchpole-conformance-'));
  try {
    const output = execFileSync(join(await buildCases(), 'cases'), words, {
      cwd,
      env: {},
      encoding: 'utf8',
      timeout: 60_000,
    });
    return output.trimEnd().split('\n');
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** Only the simulated program ever gets an address other than loopback. */
async function expectSame(words: readonly string[], { address = loopback, seed = 1, workingFolder = '/data' } = {}) {
  const expected = await onLinux([...words, loopback]);
  const bed = await runCase([...words, address], { workingFolder }, seed);
  expect(expected.length).toBeGreaterThan(3);
  expect(bed.printed()).toEqual(expected);
  expect([bed.exits[0]?.status, ...bed.gaps]).toEqual([0]);
}

const seeds = Array.from({ length: sampled(40, 4) }, (_, index) => index + 1);

describe.skipIf(lacksLinux('the conformance of simulated system calls'))('as on Linux', { timeout: 120_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test.each(['contents', 'names', 'attributes', 'locks', 'memory', 'descriptors'])(
    '%s, in the data folder and outside',
    async (name) => {
      for (const workingFolder of ['/data', '/tmp']) await expectSame([name], { workingFolder });
    },
  );

  test.each([
    'pipes',
    'polling',
    'timers',
    'threads',
    'signals',
    'processes',
    'identity',
    'unix_sockets',
    'passed_descriptors',
    'interfaces',
  ])('%s, whatever the schedule', async (name) => {
    for (const seed of seeds) await expectSame([name], { seed });
  });

  test.each(['connections', 'streams', 'tcp_info', 'datagrams'])('%s, on loopback and on the network', async (name) => {
    for (const address of [loopback, addressOf(0)]) await expectSame([name], { address });
  });

  test.each(['random_files', 'random_sockets'])('%s', async (name) => {
    for (const seed of seeds)
      await expectSame([name, `${seed}`], { seed, address: seed % 2 ? loopback : addressOf(0) });
  });
});

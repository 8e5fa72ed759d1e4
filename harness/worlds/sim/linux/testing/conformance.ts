/** Runs the same case on Linux and in the simulator, and compares what it prints. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect } from 'vitest';
import { sampled } from '#test/testing/sample';
import { loopback } from '../../programs/network/internet.ts';
import { openHost } from '../host.ts';
import { buildCases, lacksLinux, runCase } from './cases.ts';

async function onLinux(words: readonly string[]): Promise<string[]> {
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
export async function expectSame(
  words: readonly string[],
  { address = loopback, seed = 1, workingFolder = '/data' } = {},
): Promise<void> {
  const expected = await onLinux([...words, loopback]);
  const bed = await runCase([...words, address], { workingFolder }, seed);
  expect(expected.length).toBeGreaterThan(3);
  expect(bed.printed()).toEqual(expected);
  expect([bed.exits[0]?.status, ...bed.gaps]).toEqual([0]);
}

export const seeds = Array.from({ length: sampled(40, 4) }, (_, index) => index + 1);

export function describeConformance(subject: string, tests: () => void): void {
  describe.skipIf(lacksLinux(`the conformance of ${subject}`))(`${subject} as on Linux`, { timeout: 120_000 }, () => {
    beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);
    tests();
  });
}

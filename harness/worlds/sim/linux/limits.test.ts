import { beforeAll, describe, expect, test } from 'vitest';
import { SimulationGap } from '#harness/core/util/errors';
import type { LimitSizes } from '../programs/limits.ts';
import type { Bed } from '../programs/testing/bed.ts';
import { openHost } from './host.ts';
import { buildCases, lacksLinux, startCase } from './testing/cases.ts';

const mebibyte = 2 ** 20;
const limits: LimitSizes = { containerMemory: 24 * mebibyte, memory: 64 * mebibyte, files: 48 * mebibyte };

/** Memory is measured by real time, so this goes on for several intervals after the program has taken its share. */
async function afterTaking(words: string): Promise<Bed> {
  const bed = await startCase(['take', ...words.split(' ')], { limits });
  await bed.runUntil(() => bed.lines.filter(({ text }) => text === 'running').length > 1);
  for (const end = performance.now() + 70; performance.now() < end;) await bed.run(1);
  await bed.run(2);
  return bed;
}

describe.skipIf(lacksLinux('the limits of Linux programs'))('a Linux program', { timeout: 120_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test.each([
    ['private 32', true],
    ['shared 32', true],
    ['child 32', true],
    ['left 32', true],
    ['detached 32', true],
    ['returned 32', false],
    ['private 16', false],
    ['inherited 16', false],
    ['reserved 8000', false],
    ['mapped 32', false],
    ['written 40', false],
    ['reused 100', false],
    ['allocated 8000', false],
  ])('that takes %s MiB has outgrown a container of 24 MiB: %s', async (words, expected) => {
    expect((await afterTaking(words)).host('n1').limits.hasOutgrownContainer).toBe(expected);
  });

  test.each([
    ['private 1000', '64 MiB of memory'],
    ['child 80', '64 MiB of memory'],
    ['written 60', '48 MiB on its disk'],
    ['written 60 /tmp/file', '48 MiB on its disk'],
    ['written 60 /dev/shm/file', '48 MiB on its disk'],
    ['removed 60', '48 MiB on its disk'],
    ['mapped 60', '48 MiB on its disk'],
  ])('that takes %s MiB ends the run at %s', async (words, limit) => {
    const error = await afterTaking(words).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(SimulationGap);
    expect(`${error}`).toMatch(new RegExp(`n1 \\w+ more than ${limit}`));
  });

  test('runs in the same way whether or not it has outgrown its container', async () => {
    const hashWith = async (containerMemory: number): Promise<string> => {
      const bed = await startCase(['take', 'private', '32'], { limits: { ...limits, containerMemory } });
      await bed.run(200);
      return bed.hash();
    };
    expect(await hashWith(mebibyte)).toBe(await hashWith(limits.memory));
  });
});

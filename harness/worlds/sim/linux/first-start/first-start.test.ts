import { beforeAll, describe, expect, test } from 'vitest';
import { openHost } from '../host.ts';
import { buildCases, lacksLinux, optionsOfCase, runCase } from '../testing/cases.ts';
import { rehearse } from './rehearse.ts';

const savedAfter = async (lastStep: string) =>
  (await rehearse(new Map([['n1', await optionsOfCase(['entry_point', lastStep])]]))).get('n1');

describe.skipIf(lacksLinux('the reuse of a first start'))('a first start', { timeout: 120_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test('that is reused differs from a cold one only in its random numbers', async () => {
    const savedStart = await savedAfter('nothing');
    const run = async (options: object, seed: number) =>
      (await runCase(['entry_point', 'nothing'], options, seed)).printed();
    const [cold, first, second] = [await run({}, 1), await run({ savedStart }, 1), await run({ savedStart }, 2)];
    expect(first.slice(1, 3)).toEqual(['initialized', 'founder b 70 100640 2 1']);
    expect(first.slice(1, -3)).toEqual(cold.slice(1, -3));
    expect(first.at(-1)).toMatch(/^\d+$/);
    expect(first.at(-1)).not.toBe(cold.at(-1));
    // The first has overwritten the file.
    expect(second).toEqual(first);
  });

  test.each([1, 2, 3, 5, 6])(
    'keeps the CPUs and the clocks that its entry point saw, and says so (seed %i)',
    async (seed) => {
      const options = { savedStart: await savedAfter('nothing'), healthCheck: ['/app/cases', 'identity'] };
      const bed = await runCase(['entry_point', 'nothing'], options, seed);
      expect(bed.printed()).toContain('same CPUs 1, clocks go on 1');
      expect([...bed.substitutions]).toEqual(['the first start was reused, up to the `exec` of `/app/cases`']);
    },
  );

  test('takes place at another time on each node', async () => {
    const options = await optionsOfCase(['entry_point', 'nothing']);
    const starts = await rehearse(new Map(['n1', 'n2', 'n3'].map((id) => [id, options])));
    expect(new Set(starts.values().map(({ savedAt }) => savedAt)).size).toBe(3);
  });

  test('gives the same run when it is made again', async () => {
    const hash = async () =>
      (await runCase(['entry_point', 'nothing'], { savedStart: await savedAfter('nothing') })).hash();
    expect(await hash()).toBe(await hash());
  });

  test('is not used for a restart, and its files outlast a power cut', async () => {
    const bed = await runCase(['entry_point', 'nothing'], { savedStart: await savedAfter('nothing') });
    const { length } = bed.lines;
    bed.powerCut('n1');
    bed.restart('n1');
    await bed.runUntil(() => bed.exits.length === 2);
    expect(bed.printed()[length]).toMatch(/^member b 70 100640 2/);
  });

  test.each(['listens', 'forks', 'redirects', 'ignores', 'sets an alarm', 'shares memory', 'has a semaphore'])(
    'is not saved if its entry point %s',
    async (lastStep) => {
      expect(await savedAfter(lastStep)).toBeUndefined();
    },
  );
});

import { test } from 'vitest';
import { describeConformance, expectSame, seeds } from '../testing/conformance.ts';

describeConformance('files', () => {
  test.each(['contents', 'names', 'attributes', 'locks', 'memory', 'descriptors'])(
    '%s, in the data folder and outside',
    async (name) => {
      for (const workingFolder of ['/data', '/tmp']) await expectSame([name], { workingFolder });
    },
  );

  test.each(['pipes', 'signal_driven', 'polling'])('%s, whatever the schedule', async (name) => {
    for (const seed of seeds) await expectSame([name], { seed });
  });

  test('random calls', async () => {
    for (const seed of seeds) await expectSame(['random_files', `${seed}`], { seed });
  });
});

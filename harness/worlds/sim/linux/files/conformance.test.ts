import { test } from 'vitest';
import { describeConformance, expectSame, seeds } from '../testing/conformance.ts';

describeConformance('files', () => {
  test.each([
    'contents',
    'names',
    'attributes',
    'locks',
    'memory',
    'descriptors',
    'unnamed',
    'more_names',
    'later_writes',
    'later_locks',
    'later_seeks',
    'later_searches',
  ])('%s, in the data folder and outside', async (name) => {
    for (const workingFolder of ['/data', '/tmp']) await expectSame([name], { workingFolder });
  });

  test.each(['pipes', 'named_pipes', 'signal_driven', 'polling'])('%s, whatever the schedule', async (name) => {
    for (const seed of seeds) await expectSame([name], { seed });
  });

  test.each(['extended_attributes', 'invalid_requests', 'descriptor_limit', 'reopened', 'proc_files'])('%s', (name) =>
    expectSame([name]),
  );

  test('random calls', async () => {
    for (const seed of seeds) await expectSame(['random_files', `${seed}`], { seed });
  });
});

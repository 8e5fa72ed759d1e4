import { test } from 'vitest';
import { describeConformance, expectSame, seeds } from './testing/conformance.ts';

describeConformance('processes', () => {
  test.each([
    'timers',
    'threads',
    'signals',
    'processes',
    'identity',
    'segments',
    'semaphores',
    'mutexes',
    'job_control',
    'orphans',
  ])('%s, whatever the schedule', async (name) => {
    for (const seed of seeds) await expectSame([name], { seed });
  });

  test.each(['queued_signals', 'cpu_time', 'settings', 'invalid_pointers', 'asynchronous_io'])('%s', (name) =>
    expectSame([name]),
  );
});

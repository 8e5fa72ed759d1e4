import { test } from 'vitest';
import { describeConformance, expectSame, seeds } from './testing/conformance.ts';

describeConformance('processes', () => {
  test.each(['timers', 'threads', 'signals', 'processes', 'identity'])('%s, whatever the schedule', async (name) => {
    for (const seed of seeds) await expectSame([name], { seed });
  });
});

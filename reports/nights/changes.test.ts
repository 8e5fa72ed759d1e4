import { expect, test } from 'vitest';
import { changeRows } from './changes.ts';

test.each([
  [['passed', 'failed', 'passed'], 'passes now'],
  [['failed', 'passed', 'failed'], 'intermittent'],
  [['failed', 'passed', 'failed', 'passed'], 'intermittent'],
] as const)('a failure with the nights %j is shown as "%s"', (nights, label) => {
  const failure = {
    pattern: 'shop/kill',
    test: 'kill',
    anomaly: 'lost-write',
    change: 'intermittent',
    nights,
  } as const;
  expect(changeRows({ nights: [], failures: [failure], measurements: [] })).toMatchObject([{ label }]);
});

import { expect, test } from 'vitest';
import { withLossCount } from './losses.ts';

test.each([
  [2, 3, 'In all, 2 of 3 writes were lost.'],
  [3, 3, 'In all, 3 of 3 writes were lost, which is all of the data.'],
  [1, 1, 'In all, 1 of 1 write was lost.'],
])('a loss of %d of %d writes', (lost, of, sentence) => {
  const anomalies = [{ name: 'lost-write', because: 'Lost write.', operations: [] }];
  const [anomaly] = withLossCount(anomalies, { anomaly: 'lost-write', lost, of, noun: 'write' });
  expect(anomaly?.because).toBe(`Lost write. ${sentence}`);
});

import { expect, test } from 'vitest';
import type { Difference } from '../check/rules.ts';
import { ranked } from './finding.ts';

test('the column that differs as the answer does comes before a field of the same name in a log', () => {
  const lost: Difference = {
    stage: 'at once',
    source: 'store',
    subject: 'features',
    path: '.type',
    aspect: 'added',
    value: '',
    expected: 'experiment',
  };
  const logged: Difference = {
    ...lost,
    subject: 'events',
    path: '.pre_data.type',
    aspect: 'repeated',
    value: '2',
    expected: '',
  };
  const read: Difference = { ...lost, source: 'client', subject: 'main.feature' };
  expect(ranked([read, logged, lost])).toEqual([lost, logged, read]);
});

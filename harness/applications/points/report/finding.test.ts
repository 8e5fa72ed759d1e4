import { expect, test } from 'vitest';
import type { Call } from '#harness/core/model/types';
import type { Difference } from '../check/rules.ts';
import { ranked } from './finding.ts';
import { excerptOf } from './statements.ts';

test('the column that differs as the answer does comes before a field of the same name in a log', () => {
  const lost: Difference = {
    checkpoint: 'at once',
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

test('the excerpt of a long race keeps the read that went stale', () => {
  const labels = ['SELECT carts', 'UPDATE carts', ...Array<string>(100).fill('INSERT items'), 'INSERT orders'];
  const [stale, held, ...second] = labels.map(
    (label, id) => ({ id, sentAt: id, protocol: 'postgres', label, request: label }) as Call,
  ) as [Call, Call, ...Call[]];
  const excerpt = excerptOf([stale, ...second, held], held, (call) => second.includes(call));
  expect([excerpt.length, excerpt[0], excerpt.at(-1)]).toEqual([40, stale, held]);
});

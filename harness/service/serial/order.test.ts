import { expect, test } from 'vitest';
import { inOrder } from './order.ts';

test('every pair gets a point before any gets its second, and lower ranks come first', () => {
  const point = (id: string, action: string, fault: string, rank = 0) => ({ id, action, fault, rank });
  const points = [
    point('commit', 'add', 'itself', 1),
    point('add 1', 'add', 'itself'),
    point('add 2', 'add', 'itself'),
    point('add with pay', 'add', 'pay'),
    point('pay 1', 'pay', 'itself'),
  ];
  expect(inOrder(points).map(({ id }) => id)).toEqual(['add 1', 'add with pay', 'pay 1', 'add 2', 'commit']);
});

import { expect, test } from 'vitest';
import { byGroup } from './order.ts';

test('every pair gets a point before any gets its second, and lower ranks come first', () => {
  const points = ['add 1', 'add 0', 'add 0', 'users 2', 'pay 0'].map((id) => ({
    id,
    group: id.slice(0, -2),
    rank: Number(id.at(-1)),
  }));
  expect(byGroup(points).map(({ id }) => id)).toEqual(['add 0', 'pay 0', 'users 2', 'add 0', 'add 1']);
});

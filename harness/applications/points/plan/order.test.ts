import { expect, test } from 'vitest';
import type { Call } from '#harness/core/model/types';
import { byGroup, rankOfPair } from './order.ts';

test('every pair gets a point before any gets its second, and lower ranks come first', () => {
  const points = ['add 1', 'add 0', 'add 0', 'users 2', 'pay 0'].map((id) => ({
    id,
    group: id.slice(0, -2),
    rank: Number(id.at(-1)),
  }));
  expect(byGroup(points).map(({ id }) => id)).toEqual(['add 0', 'pay 0', 'users 2', 'add 0', 'add 1']);
});

test('a check before an insert is raced first, and a deletion last', () => {
  function rankOf(labels: readonly string[], isFound: boolean): number {
    const calls = labels.map((label, sentAt) => {
      const isEmpty = label.startsWith('SELECT') && !isFound;
      return { protocol: 'postgres', label, request: label, sentAt, isEmpty } as Call;
    });
    const racer = { calls, updated: new Set(isFound ? ['users'] : []) };
    return rankOfPair(racer, racer);
  }
  expect([
    rankOf(['SELECT users', 'INSERT users'], false),
    rankOf(['SELECT users', 'UPDATE users'], true),
    rankOf(['INSERT users'], false),
    rankOf(['SELECT users', 'DELETE users'], true),
  ]).toEqual([0, 0, 2, 3]);
});

import { expect, test } from 'vitest';
import { historyOf, ok } from '../../../checkers/history.fixture.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { commits } from './checkers/commits.ts';
import { log } from './patterns.ts';

provePatterns(log, [1, 2, 3]);

test('a consumer has to begin at the last commit, or at one that was under way', () => {
  const done = [
    ok('commit', null, { k0: 3 }, 0, 1),
    ok('commit', null, { k0: 5 }, 2, 3),
    ok('commit', null, { k0: 7 }, 4, 9),
  ];
  const judge = (k0: number) =>
    commits.check(historyOf({ operations: [...done, ok('assign', ['k0'], { k0 }, 5, 6)] })).valid;
  expect([0, 3, 5, 7].map(judge)).toEqual(['invalid', 'invalid', 'valid', 'valid']);
});

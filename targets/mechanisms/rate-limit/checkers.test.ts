import { expect, test } from 'vitest';
import { follows, ok } from '../../../checkers/lib/history.fixture.ts';
import { outcomeOf } from '../testing/outcome.ts';
import { books } from './checkers/books.ts';
import { shares } from './checkers/shares.ts';

const operations = Array.from({ length: 200 }, () => ok('request', null, null, 0, 1));

test('after the load stops, every lent token must have been used or returned', () => {
  const of = (lent: number, at: number) =>
    outcomeOf(books(), {
      operations,
      observations: [
        {
          ...follows('n1', at, { rate_limit_lent_total: lent, rate_limit_returned_total: 5 }),
          state: { role: 'quota' },
        },
      ],
    });
  expect([of(205, 900), of(204, 900), of(206, 100)]).toEqual(['valid', 'miscounted', 'abstained']);
});

test('shares must save some requests to the quota node', () => {
  const of = (loans: number) =>
    outcomeOf(shares(), { operations, observations: [follows('n1', 9, { rate_limit_loans_total: loans })] });
  expect([of(150), of(200)]).toEqual(['valid', 'unused-shares']);
});

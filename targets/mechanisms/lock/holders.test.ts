import { expect, test } from 'vitest';
import { note, ok } from '../../../checkers/lib/history.fixture.ts';
import { outcomeOf } from '../testing/outcome.ts';
import { abandoned, underLease } from './checkers/holders.ts';

const acquired = ok('acquire', null, { token: 1, ttlMs: 500 }, 0, 10);

test('detects a lease that no client received and that runs until it expires', () => {
  const events = [note('l1', 'granted', { token: 1 }, 5), note('l1', 'expired', { token: 1 }, 505)];
  expect(outcomeOf(abandoned, { events, operations: [acquired] })).toBe('valid');
  expect(outcomeOf(abandoned, { events })).toBe('granted-to-nobody');
});

test('detects a write with the wrong token or after the lease has expired', () => {
  const of = (token: number, at: number) =>
    outcomeOf(underLease, { operations: [acquired, ok('write', null, { token }, at, at + 1)] });
  expect([of(1, 100), of(2, 100), of(1, 600)]).toEqual(['valid', 'acted-without-lease', 'acted-without-lease']);
});

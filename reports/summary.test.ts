import { expect, it } from 'vitest';
import { type Draft, historyOf, ok } from '../checkers/lib/history.fixture.ts';
import { mainAnomaly, summarize } from './summary.ts';

const times = (count: number, draft: (at: number) => Draft): Draft[] =>
  Array.from({ length: count }, (_, position) => draft(position * 100));

const orders = times(20, (at) => ok('order', 1, null, at, at + 5, { key: `order-${at}` }));
const polls = (action: string, from: number, phase: 'main' | 'final'): Draft[] =>
  times(20, (at) => ok(action, null, 7, from + at, from + at + 5, { phase }));
const history = historyOf({
  operations: [
    ...orders,
    ...polls('money', 10, 'main'),
    ...polls('stock', 12, 'main'),
    ...polls('queue', 5000, 'final'),
  ],
});

const indices = (action: string): number[] =>
  history.operations.filter((operation) => operation.action === action).map(({ index }) => index);

function excerpt(operations: readonly number[]): string[] {
  const shown = summarize(history, { name: 'anomaly', because: '', operations }).operations;
  return shown.map((index) => history.operations[index]).map((one) => `${one?.action} ${(one?.calledAt ?? 0) / 1e6}`);
}

it('keeps the read at the end of a long proof', () => {
  expect(excerpt([...indices('order'), ...indices('stock').slice(-1)]).at(-1)).toBe('stock 1912');
});

it("shows an invariant's read with the read before it and the nearest requests, but no other polls", () => {
  const shown = ['order 300', 'order 400', 'money 410', 'order 500', 'money 510'];
  expect(excerpt(indices('money').slice(5, 6))).toEqual(shown);
});

it('shows only the first and the last poll of an invariant that never came to hold', () => {
  expect(excerpt(indices('queue').slice(-1))).toEqual(['queue 5000', 'queue 6900']);
});

it('the main anomaly is the one of its name that has steps, so that the evidence and the steps agree', () => {
  const loss = { name: 'lost-write', because: '', operations: [] };
  const told = { ...loss, reproduction: ['Round 1:'] };
  expect(mainAnomaly([loss, told], ['lost-write'])).toBe(told);
});

import { describe, expect, it } from 'vitest';
import { type Design, problemsOf, thresholds } from './guarded-shop.ts';

const guards = ['retry', 'breaker', 'bulkhead'] as const;
const orders: Design['order'][] = guards.flatMap((first) => {
  const others = guards.filter((guard) => guard !== first);
  return [
    [first, ...others],
    [first, ...others.toReversed()],
  ];
});

describe.each(Object.keys(thresholds) as (keyof typeof thresholds)[])('with a breaker that counts %s', (counting) => {
  it.each(orders.map((order, seed) => ({ order, seed })))('the order $order passes', async ({ order, seed }) => {
    expect(await problemsOf({ order, counting, passesKey: seed % 2 === 1 }, seed)).toEqual([]);
  });
});

it('passes a bulkhead although every canceled call of the sequences fails', async () => {
  expect(await problemsOf({ order: ['bulkhead'], passesKey: true, cancels: true, scenario: 'generated' })).toEqual([]);
});

it('passes a retry under generated sequences', async () => {
  expect(await problemsOf({ order: ['retry'], passesKey: true, scenario: 'generated' })).toEqual([]);
});

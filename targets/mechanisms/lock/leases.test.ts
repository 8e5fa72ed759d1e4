/** Each test pairs a failing history with a similar one that passes. */
import { expect, test } from 'vitest';
import { event, fault, historyOf, names, note, ok } from '../../../checkers/lib/history.fixture.ts';
import { leases } from './checkers/leases.ts';

const granted = (token: number, at: number) =>
  note('l1', 'granted', { key: 'k0', holder: 'h1', token, ttlMs: 600 }, at);
const check = (rest: Partial<Parameters<typeof historyOf>[0]>) =>
  leases.check(historyOf({ header: { facts: { maximumTtlMs: 600 } }, ...rest }));

test('detects a lease longer than the maximum or the requested TTL', () => {
  const lease = (asked: number, ttlMs: number) =>
    check({ events: [granted(1, 5)], operations: [ok('acquire', asked, { token: 1, ttlMs, waitedMs: 0 }, 0, 10)] });
  expect(names(lease(900, 900))).toEqual(['lease-too-long']);
  expect(names(lease(200, 600))).toEqual(['lease-too-long']);
  expect(lease(900, 600).valid).toBe('valid');
});

test('detects a grant too soon after a restart, unless the disk was wiped', () => {
  const restarted = (at: number) => [
    event('l1', 'started', 0),
    granted(1, 5),
    event('l1', 'started', 1000),
    granted(2, at),
  ];
  expect(names(check({ events: restarted(1500) }))).toEqual(['granted-too-soon']);
  expect(check({ events: restarted(1600) }).valid).toBe('valid');
  const wiped = fault('wipe', ['l1'], 900, 1000);
  expect(check({ events: restarted(1500), faults: [wiped] }).valid).toBe('valid');
});

test('detects a reused token', () => {
  expect(names(check({ events: [granted(1, 5), granted(2, 10), granted(2, 20)] }))).toEqual(['token-regression']);
  expect(check({ events: [granted(1, 5), granted(2, 10), granted(101, 20)] }).valid).toBe('valid');
});

test('is skipped if no lease was granted', () => {
  expect(check({}).abstained).toBe(true);
});

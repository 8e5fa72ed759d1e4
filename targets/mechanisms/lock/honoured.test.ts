/** Each test pairs a failing history with a similar one that passes. */
import { expect, it } from 'vitest';
import { event, fail, fault, historyOf, names, note, ok } from '../../../checkers/lib/history.fixture.ts';
import { honoured } from './checkers/honoured.ts';

const lease = { token: 1, ttlMs: 600, waitedMs: 0 };
const granted = (at: number) => note('l1', 'granted', { key: '', holder: 'n1', token: 1, ttlMs: 600 }, at);
const released = (at: number) => note('l1', 'released', { key: '', holder: 'n1', token: 1 }, at);
const check = (rest: Partial<Parameters<typeof historyOf>[0]>) => honoured.check(historyOf(rest));

it('detects a rejected write under a valid lease, unless the lease is nearly over or a fault is near', () => {
  const refused = (at: number) => [ok('acquire', 600, lease, 0, 10), fail('write', 7, at, at + 10)];
  expect(names(check({ events: [granted(5)], operations: refused(100) }))).toEqual(['lease-not-honoured']);
  expect(check({ events: [granted(5)], operations: refused(400) }).valid).toBe('valid');
  const faults = [fault('pause', ['h1'], 50, 60)];
  expect(check({ events: [granted(5)], operations: refused(100), faults }).valid).toBe('valid');
});

it('detects a client that waits for a free lock', () => {
  const late = [ok('acquire', 600, lease, 0, 500)];
  expect(names(check({ events: [granted(490)], operations: late }))).toEqual(['idle-lock']);
  expect(check({ events: [granted(5)], operations: late }).valid).toBe('valid');
});

it('tolerates waiting after a restart, but only for the maximum TTL', () => {
  const events = [event('l1', 'killed', 20), event('l1', 'started', 200), granted(1090)];
  const header = { facts: { maximumTtlMs: 600 } };
  const waited = (from: number) => check({ header, events, operations: [ok('acquire', 600, lease, from, 1100)] });
  expect(waited(150).valid).toBe('valid');
  expect(names(waited(250))).toEqual([]);
  expect(
    names(
      check({
        header,
        events: [...events.slice(0, 2), granted(1390)],
        operations: [ok('acquire', 600, lease, 250, 1400)],
      }),
    ),
  ).toEqual(['idle-lock']);
});

it('detects an acknowledged release that did not take effect', () => {
  const operations = [ok('acquire', 600, lease, 0, 10), ok('release', null, { token: 1 }, 20, 30)];
  expect(names(check({ events: [granted(5)], operations }))).toEqual(['not-released']);
  expect(check({ events: [granted(5), released(25)], operations }).valid).toBe('valid');
});

it('detects values that were never written or appear twice', () => {
  const read = (value: number) => [ok('write', 7, { token: 1 }, 0, 10), ok('read', null, [[1, value]], 20, 30)];
  expect(names(check({ operations: read(8) }))).toEqual(['invented-write']);
  expect(check({ operations: read(7) }).valid).toBe('valid');
  const [write] = read(7);
  const twice = [
    write as NonNullable<typeof write>,
    ok(
      'read',
      null,
      [
        [1, 7],
        [1, 7],
      ],
      20,
      30,
    ),
  ];
  expect(names(check({ operations: twice }))).toEqual(['doubled-write']);
});

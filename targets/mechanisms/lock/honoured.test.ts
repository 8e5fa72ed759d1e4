/** What a lease is good for: one case convicts, its nearest neighbour does not. */
import { expect, it } from 'vitest';
import { event, fail, fault, historyOf, names, note, ok } from '../../../checkers/lib/history.fixture.ts';
import { honoured } from './checkers/honoured.ts';

const lease = { token: 1, ttlMs: 600, waitedMs: 0 };
const granted = (at: number) => note('l1', 'granted', { key: '', holder: 'n1', token: 1, ttlMs: 600 }, at);
const released = (at: number) => note('l1', 'released', { key: '', holder: 'n1', token: 1 }, at);
const judge = (rest: Partial<Parameters<typeof historyOf>[0]>) => honoured.check(historyOf(rest));

it('under a lease its holder may write, unless it is nearly over, or a fault is near', () => {
  const refused = (at: number) => [ok('acquire', 600, lease, 0, 10), fail('write', 7, at, at + 10)];
  expect(names(judge({ events: [granted(5)], operations: refused(100) }))).toEqual(['lease-not-honoured']);
  expect(judge({ events: [granted(5)], operations: refused(400) }).valid).toBe('valid');
  const faults = [fault('pause', ['h1'], 50, 60)];
  expect(judge({ events: [granted(5)], operations: refused(100), faults }).valid).toBe('valid');
});

it('a lock that is free is granted to whoever waits', () => {
  const late = [ok('acquire', 600, lease, 0, 500)];
  expect(names(judge({ events: [granted(490)], operations: late }))).toEqual(['idle-lock']);
  expect(judge({ events: [granted(5)], operations: late }).valid).toBe('valid');
});

it('a lock that was down is waited for until the longest lease is over, and no longer', () => {
  const events = [event('l1', 'killed', 20), event('l1', 'started', 200), granted(1090)];
  const header = { facts: { maximumTtlMs: 600 } };
  const waited = (from: number) => judge({ header, events, operations: [ok('acquire', 600, lease, from, 1100)] });
  expect(waited(150).valid).toBe('valid');
  expect(names(waited(250))).toEqual([]);
  expect(
    names(
      judge({
        header,
        events: [...events.slice(0, 2), granted(1390)],
        operations: [ok('acquire', 600, lease, 250, 1400)],
      }),
    ),
  ).toEqual(['idle-lock']);
});

it('what was given back is free', () => {
  const operations = [ok('acquire', 600, lease, 0, 10), ok('release', null, { token: 1 }, 20, 30)];
  expect(names(judge({ events: [granted(5)], operations }))).toEqual(['not-released']);
  expect(judge({ events: [granted(5), released(25)], operations }).valid).toBe('valid');
});

it('nothing is read that nobody wrote, and nothing twice', () => {
  const read = (value: number) => [ok('write', 7, { token: 1 }, 0, 10), ok('read', null, [[1, value]], 20, 30)];
  expect(names(judge({ operations: read(8) }))).toEqual(['invented-write']);
  expect(judge({ operations: read(7) }).valid).toBe('valid');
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
  expect(names(judge({ operations: twice }))).toEqual(['doubled-write']);
});

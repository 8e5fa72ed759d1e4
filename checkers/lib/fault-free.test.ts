import { expect, test } from 'vitest';
import { backlog } from '../availability/backlog.ts';
import { type ServedOptions, served } from '../availability/served.ts';
import { event, fail, fault, follows, historyOf, names, note, ok } from './history.fixture.ts';

const times = Array.from({ length: 60 }, (_, index) => 1000 + 50 * index);
const refused = (isRefused: (at: number) => boolean) =>
  times.map((at) => (isRefused(at) ? fail('write', 1, at, at + 5) : ok('write', 1, null, at, at + 5)));
const slow = (isSlow: (at: number) => boolean) =>
  times.map((at) => ok('write', 1, null, at, at + (isSlow(at) ? 40 : 5)));
const check = (parts: Parameters<typeof historyOf>[0], options: ServedOptions = {}) =>
  names(served({ medianMs: 20, ...options }).check(historyOf({ endedAt: 5000, ...parts })));

test('a few failures that persist are detected, and a short burst of many is not', () => {
  expect(check({ operations: refused((at) => at % 200 === 0) })).toEqual(['unserved']);
  expect(check({ operations: refused((at) => at < 1800) })).toEqual([]);
});

test('failures are tolerated during a fault, unless it is listed in `despite`', () => {
  const parts = { operations: refused((at) => at < 3000), faults: [fault('kill', ['n2'], 1000, 2000)] };
  expect(check(parts)).toEqual([]);
  expect(check(parts, { despite: ['kill'] })).toEqual(['unserved']);
});

test('failures are tolerated after a crash until the node has recovered', () => {
  const [operations, died] = [refused(() => true), event('n1', 'crashed', 900)];
  expect(check({ operations, events: [died] })).toEqual([]);
  expect(check({ operations, events: [died, event('n1', 'started', 1000)] })).toEqual(['unserved']);
});

test('most calls must be fast, except those that overlap a stall', () => {
  const events = times.map((at) => note('n1', 'stalled', { ms: 35 }, at));
  expect(check({ operations: slow(() => true) })).toEqual(['slow-service']);
  expect(check({ operations: slow((at) => at % 100 === 0) })).toEqual([]);
  expect(check({ operations: slow(() => true), events })).toEqual([]);
  const brief = times.map((at) => note('n1', 'stalled', { ms: 2 }, at));
  expect(check({ operations: slow(() => true), events: brief })).toEqual(['slow-service']);
});

test('the check is skipped in containers, and without enough fault-free time', () => {
  const operations = refused(() => true);
  const history = historyOf({ operations });
  expect(names(served().check({ ...history, header: { ...history.header, world: 'docker' } }))).toEqual([]);
  expect(served().check(historyOf({ operations: operations.slice(0, 8) })).abstained).toBe(true);
});

test('a queue may be long briefly, but not for a second', () => {
  const longUntil = (end: number) => {
    const observations = times.map((at) => follows('n1', at, { waiting: at < end ? 11 : 10 }));
    return names(backlog({ waiting: 10 }).check(historyOf({ observations, endedAt: 5000 })));
  };
  expect(longUntil(1800)).toEqual([]);
  expect(longUntil(2000)).toEqual(['piles-up']);
});

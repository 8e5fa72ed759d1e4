import { expect, test } from 'vitest';
import { backlog } from '../availability/backlog.ts';
import { type ServedOptions, served } from '../availability/served.ts';
import { event, fail, fault, follows, historyOf, names, note, ok } from './history.fixture.ts';

const times = Array.from({ length: 60 }, (_, index) => 1000 + 50 * index);
const refused = (isRefused: (at: number) => boolean) =>
  times.map((at) => (isRefused(at) ? fail('write', 1, at, at + 5) : ok('write', 1, null, at, at + 5)));
const slow = (isSlow: (at: number) => boolean) =>
  times.map((at) => ok('write', 1, null, at, at + (isSlow(at) ? 40 : 5)));
const judge = (parts: Parameters<typeof historyOf>[0], options: ServedOptions = {}) =>
  names(served({ medianMs: 20, ...options }).check(historyOf({ endedAt: 5000, ...parts })));

test('a few refusals that go on are convicted, and many that pass are not', () => {
  expect(judge({ operations: refused((at) => at % 200 === 0) })).toEqual(['unserved']);
  expect(judge({ operations: refused((at) => at < 1800) })).toEqual([]);
});

test('a fault excuses them, unless the target has to hide it', () => {
  const parts = { operations: refused((at) => at < 3000), faults: [fault('kill', ['n2'], 1000, 2000)] };
  expect(judge(parts)).toEqual([]);
  expect(judge(parts, { despite: ['kill'] })).toEqual(['unserved']);
});

test('a node that has died excuses them until it has recovered', () => {
  const [operations, died] = [refused(() => true), event('n1', 'crashed', 900)];
  expect(judge({ operations, events: [died] })).toEqual([]);
  expect(judge({ operations, events: [died, event('n1', 'started', 1000)] })).toEqual(['unserved']);
});

test('most calls have to be quick, but for those during which a node stood still', () => {
  const events = times.map((at) => note('n1', 'stalled', { ms: 35 }, at));
  expect(judge({ operations: slow(() => true) })).toEqual(['slow-service']);
  expect(judge({ operations: slow((at) => at % 100 === 0) })).toEqual([]);
  expect(judge({ operations: slow(() => true), events })).toEqual([]);
  const brief = times.map((at) => note('n1', 'stalled', { ms: 2 }, at));
  expect(judge({ operations: slow(() => true), events: brief })).toEqual(['slow-service']);
});

test('nothing is judged on containers, or without enough calm', () => {
  const operations = refused(() => true);
  const history = historyOf({ operations });
  expect(names(served().check({ ...history, header: { ...history.header, world: 'docker' } }))).toEqual([]);
  expect(served().check(historyOf({ operations: operations.slice(0, 8) })).summary).toContain('not judged');
});

test('a queue may be long for a moment, and not for a second', () => {
  const longUntil = (end: number) => {
    const observations = times.map((at) => follows('n1', at, { waiting: at < end ? 11 : 10 }));
    return names(backlog({ waiting: 10 }).check(historyOf({ observations, endedAt: 5000 })));
  };
  expect(longUntil(1800)).toEqual([]);
  expect(longUntil(2000)).toEqual(['piles-up']);
});

/** Checkers for overload: goodput and amplification. */
import { expect, test } from 'vitest';
import { fail, fault, follows, historyOf, info, names, note, ok } from '../lib/history.fixture.ts';
import { amplification } from '../traffic/amplification.ts';
import { goodput } from './goodput.ts';

/** Calls every 10 ms; those from `failsFrom` to `failsTo` fail. */
const load = (endMs: number, failsFrom: number, failsTo: number) =>
  Array.from({ length: endMs / 10 }, (_, at) => {
    const from = at * 10;
    return from >= failsFrom && from < failsTo
      ? fail('call', null, from, from + 5)
      : ok('call', null, null, from, from + 5);
  });
const overload = fault('overload', ['n1'], 1000, 2000);

test('a system that recovers after a fault passes, whatever happened during it', () => {
  const history = historyOf({ operations: load(10_000, 1000, 4000), faults: [overload] });
  expect(goodput({ afterMs: 3000 }).check(history).valid).toBe('valid');
});

test('an overload that outlives its trigger fails, despite a single success', () => {
  const operations = [...load(10_000, 1000, 9000), ok('call', null, null, 5001, 5002)];
  const verdict = goodput({ afterMs: 3000 }).check(historyOf({ operations, faults: [overload] }));
  expect(names(verdict)).toEqual(['metastable-failure']);
});

test('late responses do not count as goodput', () => {
  const operations = load(10_000, 0, 0).map((call) => ({ ...call, returnedAt: call.calledAt + 800e6 }));
  const history = historyOf({ operations, faults: [overload] });
  expect(goodput({ afterMs: 3000 }).check(history).valid).toBe('valid');
  expect(goodput({ afterMs: 3000, withinMs: 500 }).check(history).valid).toBe('invalid');
});

test('calls during the next fault are ignored', () => {
  const next = fault('kill', ['n1'], 4000, 9900);
  const history = historyOf({ operations: load(10_000, 4000, 9900), faults: [overload, next] });
  expect(goodput({ afterMs: 1000 }).check(history).valid).toBe('valid');
});

const counted = (attempts: readonly number[]) =>
  historyOf({
    observations: attempts.map((sum, second) => follows('c1', second * 1000, { calls: second * 100, attempts: sum })),
  });
const retries = amplification({ calls: 'calls', attempts: 'attempts', atMost: 2 });

test('a retry storm is reported at its peak, and a few retries pass', () => {
  expect(retries.check(counted([0, 110, 220, 330])).valid).toBe('valid');
  const storm = retries.check(counted([0, 110, 610, 720]));
  expect(names(storm)).toEqual(['retry-storm']);
  expect(storm.summary).toContain('5.0 attempts');
});

test('retries that a budget had saved up do not count', () => {
  const sparing = amplification({ calls: 'calls', attempts: 'attempts', atMost: 2, saved: 20 });
  expect([220, 221].map((attempts) => sparing.check(counted([0, attempts])).valid)).toEqual(['valid', 'invalid']);
});

test('a counter reset by a restart is not amplification', () => {
  const history = historyOf({
    observations: [
      follows('c1', 1000, { calls: 1000, attempts: 1100 }),
      follows('c1', 2000, { calls: 50, attempts: 55 }),
    ],
  });
  expect(retries.check(history).valid).toBe('valid');
});

test('amplification is inconclusive without calls', () => {
  expect(retries.check(historyOf({})).valid).toBe('unknown');
});

test('calls in flight when the next fault begins are ignored', () => {
  const next = fault('kill', ['n1'], 3500, 9900);
  const operations = [
    ...load(3400, 0, 0),
    ...Array.from({ length: 40 }, (_, n) => info('call', null, 3400 + n, 4400 + n)),
  ];
  expect(goodput({ afterMs: 1000 }).check(historyOf({ operations, faults: [overload, next] })).valid).toBe('valid');
});

test('retries after a drop in load are not a storm', () => {
  const samples = [
    { calls: 0, attempts: 0 },
    { calls: 200, attempts: 200 },
    { calls: 225, attempts: 425 },
  ];
  const history = historyOf({ observations: samples.map((metrics, second) => follows('c1', second * 1000, metrics)) });
  expect(retries.check(history).valid).toBe('valid');
});

test('calls queued behind one stall are not a lasting overload', () => {
  const parts = { operations: load(6000, 5000, 6000), faults: [overload] };
  const events = [note('n1', 'stalled', { ms: 140 }, 5000)];
  expect(goodput({ afterMs: 1000 }).check(historyOf(parts)).valid).toBe('invalid');
  expect(goodput({ afterMs: 1000 }).check(historyOf({ ...parts, events })).valid).toBe('valid');
});

/** Checkers for call protection: isolation, deadlines, rate limits and permits. */
import { expect, test } from 'vitest';
import { stallNote } from '../../harness/core/model/types.ts';
import { event, fail, fault, follows, historyOf, info, ok } from '../lib/history.fixture.ts';
import { admission } from './admission.ts';
import { isolation } from './bulkhead.ts';
import { deadline } from './deadline.ts';
import { permits } from './permits.ts';

const each = <T>(count: number, make: (index: number) => T): readonly T[] =>
  Array.from({ length: count }, (_, n) => make(n));

test.each([
  ['all succeed', 'valid', ok('call', { to: 'd2' }, null, 0, 5)],
  ['all time out', 'invalid', info('call', { to: 'd2' }, 0, 5)],
  ['all are slow', 'invalid', ok('call', { to: 'd2' }, null, 0, 300)],
  ['all go to d1', 'valid', info('call', { to: 'd1' }, 0, 5)],
])('isolation while d1 is degraded and the calls %s: %s', (_, expected, like) => {
  const length = (like.returnedAt ?? 0) - like.calledAt;
  const operations = each(60, (n) => {
    const calledAt = 1e9 + n * 2e7;
    return { ...like, calledAt, returnedAt: calledAt + length };
  });
  const degraded = fault('dependency', ['d1'], 900, 2300);
  const verdict = isolation({ withinMs: 100 }).check(historyOf({ operations, faults: [degraded] }));
  expect(verdict.valid).toBe(expected);
  // Another fault at the same time may be to blame.
  const partition = fault('partition', ['c1'], 950, 2300);
  const skipped = isolation({ withinMs: 100 }).check(historyOf({ operations, faults: [degraded, partition] }));
  expect(skipped).toMatchObject({ valid: 'valid', abstained: true });
});

test('a deadline applies to all calls except those that overlap another fault', () => {
  const operations = [ok('call', null, null, 0, 90), info('call', null, 1000, 1600)];
  const check = (...faults: ReturnType<typeof fault>[]) =>
    deadline({ withinMs: 300, slackMs: 100 }).check(historyOf({ operations, faults }));
  expect(check()).toMatchObject({ valid: 'invalid', anomalies: [{ name: 'late-answer', operations: [1] }] });
  expect(check(fault('dependency', ['d1'], 900, 2000)).valid).toBe('invalid');
  expect(check(fault('pause', ['c1'], 900, 2000)).valid).toBe('valid');
  expect(check(fault('pause', ['c1'], 0, 2000)).abstained).toBe(true);
});

test.each([
  ['the caller, for as long as the call was late', 'valid', 'n1', 1300, 200],
  ['the caller, for less than that', 'invalid', 'n1', 1300, 150],
  ['the caller, mostly before the call', 'invalid', 'n1', 850, 200],
  ['another node', 'invalid', 'n2', 1300, 200],
])('a late call during a stall of %s is %s', (_, expected, node, at, ms) => {
  const operations = [{ ...info('call', null, 1000, 1600), node: 'n1' }];
  const events = [{ ...event(node, 'note', at, stallNote), data: { ms } }];
  expect(deadline({ withinMs: 300, slackMs: 100 }).check(historyOf({ operations, events })).valid).toBe(expected);
});

test('a deadline does not apply before all nodes have started', () => {
  const operations = [info('call', null, 0, 600), ok('call', null, null, 700, 710)];
  const events = [event('n1', 'started', 5)];
  const checker = deadline({ withinMs: 300, slackMs: 100 });
  expect(checker.check(historyOf({ operations, events, header: { nodes: ['n1'] } })).valid).toBe('valid');
  expect(checker.check(historyOf({ operations, header: { nodes: ['n1'] } })).valid).toBe('invalid');
});

test('a call that is made before all nodes have started may delay others for as long as a fault may', () => {
  const early = info('call', null, 0, 300);
  const check = (...operations: (typeof early)[]) =>
    deadline({ withinMs: 300, slackMs: 100 }).check(
      historyOf({
        operations: [...operations, ok('call', null, null, 2000, 2010)],
        events: [event('n1', 'started', 5)],
        header: { nodes: ['n1'] },
      }),
    ).valid;
  expect(check(early, ok('call', null, null, 110, 580))).toBe('valid');
  expect(check(early, ok('call', null, null, 510, 980))).toBe('invalid');
  expect(check(ok('call', null, null, 110, 580))).toBe('invalid');
});

const limit = admission({ rate: 10, burst: 10 });
const granted = (at: number) => ok('request', null, null, at, at + 2, { key: 'u1' });
const refused = (at: number) => fail('request', null, at, at + 2, { key: 'u1' }, 'limited');

test.each([
  ['ten at once and one refused', 'valid', [...each(10, (n) => granted(n)), refused(12)]],
  ['thirteen at once', 'invalid', [...each(13, (n) => granted(n)), refused(14)]],
  ['thirty in two seconds', 'valid', [...each(30, (n) => granted(n * 70)), refused(2100)]],
  ['forty in two seconds', 'invalid', [...each(40, (n) => granted(n * 50)), refused(2100)]],
  ['one refused after three', 'invalid', [...each(3, (n) => granted(n * 100)), refused(400)]],
  ['no rejections', 'unknown', each(3, (n) => granted(n * 100))],
] as const)('admission at ten per second: %s is %s', (_, expected, operations) => {
  expect(limit.check(historyOf({ operations })).valid).toBe(expected);
});

test('a rejection is tolerated after a partition, but not after a clock fault', () => {
  const operations = [...each(3, (n) => granted(n * 100)), refused(400)];
  const faults = [fault('partition', ['l1'], 100, 300)];
  expect(limit.check(historyOf({ operations, faults })).valid).toBe('valid');
  expect(limit.check(historyOf({ operations, faults: [fault('clock', ['l1'], 100, 300)] })).valid).toBe('invalid');
});

test.each([
  ['as many as calls', { inUse: 3, open: 3 }, 'valid', 'valid'],
  ['more than calls', { inUse: 4, open: 3 }, 'invalid', 'invalid'],
  ['fewer than calls', { inUse: 2, open: 3 }, 'valid', 'invalid'],
  ['not reported', { open: 3 }, 'unknown', 'unknown'],
])('permits in use, %s', (_, state, expected, ofEachCall) => {
  const history = historyOf({ observations: [{ ...follows('n1', 10), state }] });
  expect(permits().check(history).valid).toBe(expected);
  expect(permits({ eachCall: true }).check(history).valid).toBe(ofEachCall);
});

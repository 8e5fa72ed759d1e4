/** What guards of calls promise: isolation, deadlines, admission by a limit. */
import { expect, test } from 'vitest';
import { event, fail, fault, follows, historyOf, info, ok } from '../lib/history.fixture.ts';
import { admission } from './admission.ts';
import { isolation } from './bulkhead.ts';
import { deadline } from './deadline.ts';
import { permits } from './permits.ts';

const each = <T>(count: number, make: (place: number) => T): readonly T[] =>
  Array.from({ length: count }, (_, n) => make(n));

test.each([
  ['all are answered', 'valid', ok('call', { to: 'd2' }, null, 0, 5)],
  ['all time out', 'invalid', info('call', { to: 'd2' }, 0, 5)],
  ['all come late', 'invalid', ok('call', { to: 'd2' }, null, 0, 300)],
  ['all are for the ill one', 'valid', info('call', { to: 'd1' }, 0, 5)],
])('isolation while d1 is ill, and of the other calls %s: %s', (_, expected, like) => {
  const length = (like.returnedAt ?? 0) - like.calledAt;
  const operations = each(60, (n) => {
    const calledAt = 1e9 + n * 2e7;
    return { ...like, calledAt, returnedAt: calledAt + length };
  });
  const ill = fault('dependency', ['d1'], 900, 2300);
  const verdict = isolation({ withinMs: 100 }).check(historyOf({ operations, faults: [ill] }));
  expect(verdict.valid).toBe(expected);
  // Another fault at the same time may be to blame.
  const partition = fault('partition', ['c1'], 950, 2300);
  const excused = isolation({ withinMs: 100 }).check(historyOf({ operations, faults: [ill, partition] }));
  expect(excused).toMatchObject({ valid: 'valid', summary: expect.stringContaining('not judged') });
});

test('a deadline binds all calls but those that met another fault', () => {
  const operations = [ok('call', null, null, 0, 90), info('call', null, 1000, 1600)];
  const judge = (...faults: ReturnType<typeof fault>[]) =>
    deadline({ withinMs: 300, slackMs: 100 }).check(historyOf({ operations, faults }));
  expect(judge()).toMatchObject({ valid: 'invalid', anomalies: [{ name: 'late-answer', operations: [1] }] });
  expect(judge(fault('dependency', ['d1'], 900, 2000)).valid).toBe('invalid');
  expect(judge(fault('pause', ['c1'], 900, 2000)).valid).toBe('valid');
  expect(judge(fault('pause', ['c1'], 0, 2000)).summary).toContain('not judged');
});

test('a deadline binds no call that came before all nodes were up', () => {
  const operations = [info('call', null, 0, 600), ok('call', null, null, 700, 710)];
  const events = [event('n1', 'started', 5)];
  const judge = deadline({ withinMs: 300, slackMs: 100 });
  expect(judge.check(historyOf({ operations, events, header: { nodes: ['n1'] } })).valid).toBe('valid');
  expect(judge.check(historyOf({ operations, header: { nodes: ['n1'] } })).valid).toBe('invalid');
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
  ['nobody refused', 'unknown', each(3, (n) => granted(n * 100))],
] as const)('admission, ten a second: %s is %s', (_, expected, operations) => {
  expect(limit.check(historyOf({ operations })).valid).toBe(expected);
});

test('who has no tokens because a partition kept them is not refused falsely', () => {
  const operations = [...each(3, (n) => granted(n * 100)), refused(400)];
  const faults = [fault('partition', ['l1'], 100, 300)];
  expect(limit.check(historyOf({ operations, faults })).valid).toBe('valid');
  expect(limit.check(historyOf({ operations, faults: [fault('clock', ['l1'], 100, 300)] })).valid).toBe('invalid');
});

test.each([
  ['as many as calls', { inUse: 3, open: 3 }, 'valid', 'valid'],
  ['more than calls', { inUse: 4, open: 3 }, 'invalid', 'invalid'],
  ['fewer than calls', { inUse: 2, open: 3 }, 'valid', 'invalid'],
  ['nobody knows how many', { open: 3 }, 'unknown', 'unknown'],
])('permits in use, %s', (_, state, expected, ofEachCall) => {
  const history = historyOf({ observations: [{ ...follows('n1', 10), state }] });
  expect(permits().check(history).valid).toBe(expected);
  expect(permits({ eachCall: true }).check(history).valid).toBe(ofEachCall);
});

import { expect, test } from 'vitest';
import { stallNote } from '../../harness/core/model/types.ts';
import { event, fault, historyOf, ok } from '../lib/history.fixture.ts';
import { keepsTimeout } from './keeps-timeout.ts';

const operations = [ok('call', null, null, 0, 500, { node: 'c1' }), ok('call', null, null, 1000, 1600, { node: 'c1' })];
const header = { world: 'sim', variant: { timeoutMs: 300 } } as const;
const check = (change: Parameters<typeof historyOf>[0] = {}) =>
  keepsTimeout('timeoutMs').check(historyOf({ operations, header, ...change }));

test('a call that outlasts the timeout and the slack is late, even while another node is down', () => {
  const late = { valid: 'invalid', anomalies: [{ name: 'late-answer', operations: [1] }] };
  expect(check()).toMatchObject(late);
  expect(check({ faults: [fault('kill', ['d1'], 900, 2000)] })).toMatchObject(late);
});

test.each([
  ['the called node is paused', { faults: [fault('pause', ['c1'], 1100, 1500)] }],
  ['the node stalls', { events: [{ ...event('c1', 'note', 1200, stallNote), data: { ms: 140 } }] }],
  ['an operator may have changed the timeout', { faults: [fault('operator', ['c2'], 700, 710)] }],
  ['the timeout is longer', { header: { ...header, variant: { timeoutMs: 400 } } }],
])('the call is not late if %s', (_, change) => {
  expect(check(change)).toMatchObject({ valid: 'valid', anomalies: [] });
});

test('it is skipped in real time, and without the setting', () => {
  expect(check({ header: { ...header, world: 'docker' } }).abstained).toBe(true);
  expect(check({ header: { ...header, variant: {} } }).abstained).toBe(true);
});

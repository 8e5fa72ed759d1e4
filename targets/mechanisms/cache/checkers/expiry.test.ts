import { expect, test } from 'vitest';
import { event, fault, historyOf, ok } from '../../../../checkers/lib/history.fixture.ts';
import { expiry } from './expiry.ts';

const load = (key: string, at: number) => ({ ...event('s1', 'note', at, 'load'), data: { key } });

/** With the default settings, a value may be served for 2.3 s. */
test.each([
  ['a fresh value', [load('k1', 1000)], [], 'valid'],
  ['an old value', [load('k1', 100)], [], 'invalid'],
  ['an old value, although another key was loaded', [load('k1', 100), load('k2', 2000)], [], 'invalid'],
  ['an old value under a clock fault', [load('k1', 100)], [fault('clock', ['k1'], 200, 4000)], 'invalid'],
  ['an old value whose fill may have been late', [load('k1', 100)], [fault('pause', ['f1'], 110, 2000)], 'valid'],
])('%s', (_, events, faults, expected) => {
  const operations = [ok('read', null, 1, 3000, 3001, { key: 'k1' })];
  expect(expiry().check(historyOf({ operations, events, faults, header: { world: 'sim' } })).valid).toBe(expected);
});

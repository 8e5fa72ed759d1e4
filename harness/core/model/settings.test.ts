import { expect, expectTypeOf, test } from 'vitest';
import { readSettings, type SettingsOf } from './settings.ts';

const reference = { leaseMs: 100, fenced: true, mode: 'sync' } as const;
const choices = { mode: ['sync', 'semi-sync', 'async'] } as const;

test('a variant only overrides known settings with values of the right type', () => {
  const settings = readSettings(reference, { leaseMs: 5, fenced: 'no', mode: 'semi-sync', colour: 'red' }, choices);
  expect(settings).toEqual({ leaseMs: 5, fenced: true, mode: 'semi-sync' });
  expectTypeOf(settings.mode).toEqualTypeOf<'sync' | 'semi-sync' | 'async'>();
  expectTypeOf<SettingsOf<{ readonly leaseMs: 100 }>['leaseMs']>().toEqualTypeOf<number>();
});

test('rejects a string that is not one of the choices', () => {
  expect(() => readSettings(reference, { mode: 'fast' }, choices)).toThrow('The setting `mode` cannot be "fast".');
});

test('numbers and booleans need no choices', () => {
  expect(readSettings({ leaseMs: 100 }, { leaseMs: 7 })).toEqual({ leaseMs: 7 });
});

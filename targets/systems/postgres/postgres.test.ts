import { expect, test } from 'vitest';
import { system } from './cluster.ts';
import { isRefusal } from './connection.ts';
import { postgres } from './patterns.ts';

const optionsOf = (variant: Readonly<Record<string, string | boolean>>): string =>
  system.container('n2', ['n1', 'n2', 'n3'], { ...postgres.reference, ...variant }).command?.join(' ') ?? '';

test('an ERROR is a definite failure, but a lost connection is not', () => {
  const error = (severity: string): Error => Object.assign(new Error('details'), { severity });
  expect(isRefusal(error('ERROR'))).toBe(true);
  expect(isRefusal(error('FATAL'))).toBe(false);
  expect(isRefusal(new Error('Connection terminated unexpectedly'))).toBe(false);
});

test('configures the synchronous standbys from the variant', () => {
  expect(optionsOf({ standbys: 'quorum' })).toContain('synchronous_standby_names=ANY 1 (n1, n3)');
  expect(optionsOf({ standbys: 'first' })).toContain('synchronous_standby_names=FIRST 1 (n1, n3)');
  expect(optionsOf({ standbys: 'asynchronous' })).toContain('synchronous_standby_names= ');
});

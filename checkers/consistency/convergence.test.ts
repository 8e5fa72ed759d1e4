import { describe, expect, test } from 'vitest';
import { answered } from '../availability/answered.ts';
import { type Draft, fail, historyOf, info, names, ok } from '../lib/history.fixture.ts';
import { convergence } from './convergence.ts';
import { counterSums } from './counter-sums.ts';
import { echoes } from './echoes.ts';
import { uniqueIds } from './unique-ids.ts';

const header = { nodes: ['n1', 'n2'] };
const last = (output: number | readonly number[], node: string): Draft =>
  ok('read', null, output, 100, 110, { node, phase: 'final' });

describe('convergence', () => {
  const check = (...operations: readonly Draft[]) => convergence().check(historyOf({ operations, header }));
  const add = (value: number): Draft => ok('broadcast', value, null, 0, 10);

  test('passes if the final reads have every acknowledged value, whatever earlier reads lacked', () => {
    expect(check(add(1), ok('read', null, [], 20, 30), last([1], 'n1'), last([1], 'n2')).valid).toBe('valid');
  });

  test('uses only the last read of each node', () => {
    expect(check(add(1), last([], 'n1'), last([1], 'n1'), last([1], 'n2')).valid).toBe('valid');
  });

  test('distinguishes a value missing on one node from one missing on all', () => {
    expect(names(check(add(1), last([1], 'n1'), last([], 'n2')))).toEqual(['not-converged']);
    expect(names(check(add(1), last([], 'n1'), last([], 'n2')))).toEqual(['lost-write']);
  });

  test('a value with an unknown outcome may be on any node', () => {
    const unsure = info('broadcast', 2, 0, 10);
    expect(check(add(1), unsure, last([1, 2], 'n1'), last([1], 'n2')).valid).toBe('valid');
  });

  test('detects values that were never added, failed, or appear twice', () => {
    expect(names(check(add(1), last([1, 7], 'n1'), last([1], 'n2')))).toEqual(['phantom-read']);
    const refused = fail('broadcast', 7, 0, 10);
    expect(names(check(add(1), refused, last([1, 7], 'n1'), last([1], 'n2')))).toEqual(['phantom-read']);
    expect(names(check(add(1), last([1, 1], 'n1'), last([1], 'n2')))).toEqual(['duplicated-write']);
  });

  test('is unknown if a node has no final read', () => {
    expect(check(add(1), last([1], 'n1')).valid).toBe('unknown');
  });
});

describe('counter-sums', () => {
  const check = (...operations: readonly Draft[]) => counterSums().check(historyOf({ operations, header }));
  const add = (amount: number, at = 0): Draft => ok('add', amount, null, at, at + 10);

  test('accepts the acknowledged sum plus any subset of the indefinite adds', () => {
    const asked = [add(3), add(-1), info('add', 5, 0, 10), fail('add', 100, 0, 10)];
    for (const sum of [2, 7]) expect(check(...asked, last(sum, 'n1'), last(sum, 'n2')).valid).toBe('valid');
  });

  test('a sum between the bounds can still be wrong', () => {
    const asked = [add(3), info('add', 5, 0, 10)];
    expect(names(check(...asked, last(6, 'n1'), last(8, 'n2')))).toEqual(['wrong-sum']);
  });

  test('a read in the main phase must lie within the bounds of the adds so far', () => {
    const late = add(4, 50);
    expect(names(check(add(3), ok('read', null, 7, 20, 30), late, last(7, 'n1'), last(7, 'n2')))).toEqual([
      'impossible-sum',
    ]);
    expect(check(add(3), ok('read', null, 0, 20, 30), late, last(7, 'n1'), last(7, 'n2')).valid).toBe('valid');
  });
});

describe('echoes, unique-ids and ok-share', () => {
  test('an echo must repeat its request', () => {
    const check = (...operations: readonly Draft[]) => echoes().check(historyOf({ operations }));
    expect(check(ok('echo', 'a', 'a', 0, 1)).valid).toBe('valid');
    expect(names(check(ok('echo', 'a', 'b', 0, 1)))).toEqual(['wrong-echo']);
    expect(check(info('echo', 'a', 0, 1)).valid).toBe('unknown');
  });

  test('an ID of any type must be generated only once', () => {
    const check = (...ids: readonly (number | string)[]) =>
      uniqueIds().check(historyOf({ operations: ids.map((id, at) => ok('generate', null, id, at, at + 1)) }));
    expect(check(1, '1', 2).valid).toBe('valid');
    expect(names(check(1, 2, 1))).toEqual(['duplicate-id']);
    expect(check().valid).toBe('unknown');
  });

  test('an action that never succeeded makes the verdict unknown, with the reason', () => {
    const check = (...operations: readonly Draft[]) => answered().check(historyOf({ operations }));
    expect(check(ok('read', null, 1, 0, 1)).valid).toBe('valid');
    const verdict = check(ok('read', null, 1, 0, 1), fail('write', 2, 0, 1, {}, 'not-supported'));
    expect([verdict.valid, verdict.summary]).toEqual(['unknown', expect.stringContaining('not-supported')]);
  });

  test('an optional action may be unsupported, even if the target is sometimes down', () => {
    const check = (...errors: readonly string[]) => {
      const refused = errors.map((error) => fail('cas', [1, 2], 0, 1, {}, error));
      return answered({ spare: ['cas'] }).check(historyOf({ operations: [ok('read', null, 1, 0, 1), ...refused] }))
        .valid;
    };
    expect([check('n1 is down', 'not-supported: no cas'), check('n1 is down')]).toEqual(['valid', 'unknown']);
  });
});

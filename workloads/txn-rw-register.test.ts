import { describe, expect, test } from 'vitest';
import { historyOf, ok } from '../checkers/lib/history.fixture.ts';
import type { Invocation, Json } from '../harness/core/model/types.ts';
import { drive, planOf } from './lib/drive.fixture.ts';
import { txnRwRegister } from './txn-rw-register.ts';

type Step = readonly ['w' | 'r', string, Json];
const stepsOf = ({ input }: Invocation): readonly Step[] => input as unknown as readonly Step[];

describe('txn-rw-register', () => {
  const driven = drive(txnRwRegister.generator(planOf({ maxLength: 3, keys: 2 })), { count: 600 });
  const steps = driven.flatMap(({ invocation }) => stepsOf(invocation));

  test('writes each value once to its key, and reads', () => {
    const writes = steps.filter(([verb]) => verb === 'w').map(([, key, value]) => `${key} ${value}`);
    expect(new Set(writes).size).toBe(writes.length);
    expect(new Set(steps.map(([verb]) => verb))).toEqual(new Set(['r', 'w']));
    expect(Math.max(...driven.map(({ invocation }) => stepsOf(invocation).length))).toBe(3);
  });

  /** Two transactions that each saw the other's write of x and y, and so neither came first. */
  const entangled = [
    [
      ['w', 'x', 1],
      ['r', 'y', 1],
    ],
    [
      ['w', 'y', 1],
      ['r', 'x', 1],
    ],
  ] as const;
  /** It read what another had overwritten within its transaction. */
  const halfway = [
    [
      ['w', 'x', 1],
      ['w', 'x', 2],
    ],
    [['r', 'x', 1]],
  ] as const;
  /** Each wrote after the other: x says one order, y the other. */
  const interwoven = [
    [
      ['w', 'x', 1],
      ['r', 'y', 1],
      ['w', 'y', 2],
    ],
    [
      ['r', 'x', 1],
      ['w', 'x', 2],
      ['w', 'y', 1],
    ],
  ] as const;
  const stale = [[['w', 'x', 1]], [['r', 'x', null]]] as const;

  test.each([
    ['read-uncommitted', entangled, 'valid'],
    ['read-committed', entangled, 'invalid'],
    ['read-uncommitted', halfway, 'valid'],
    ['read-committed', halfway, 'invalid'],
    ['read-uncommitted', interwoven, 'invalid'],
    ['read-committed', stale, 'valid'],
    ['serializable', stale, 'valid'],
    ['strict-serializable', stale, 'invalid'],
  ] as const)('%s of %j is %s', (consistency, transactions, expected) => {
    const concurrent = transactions !== stale;
    const operations = transactions.map((output, index) => {
      const called = concurrent ? index : 10 * index;
      return ok('txn', output as Json, output as Json, called, called + 5, { process: index });
    });
    const [checker] = txnRwRegister.checkers({ consistency });
    expect(checker?.check(historyOf({ operations })).valid).toBe(expected);
  });

  test('of several levels each is judged', () => {
    expect(txnRwRegister.checkers({ consistency: 'read-committed,serializable' })).toHaveLength(2);
  });
});

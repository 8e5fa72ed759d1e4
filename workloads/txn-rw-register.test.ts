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

  /** Circular information flow (G1c): each transaction read the other's write. */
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
  /** Intermediate read (G1b): it read a value that the writing transaction later overwrote. */
  const halfway = [
    [
      ['w', 'x', 1],
      ['w', 'x', 2],
    ],
    [['r', 'x', 1]],
  ] as const;
  /** Dirty write (G0): x and y order the two transactions differently. */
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

  test('each of several levels gets a checker', () => {
    expect(txnRwRegister.checkers({ consistency: 'read-committed,serializable' })).toHaveLength(2);
  });
});

import { expect, it } from 'vitest';
import type { Completion, Json, Operation } from '../model/types.ts';
import { rejectedCasCount } from './compare-and-set.ts';

const ok = (output: Json): Completion => ({ type: 'ok', output });
const refused: Completion = { type: 'fail', error: 'precondition' };

type Step = readonly [action: string, input: Json, completion: Completion, takes?: number];

/** Operations are called 10 ns apart, so they overlap only if one takes longer than that. */
const historyOf = (...operations: readonly Step[]): Operation[] =>
  operations.map(([action, input, completion, takes = 1], index) => {
    const calledAt = 10 * index;
    return {
      index,
      process: 0,
      node: 'n1',
      key: 'k0',
      action,
      input,
      completion,
      calledAt,
      returnedAt: calledAt + takes,
    };
  });

const rounds = (...round: readonly Step[]): Operation[] => historyOf(...Array.from({ length: 5 }, () => round).flat());

it('reports compare-and-sets that all fail although they expect the last value read or written', () => {
  expect(rejectedCasCount(rounds(['write', 1, ok(null)], ['cas', [1, 2], refused]))).toBe(5);
  expect(
    rejectedCasCount(rounds(['read', null, ok(null)], ['cas', [null, 2], refused], ['cas', [7, 2], refused])),
  ).toBe(10);
});

it('reports nothing if the rejections may be correct', () => {
  expect(rejectedCasCount(rounds(['write', 1, ok(null)], ['cas', [7, 2], refused]))).toBeUndefined();
  expect(
    rejectedCasCount(rounds(['write', 1, ok(null)], ['write', 2, ok(null), 15], ['cas', [1, 3], refused])),
  ).toBeUndefined();
  const unknown: Completion = { type: 'info', error: 'timeout' };
  expect(
    rejectedCasCount(rounds(['write', 9, unknown], ['read', null, ok(1)], ['cas', [1, 2], refused])),
  ).toBeUndefined();
});

it('reports nothing if one succeeded', () => {
  const all = rounds(['write', 1, ok(null)], ['cas', [1, 2], refused]);
  expect(rejectedCasCount([...all, ...historyOf(['cas', [1, 2], ok(null)])])).toBeUndefined();
});

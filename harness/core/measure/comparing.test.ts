import { expect, it } from 'vitest';
import type { Completion, Json, Operation } from '../model/types.ts';
import { neverSwapped } from './comparing.ts';

const ok = (output: Json): Completion => ({ type: 'ok', output });
const refused: Completion = { type: 'fail', error: 'precondition' };

type Step = readonly [action: string, input: Json, completion: Completion, takes?: number];

/** One after the other, unless a step takes longer than 10. */
const historyOf = (...operations: readonly Step[]): Operation[] =>
  operations.map(([action, input, completion, takes = 1], index) => ({
    ...{ index, process: 0, node: 'n1', key: 'k0', action, input, completion },
    ...{ calledAt: 10 * index, returnedAt: 10 * index + takes },
  }));

const rounds = (...round: readonly Step[]): Operation[] => historyOf(...Array.from({ length: 5 }, () => round).flat());

it('minds compare-and-sets that are all refused, though they expect what a read or a write has told', () => {
  expect(neverSwapped(rounds(['write', 1, ok(null)], ['cas', [1, 2], refused]))).toBe(5);
  expect(neverSwapped(rounds(['read', null, ok(null)], ['cas', [null, 2], refused], ['cas', [7, 2], refused]))).toBe(
    10,
  );
});

it('minds none where they may have been right to refuse', () => {
  expect(neverSwapped(rounds(['write', 1, ok(null)], ['cas', [7, 2], refused]))).toBeUndefined();
  expect(
    neverSwapped(rounds(['write', 1, ok(null)], ['write', 2, ok(null), 15], ['cas', [1, 3], refused])),
  ).toBeUndefined();
  const unknown: Completion = { type: 'info', error: 'timeout' };
  expect(neverSwapped(rounds(['write', 9, unknown], ['read', null, ok(1)], ['cas', [1, 2], refused]))).toBeUndefined();
});

it('minds none where one has succeeded', () => {
  const all = rounds(['write', 1, ok(null)], ['cas', [1, 2], refused]);
  expect(neverSwapped([...all, ...historyOf(['cas', [1, 2], ok(null)])])).toBeUndefined();
});

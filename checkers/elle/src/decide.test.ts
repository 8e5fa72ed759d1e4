// Compares the search with each level's definition by brute force. The test also fails if over 1% of the verdicts are
// unknown.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decideRegister } from './decide.ts';
import { randomBelow } from './testing/database.ts';
import { allows } from './testing/definitions.ts';
import { registers, sequentially } from './testing/notation.ts';
import type { Key, RegisterOp, Transaction } from './types.ts';

const numRuns = Number(process.env.PORCUPINE_RUNS ?? 100);

/**
 * Overlapping transactions that usually read a recent write, and sometimes an arbitrary one. There are no aborted,
 * intermediate or internally inconsistent reads, which the search ignores.
 */
function drawHistory(seed: number, limit: number): Transaction<RegisterOp>[] {
  const below = randomBelow(seed);
  const size = 2 + below(limit - 1);
  const [keys, processes, operations, randomReadOdds] = [1 + below(4), 1 + below(6), 1 + below(4), 1 + below(24)];
  const free = Array.from({ length: processes }, () => 0);
  const writtenValues = new Map<Key, number[]>();
  const drafts = Array.from({ length: size }, (_, t): Transaction<RegisterOp> => {
    const process = below(processes);
    const call = Math.max(4 * t, free[process]!);
    free[process] = call + 1 + below(16);
    const ops: RegisterOp[] = [];
    for (let i = 0; i <= below(operations); i++) {
      const key = below(keys);
      if (ops.some(([, other]) => other === key)) continue;
      if (below(2) === 0) ops.push(['r', key, null]);
      if (below(2) === 0 || ops.length === 0) ops.push(['w', key, 10 * t + i + 1]);
    }
    for (const [f, key, value] of ops)
      if (f === 'w') writtenValues.set(key, [...(writtenValues.get(key) ?? []), value as number]);
    const type = below(12) === 0 ? 'info' : 'ok';
    return { process, type, ops, call, return: type === 'ok' ? free[process]! - 1 : undefined };
  });
  return drafts.map((transaction, t) => {
    const own = new Set(transaction.ops.flatMap(([f, , value]) => (f === 'w' ? [value] : [])));
    const ops = transaction.ops.map((op): RegisterOp => {
      if (op[0] === 'w') return op;
      const others = (writtenValues.get(op[1]) ?? []).filter((value) => !own.has(value));
      const before = others.filter((value) => value < 10 * t);
      const seen = below(randomReadOdds) === 0 ? others[below(others.length + 1)] : before.at(-1 - below(2));
      return ['r', op[1], seen ?? null];
    });
    return { ...transaction, ops };
  });
}

describe('the search agrees with the definition', () => {
  test.each([
    ['strict-serializable', 18],
    ['strong-session-serializable', 18],
    ['serializable', 18],
    ['strong-snapshot-isolation', 8],
    ['strong-session-snapshot-isolation', 8],
    ['snapshot-isolation', 8],
    ['prefix', 7],
    ['repeatable-read', 6],
    ['update-serializable', 6],
    ['parallel-snapshot-isolation', 6],
    ['consistent-view', 6],
    ['monotonic-view', 6],
    ['cursor-stability', 6],
    ['read-committed', 6],
  ])(
    '%s, with up to %d transactions',
    async (level, limit) => {
      const seen = { valid: 0, invalid: 0, unknown: 0 };
      await fc.assert(
        fc.property(fc.integer(), (seed) => {
          const history = drawHistory(seed, limit);
          const { verdict } = decideRegister(history, level);
          seen[verdict]++;
          if (verdict !== 'unknown') expect(verdict).toBe(allows(level, history) ? 'valid' : 'invalid');
        }),
        { numRuns, ...(process.env.PORCUPINE_RUNS ? {} : { seed: 1 }) },
      );
      if (process.env.PORCUPINE_RUNS) console.log(level, JSON.stringify(seen));
      expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(numRuns / 200);
      expect(seen.unknown).toBeLessThan(numRuns / 100);
    },
    60_000 + 100 * numRuns,
  );
});

describe('the evidence', () => {
  test('for a valid history is the commit order', () => {
    expect(decideRegister(sequentially(registers('wx1', 'rx1 wx2', 'rx2')), 'strict-serializable')).toEqual({
      verdict: 'valid',
      order: [0, 1, 2],
    });
  });

  test('for an invalid history is a cycle with a reason for each step', () => {
    const skew = decideRegister(registers('wx1 wy1', 'rx1 wy2', 'ry1 wx2', 'wz1', 'wz2', 'wz3'), 'serializable');
    expect(skew).toMatchObject({ verdict: 'invalid', anomaly: { type: 'PL-3-cycle-exists' } });
    if (skew.verdict !== 'invalid') return;
    expect([...skew.anomaly.transactions].sort()).toEqual([1, 2]);
    expect(skew.anomaly.message).toContain('T1 read "x" = 1, which T2 overwrote with 2');
    expect(skew.anomaly.message).toContain('T2 read "y" = 1, which T1 overwrote with 2');
  });

  test('is found among many unrelated transactions', () => {
    const others = Array.from({ length: 300 }, (_, i) => `wz${i}`);
    expect(decideRegister(registers('wx1 wy1', 'rx1 wy2', 'ry1 wx2', ...others), 'serializable').verdict).toBe(
      'invalid',
    );
    expect(decideRegister(registers('wx1 wy1', 'rx1 wy2', 'ry2 wx2', ...others), 'serializable').verdict).toBe('valid');
  });

  test('is absent if the verdict is unknown', () => {
    const history = registers('wx1 wy1', 'rx1 wy2', 'ry1', 'wx2');
    expect(decideRegister(history, 'serializable', { work: 1 })).toMatchObject({ verdict: 'unknown' });
    expect(decideRegister(registers('wx1', 'wx1'), 'serializable')).toMatchObject({ verdict: 'unknown' });
    expect(decideRegister(history, 'monotonic-snapshot-read')).toMatchObject({ verdict: 'unknown' });
  });
});

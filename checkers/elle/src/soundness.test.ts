// Compares the checker with brute force on histories of a database without isolation. It must be sound: every level
// that it rules out is violated. For lists it must also be complete, because a list read reveals its whole past. For
// registers it may miss a violation.

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { sampled } from '../../../test/testing/sample.ts';
import { checkListAppend } from './list-append.ts';
import { checkRegister, type RegisterOptions } from './register.ts';
import { admits, type Level, levels } from './testing/brute-force.ts';
import { randomBelow, type Simulation, simulateLists, simulateRegisters } from './testing/database.ts';
import type { AppendOp, Result, Transaction } from './types.ts';

const numRuns = Number(process.env.PORCUPINE_RUNS ?? sampled(800)) / 4;

const simulation = (...isolations: Simulation['isolation'][]): fc.Arbitrary<Simulation> =>
  fc.record({
    seed: fc.integer(),
    transactions: fc.integer({ min: 1, max: 5 }),
    processes: fc.integer({ min: 1, max: 4 }),
    keys: fc.integer({ min: 1, max: 3 }),
    operations: fc.integer({ min: 1, max: 4 }),
    isolation: fc.constantFrom(...isolations),
    fail: fc.constantFrom(0, 20),
    info: fc.constantFrom(0, 20),
  });

const ruledOut = ({ not, alsoNot }: Result): Level[] => levels.filter((level) => [...not, ...alsoNot].includes(level));

/** The same with coarse clocks, so that returns and calls often coincide. */
const coarse = <Op>(history: readonly Transaction<Op>[], grain: number): Transaction<Op>[] =>
  history.map((t) => ({
    ...t,
    call: Math.floor(t.call / grain),
    return: t.return === undefined ? undefined : Math.floor(t.return / grain),
  }));

describe('lists', () => {
  test('a level is ruled out exactly if no order satisfies it', async () => {
    await fc.assert(
      fc.property(simulation('chaos', 'snapshot', 'read-committed'), fc.constantFrom(1, 2), (options, grain) => {
        const history = coarse(simulateLists(options), grain);
        const result = checkListAppend(history);
        if (result.verdict === 'unknown') return;
        const impossible = levels.filter((level) => !admits(level, history));
        const claimed = ruledOut(result);
        // Soundness.
        expect(impossible).toEqual(expect.arrayContaining(claimed));
        // Completeness: always for serializability, and for snapshot isolation if the reads order all writes.
        const decided = isTotal(history) ? levels : levels.filter((level) => level.endsWith('serializable'));
        expect(claimed).toEqual(expect.arrayContaining(impossible.filter((level) => decided.includes(level))));
      }),
      { numRuns },
    );
  });

  test('a corrupted read is ruled out exactly if no order explains it', async () => {
    await fc.assert(
      fc.property(simulation('serial'), fc.integer(), (options, seed) => {
        const history = damage(simulateLists(options), randomBelow(seed));
        const result = checkListAppend(history);
        if (result.verdict === 'unknown') return;
        expect(ruledOut(result).filter((level) => level.endsWith('serializable'))).toEqual(
          levels.filter((level) => level.endsWith('serializable') && !admits(level, history)),
        );
      }),
      { numRuns },
    );
  });
});

describe('registers', () => {
  const cases: [string, RegisterOptions, readonly Level[]][] = [
    ['without assumptions', {}, levels],
    ['if writes follow reads', { wfr: true }, levels],
    // Per-key guarantees are sound only for the models that imply them.
    ['if keys are sequential', { sequentialKeys: true }, ['strong-session-serializable', 'strict-serializable']],
    ['if keys are linearizable', { linearizableKeys: true }, ['strict-serializable']],
    ['with all of these', { wfr: true, sequentialKeys: true, linearizableKeys: true }, ['strict-serializable']],
  ];
  test.each(cases)('only violated levels are ruled out, %s', async (_, options, checkedLevels) => {
    await fc.assert(
      fc.property(
        simulation('chaos', 'snapshot', 'read-committed', 'serial'),
        fc.constantFrom(1, 2),
        (status, grain) => {
          const history = coarse(simulateRegisters(status), grain);
          const claimed = ruledOut(checkRegister(history, options)).filter((level) => checkedLevels.includes(level));
          expect(levels.filter((level) => !admits(level, history))).toEqual(expect.arrayContaining(claimed));
        },
      ),
      { numRuns: numRuns / 2 },
    );
  });
});

/** Whether every committed append appears in some read, so that each version order is total. */
function isTotal(history: readonly Transaction<AppendOp>[]): boolean {
  const read = new Set(
    history
      .filter(({ type }) => type === 'ok')
      .flatMap(({ ops }) => ops.flatMap((op) => (op[0] === 'r' ? (op[2] ?? []).map((v) => `${op[1]} ${v}`) : []))),
  );
  return history.every(({ type, ops }) => {
    const appends = ops.filter((op) => op[0] === 'append').map((op) => `${op[1]} ${op[2]}`);
    return (
      appends.every((append) => read.has(append)) || (type !== 'ok' && !appends.some((append) => read.has(append)))
    );
  });
}

/** Corrupts one read by removing, adding or swapping elements. */
function damage(history: Transaction<AppendOp>[], below: (limit: number) => number): Transaction<AppendOp>[] {
  const victim = below(Math.max(1, history.length));
  return history.map((t, i) => {
    if (i !== victim) return t;
    const chosen = below(t.ops.length);
    return {
      ...t,
      ops: t.ops.map((op, at) => {
        if (at !== chosen || op[0] !== 'r' || op[2] === null) return op;
        const list = [...op[2]];
        const status = below(3);
        if (status === 0) list.pop();
        else if (status === 1) list.push(1 + below(4));
        else list.reverse();
        return ['r', op[1], list] as const;
      }),
    };
  });
}

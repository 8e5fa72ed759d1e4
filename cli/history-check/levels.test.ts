/**
 * For each isolation level: a history that violates it but not the levels just below, and a similar one that satisfies it.
 * Random histories are compared with brute force.
 */

import * as fc from 'fast-check';
import type { AppendOp, RegisterOp, Transaction } from 'pitchpole/elle-ts';
import { describe, expect, it } from 'vitest';
import { admits, levels as bruteLevels } from '../../checkers/elle/src/testing/brute-force.ts';
import { type Simulation, simulateLists, simulateRegisters } from '../../checkers/elle/src/testing/database.ts';
import { allows } from '../../checkers/elle/src/testing/definitions.ts';
import { allowsLists, readsPastOwnAppend } from '../../checkers/elle/src/testing/lists.ts';
import { oracle } from '../../checkers/elle/src/testing/weak-oracle.ts';
import { type Draft, fail, historyOf, info, ok } from '../../checkers/lib/history.fixture.ts';
import { registersOf } from '../../checkers/transactions/transactions.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { sampled } from '../../test/testing/sample.ts';
import { checkModel, levelNames } from './levels.ts';

/** `a wx1 ry2 rz0`: process a writes 1 to x, reads 2 from y and the initial state of z. Lists use `ax1 ry[1,2]`. `~` spans the whole history. */
function drafts(lines: readonly string[]): Draft[] {
  return lines.map((line, at) => {
    const [process = '', ...words] = line.replace('~', '').split(' ');
    const done = words.map((word): Json => {
      const [verb = '', key = ''] = word;
      const value = JSON.parse(word.slice(2)) as Json;
      return [verb === 'a' ? 'append' : verb, key, verb === 'r' && value === 0 ? null : value];
    });
    const invoked = done.map(
      (step): Json => (Array.isArray(step) && step[0] === 'r' ? ['r', step[1] ?? null, null] : step),
    );
    const [from, to] = line.startsWith('~') ? [0, 1000] : [10 * at + 1, 10 * at + 5];
    return ok('txn', invoked, done, from, to, { process: process.charCodeAt(0) });
  });
}

const checkLevel = (consistency: string, ...lines: readonly string[]) => {
  const model = lines.some((line) => / a\w\d/.test(line)) ? 'list-append' : 'rw-register';
  return checkModel(historyOf({ operations: drafts(lines) }), { model, consistency });
};

const observed = ['a rx1 wy1', 'b ry1 wx1'];
const oneWay = ['a rx1 wy1', 'b ry0 wx1'];
const lostUpdate = ['a rx[] ax1', 'b rx[] ax2', 'c rx[1,2]'];
const update = ['a rx[] ax1', 'b rx[1] ax2', 'c rx[1,2]'];
const behind = ['a wx1 wy1', 'b ry1 rx0'];
const fractured = ['a wx1 wy1', 'b rx0 ry1'];
const whole = ['a wx1 wy1', 'b rx1 ry1'];
const reply = ['a wx1', 'b rx1 wy1', 'c ry1 rx0'];
const writeSkew = ['a rx0 wy1', '~b ry0 wx1'];
const noSkew = ['a rx0 wy1', 'b ry1 wx1'];

describe('transactions', () => {
  it.each<[level: string, broken: readonly string[], similar: readonly string[], ...below: string[]]>([
    [
      'read-uncommitted',
      ['a ax1 ay1', 'b ax2 ay2', 'c rx[1,2] ry[2,1]'],
      ['a ax1 ay1', 'b ax2 ay2', 'c rx[1,2] ry[1,2]'],
    ],
    ['read-committed', observed, oneWay, 'read-uncommitted'],
    ['monotonic-snapshot-read', observed, oneWay, 'read-uncommitted'],
    ['cursor-stability', lostUpdate, update, 'read-committed', 'monotonic-view'],
    ['monotonic-view', behind, fractured, 'read-committed', 'cursor-stability'],
    ['monotonic-atomic-view', behind, fractured, 'read-committed', 'cursor-stability'],
    ['consistent-view', fractured, whole, 'cursor-stability', 'monotonic-view'],
    ['forward-consistent-view', fractured, whole, 'cursor-stability', 'monotonic-view'],
    ['repeatable-read', writeSkew, noSkew, 'cursor-stability', 'snapshot-isolation'],
    ['read-atomic', fractured, whole, 'monotonic-atomic-view'],
    ['update-atomic', lostUpdate, update, 'read-atomic'],
    ['causal-cerone', reply, ['a wx1', 'b rx1 wy1', 'c ry1 rx1'], 'read-atomic'],
    ['prefix', reply, ['a wx1', 'b wy1', 'c ry1 rx0'], 'read-atomic'],
    ['parallel-snapshot-isolation', lostUpdate, update, 'causal-cerone'],
    [
      'causal',
      ['a wx1', 'a wx2', 'b rx2', 'b rx1'],
      ['a wx1', 'a wx2', 'b rx1', 'b rx2'],
      'serializable',
      'causal-cerone',
    ],
    [
      'snapshot-isolation',
      ['a wx1', '~b wy1', 'c rx1 ry0', '~d ry1 rx0'],
      ['a wx1', '~b wy1', 'c rx1 ry0', '~d ry1 rx1'],
      'parallel-snapshot-isolation',
      'consistent-view',
    ],
    ['update-serializable', writeSkew, noSkew, 'forward-consistent-view'],
    ['serializable', writeSkew, noSkew, 'snapshot-isolation'],
    [
      'strong-session-read-uncommitted',
      ['a ax1', 'a ax2', 'c rx[2,1]'],
      ['a ax1', 'a ax2', 'c rx[1,2]'],
      'serializable',
    ],
    ['strong-session-read-committed', ['a rx1', 'a wx1'], ['a rx1', 'b wx1'], 'serializable'],
    [
      'strong-session-snapshot-isolation',
      ['a wx1', 'a rx0'],
      ['a wx1', 'b rx0'],
      'serializable',
      'strong-read-committed',
    ],
    [
      'strong-session-serializable',
      ['~b wx1 ry0', 'a wy1', 'a rx0'],
      ['~b wx1 ry0', 'a wy1', 'c rx0'],
      'serializable',
      'strong-snapshot-isolation',
    ],
    [
      'strong-read-uncommitted',
      ['a ax1', 'b ax2', 'c rx[2,1]'],
      ['a ax1', 'b ax2', 'c rx[1,2]'],
      'strong-session-serializable',
    ],
    ['strong-read-committed', ['a rx1', 'b wx1'], ['a rx1', '~b wx1'], 'strong-session-serializable'],
    [
      'strong-snapshot-isolation',
      ['a wx1', 'b rx0'],
      ['a wx1', 'b rx1'],
      'strong-session-serializable',
      'strong-read-committed',
    ],
    [
      'strict-serializable',
      ['~b wx1 ry0', 'a wy1', 'c rx0'],
      ['~b wx1 ry0', 'a wy1', '~c rx0'],
      'strong-session-serializable',
      'strong-snapshot-isolation',
    ],
  ])('%s', (level, broken, similar, ...below) => {
    expect(checkLevel(level, ...broken).verdict).toBe('invalid');
    expect(checkLevel(level, ...similar)).toMatchObject({ verdict: 'valid' });
    for (const weaker of below) expect([weaker, checkLevel(weaker, ...broken).verdict]).toEqual([weaker, 'valid']);
  });

  it('the table covers every level', () => {
    expect(levelNames.filter((name) => !['linearizable', 'sequential', 'regular', 'safe'].includes(name)).length).toBe(
      26,
    );
  });

  it('names a level without qualification only if it is decided', () => {
    const lastWords = (level: string, lines: readonly string[]) =>
      checkLevel(level, ...lines)
        .because.split(': ')
        .at(-1);
    expect(lastWords('causal-cerone', whole)).toBe('causal-cerone');
    expect(lastWords('read-atomic', writeSkew)).toMatch(/^read-atomic, though not repeatable-read .*\(G2-item/);
    expect(lastWords('snapshot-isolation', writeSkew)).toMatch(/^snapshot-isolation, though not repeatable-read /);
    expect(lastWords('serializable', update)).toBe('serializable');
    expect(lastWords('snapshot-isolation', update)).toBe('snapshot-isolation');
  });
});

const op = fc.record({ write: fc.boolean(), key: fc.constantFrom('x', 'y'), pick: fc.nat(4) });
const transaction = fc.record({
  process: fc.nat(2),
  lost: fc.nat(6).map((dice) => dice === 0),
  length: fc.nat(30),
  ops: fc.array(op, { minLength: 1, maxLength: 2 }),
});

describe('random transactions on registers', () => {
  const numRuns = Number(process.env.PORCUPINE_RUNS ?? sampled(240)) / 2;

  it.each([
    'strict-serializable',
    'strong-session-serializable',
    'serializable',
    'strong-snapshot-isolation',
    'strong-session-snapshot-isolation',
    'snapshot-isolation',
    'causal-cerone',
    'read-atomic',
    'monotonic-atomic-view',
  ] as const)('%s: agrees with brute force, as far as the level is decided', async (level) => {
    const seen = { valid: 0, invalid: 0 };
    await fc.assert(
      fc.property(fc.array(transaction, { minLength: 2, maxLength: 5 }), (drawn) => {
        const operations = materialize(drawn);
        if (operations.every(({ completion }) => completion.type !== 'ok')) return;
        const history = historyOf({ operations });
        const transactions = registersOf(history.operations);
        if (typeof transactions === 'string') throw new Error(transactions);
        const weak = {
          'causal-cerone': 'causal',
          'read-atomic': 'read-atomic',
          'monotonic-atomic-view': 'read-committed',
        } as const;
        const isKept =
          level in weak
            ? oracle(transactions, weak[level as keyof typeof weak], false)
            : admits(level as never, transactions);
        const { verdict, because } = checkModel(history, { model: 'rw-register', consistency: level });
        if (isKept) expect([verdict, because]).toEqual(['valid', because]);
        // Bailis' definition does not cover a transaction's view of its own writes.
        else if (!level.endsWith('isolation') && !(level === 'monotonic-atomic-view' && because.includes('internal'))) {
          expect([verdict, because]).toEqual(['invalid', because]);
        }
        seen[isKept ? 'valid' : 'invalid']++;
      }),
      { numRuns },
    );
    expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(numRuns / 20);
  });
});

describe('histories of a simulated database', () => {
  const numRuns = Number(process.env.PORCUPINE_RUNS ?? 60);
  const simulation = (most: number): fc.Arbitrary<Simulation> =>
    fc.record({
      seed: fc.integer(),
      transactions: fc.integer({ min: 2, max: most }),
      processes: fc.integer({ min: 2, max: 6 }),
      keys: fc.integer({ min: 1, max: 4 }),
      operations: fc.integer({ min: 1, max: 4 }),
      isolation: fc.constantFrom('serial', 'snapshot', 'read-committed', 'chaos'),
      fail: fc.constantFrom(0, 0, 15),
      info: fc.constantFrom(0, 0, 20),
    });
  /** Asserts that no verdict is wrong and that few are unknown. */
  const compare = async <Op extends AppendOp | RegisterOp>(
    level: string,
    most: number,
    simulate: (simulation: Simulation) => readonly Transaction<Op>[],
    isKept: (history: readonly Transaction<Op>[]) => boolean | undefined,
  ): Promise<void> => {
    const seen = { valid: 0, invalid: 0, unknown: 0 };
    await fc.assert(
      fc.property(simulation(most), (how) => {
        const transactions = simulate(how).toSorted((a, b) => a.call - b.call);
        const kept = transactions.some(({ type }) => type === 'ok') ? isKept(transactions) : undefined;
        if (kept === undefined) return;
        const model = simulate.name === 'simulateLists' ? 'list-append' : 'rw-register';
        const history = historyOf({ operations: transactions.map(draftOf) });
        const { verdict, because } = checkModel(history, { model, consistency: level });
        seen[verdict]++;
        if (verdict !== 'unknown') expect([verdict, because]).toEqual([kept ? 'valid' : 'invalid', because]);
      }),
      { numRuns, ...(process.env.PORCUPINE_RUNS ? {} : { seed: 1 }) },
    );
    expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(0);
    expect(seen.unknown).toBeLessThan(numRuns / 100);
  };
  const patience = 300_000 + 100 * numRuns;

  it('are decided even if they are too large for a search', { tags: 'release' }, () => {
    const size = { transactions: 12_000, processes: 10, keys: 5, operations: 4, writesPerKey: 32 };
    const transactions = simulateLists({ ...size, seed: 1, isolation: 'snapshot', info: 1 });
    const history = historyOf({ operations: transactions.map(draftOf) });
    const verdictUnder = (consistency: string) => checkModel(history, { model: 'list-append', consistency }).verdict;
    expect(verdictUnder('snapshot-isolation')).toBe('valid');
    expect(verdictUnder('serializable')).toBe('invalid');
  });

  it.each([
    ['strict-serializable', 18],
    ['strong-session-serializable', 18],
    ['serializable', 18],
    ['strong-snapshot-isolation', 8],
    ['strong-session-snapshot-isolation', 8],
    ['snapshot-isolation', 8],
  ] as const)(
    'to registers: %s, with up to %d transactions',
    (level, most) => compare(level, most, simulateRegisters, (history) => allows(level, history)),
    patience,
  );

  it.each(bruteLevels)(
    'to lists: %s',
    (level) => compare(level, 8, simulateLists, (history) => admits(level, history)),
    patience,
  );

  it.each([
    ...['parallel-snapshot-isolation', 'consistent-view', 'cursor-stability', 'monotonic-view'],
    ...['update-serializable', 'repeatable-read', 'read-committed'],
  ])(
    'to lists: %s',
    (level) =>
      compare(level, 6, simulateLists, (history) =>
        history.some(readsPastOwnAppend) ? undefined : allowsLists(level, history),
      ),
    patience,
  );
});

const draftOf = ({ process, type, ops, call, return: returned }: Transaction<AppendOp | RegisterOp>): Draft => {
  const invoked = ops.map(([f, key, value]): Json => [f, key, f === 'r' ? null : (value as Json)]);
  const times = { process: Number(process) };
  if (type === 'ok') return ok('txn', invoked, ops as unknown as Json, call, returned ?? call, times);
  return type === 'info'
    ? info('txn', invoked, call, returned ?? call, times)
    : fail('txn', invoked, call, returned ?? call, times);
};

/** Each client is sequential, and most reads return values that were written. */
function materialize(
  drawn: readonly {
    process: number;
    lost: boolean;
    length: number;
    ops: readonly { write: boolean; key: string; pick: number }[];
  }[],
): Draft[] {
  const written: Record<string, number> = {};
  const free: number[] = [];
  return drawn.map(({ process, lost, length, ops }, at) => {
    const done = ops.map(({ write, key, pick }): Json => {
      if (write) {
        written[key] = (written[key] ?? 0) + 1;
        return ['w', key, written[key]];
      }
      const value = pick % ((written[key] ?? 0) + 2);
      return ['r', key, value === 0 ? null : value];
    });
    const invoked = done.map(
      (step): Json => (Array.isArray(step) && step[0] === 'r' ? ['r', step[1] ?? null, null] : step),
    );
    const from = Math.max(10 * at, free[process] ?? 0);
    free[process] = from + length + 1;
    return lost
      ? info('txn', invoked, from, from + length, { process })
      : ok('txn', invoked, done, from, from + length, { process });
  });
}

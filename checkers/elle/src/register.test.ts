// Each register anomaly and each source of version order has an invalid history and a similar valid one. Many need an
// option, because a register read reveals little.
import { describe, expect, test } from 'vitest';
import { checkRegister, type RegisterOptions } from './register.ts';
import { registers, sequentially } from './testing/notation.ts';
import type { RegisterOp, Transaction } from './types.ts';

interface Case {
  readonly name: string;
  readonly options?: RegisterOptions;
  readonly invalid: Transaction<RegisterOp>[];
  readonly types: readonly string[];
  readonly not: readonly string[];
  readonly valid: Transaction<RegisterOp>[];
}

const cases: Case[] = [
  {
    name: 'G0: final reads show opposite winners, by sequential keys',
    options: { sequentialKeys: true },
    invalid: registers('wx1 wy2 | p0 0-1', 'wx2 wy1 | p1 0-1', 'rx2 | p0 2-3', 'ry2 | p1 2-3'),
    types: ['G0'],
    not: ['read-uncommitted'],
    valid: registers('wx1 wy2 | p0 0-1', 'wx2 wy1 | p1 0-1', 'rx2 | p0 2-3', 'ry1 | p1 2-3'),
  },
  {
    name: 'G1a: a read of an aborted write',
    invalid: registers('wx1 | fail', 'rx1'),
    types: ['G1a'],
    not: ['read-committed'],
    valid: registers('wx1 | info', 'rx1'),
  },
  {
    name: 'G1b: a read of a value that its writer overwrote itself',
    invalid: registers('wx1 wx2', 'rx1'),
    types: ['G1b'],
    not: ['read-committed'],
    valid: registers('wx1 wx2', 'rx2'),
  },
  {
    name: 'G1c: two transactions observed each other',
    invalid: registers('wx1 ry1', 'wy1 rx1'),
    types: ['G1c'],
    not: ['read-committed'],
    valid: registers('wx1 ry_', 'wy1 rx1'),
  },
  {
    name: 'G-single-item: the initial state of one key and the new one of another',
    invalid: registers('rx_ ry1', 'wy1 wx2'),
    types: ['G-single-item'],
    not: ['consistent-view', 'repeatable-read'],
    valid: registers('rx2 ry1', 'wy1 wx2'),
  },
  {
    name: 'G-single-item: by writes that follow reads',
    options: { wfr: true },
    invalid: registers('wy1', 'ry1 wx1 wy2', 'rx1 ry1'),
    types: ['G-single-item'],
    not: ['consistent-view', 'repeatable-read'],
    valid: registers('wy1', 'ry1 wx1 wy2', 'rx1 ry2'),
  },
  {
    name: 'G2-item: write skew on two keys, by linearizable keys',
    options: { linearizableKeys: true },
    invalid: registers('wx1 wy1 | 0-1', 'rx1 wy2 | 2-9', 'ry1 wx2 | 2-9'),
    types: ['G2-item'],
    not: ['repeatable-read'],
    valid: registers('wx1 wy1 | 0-1', 'rx1 wy2 | 2-9', 'ry2 wx2 | 2-9'),
  },
  {
    name: 'G2-item: write skew from the initial state',
    invalid: registers('rx_ wy1', 'ry_ wx1'),
    types: ['G2-item'],
    not: ['repeatable-read'],
    valid: registers('rx_ wy1', 'ry1 wx1'),
  },
  {
    name: 'G-nonadjacent-item: a long fork',
    invalid: registers('wx1', 'rx1 ry_', 'wy1', 'ry1 rx_'),
    types: ['G-nonadjacent-item'],
    not: ['repeatable-read', 'snapshot-isolation'],
    valid: registers('wx1', 'rx1 ry_', 'wy1', 'ry1 rx1'),
  },
  {
    name: 'G-single-item-process: a session missed its own write',
    invalid: registers('wx1 | p1 0-1', 'rx_ | p1 2-3'),
    types: ['G-single-item-process'],
    not: ['strong-session-snapshot-isolation'],
    valid: registers('wx1 | p1 0-1', 'rx1 | p1 2-3'),
  },
  {
    name: 'G1c-realtime: a read completed before the write began',
    invalid: registers('rx1 | 0-1', 'wx1 | 2-3'),
    types: ['G1c-realtime'],
    not: ['strong-read-committed'],
    valid: registers('rx1 | 0-2', 'wx1 | 2-3'),
  },
  {
    name: 'internal: a read that misses the transaction’s own write',
    invalid: registers('wx1', 'rx1 wx2 rx1'),
    types: ['internal'],
    not: ['read-atomic'],
    valid: registers('wx1', 'rx1 wx2 rx2'),
  },
  {
    name: 'internal: two reads that differ, the first of the initial state',
    invalid: registers('wx1', 'rx_ rx1'),
    types: ['internal'],
    not: ['read-atomic'],
    valid: registers('wx1', 'rx_ rx_'),
  },
  {
    name: 'lost-update: two transactions read the same version and overwrote it',
    invalid: registers('wx1', 'rx1 wx2', 'rx1 wx3'),
    types: ['lost-update'],
    not: ['cursor-stability', 'update-atomic'],
    valid: registers('wx1', 'rx1 wx2', 'rx2 wx3'),
  },
  {
    name: 'garbage-read: a value that was never written',
    invalid: registers('wx1', 'rx9'),
    types: ['garbage-read'],
    not: ['read-committed'],
    valid: registers('wx1 wx9', 'rx9'),
  },
  {
    name: 'cyclic-versions: a key went back to an older version within a process',
    options: { sequentialKeys: true },
    invalid: registers('wx1 | p1 0-1', 'wx2 | p1 2-3', 'rx1 | p1 4-5'),
    types: ['cyclic-versions'],
    not: ['read-uncommitted'],
    valid: registers('wx1 | p1 0-1', 'wx2 | p1 2-3', 'rx2 | p1 4-5'),
  },
  {
    name: 'cyclic-versions: a key went back to an older version in real time',
    options: { linearizableKeys: true },
    invalid: registers('wx1 | 0-1', 'wx2 | 2-3', 'rx1 | 4-5'),
    types: ['cyclic-versions'],
    not: ['read-uncommitted'],
    valid: registers('wx1 | 0-1', 'wx2 | 1-3', 'rx1 | 4-5'),
  },
];

describe.each(cases)('$name', ({ options = {}, invalid, types, not, valid }) => {
  test('is detected', () => {
    const result = checkRegister(invalid, options);
    expect(result).toMatchObject({ verdict: 'invalid', anomalyTypes: types, not });
    for (const { message } of result.anomalies) expect(message).toMatch(/^.{20,}\.$/);
  });
  test('is absent from the similar history', () => {
    expect(checkRegister(valid, options)).toMatchObject({ verdict: 'valid', anomalyTypes: [] });
  });
});

test('no version order is inferred without a per-key guarantee', () => {
  const history = registers('wy1', 'ry1 wx1 wy2', 'rx1 ry1');
  expect(checkRegister(history).verdict).toBe('valid');
  expect(checkRegister(sequentially(history), { linearizableKeys: true }).verdict).toBe('invalid');
});

test('overlapping transactions of one process are unordered', () => {
  const options = { sequentialKeys: true };
  const overlapping = registers('wx1 | p1 0-9', 'wx2 | p1 5-6', 'rx1 | p1 10-11');
  expect(checkRegister(overlapping, options).verdict).toBe('valid');
  const inOrder = registers('wx1 | p1 0-4', 'wx2 | p1 5-6', 'rx1 | p1 10-11');
  expect(checkRegister(inOrder, options).anomalyTypes).toEqual(['cyclic-versions']);
});

test('supports a non-null initial value', () => {
  const history = registers('rx0 ry1', 'wy1 wx2');
  expect(checkRegister(history).anomalyTypes).toEqual(['garbage-read']);
  expect(checkRegister(history, { initialValue: 0 }).anomalyTypes).toEqual(['G-single-item']);
});

test('writing the initial value gives an unknown verdict', () => {
  const history = registers('wx5', 'wx0', 'rx0');
  expect(checkRegister(history).verdict).toBe('valid');
  expect(checkRegister(history, { initialValue: 0 })).toMatchObject({
    verdict: 'unknown',
    reason: '0 was written to "x" by transaction 1, but is also its initial value: writes must be unique',
  });
});

test('a step names the value read and the value that overwrote it', () => {
  const [anomaly] = checkRegister(registers('rx_ ry1', 'wy1 wx2')).anomalies;
  expect(anomaly?.cycle).toMatchObject([
    {
      from: 0,
      to: 1,
      type: 'rw',
      key: 'x',
      value: null,
      next: 2,
      because: 'T0 read the initial state of "x", which T1 overwrote with 2',
    },
    { from: 1, to: 0, type: 'wr', key: 'y', value: 1, next: 1, because: 'T0 read "y" = 1, which T1 wrote' },
  ]);
});

test('n readers of the initial state and m writers create O(n + m) edges', () => {
  const readers = Array.from({ length: 500 }, () => 'rx_');
  const history = registers(...readers, ...readers.map(() => 'rx_ wx1')).map((t, i) => ({
    ...t,
    ops: t.ops.map((op): RegisterOp => (op[0] === 'w' ? ['w', 'x', i] : op)),
  }));
  const result = checkRegister(history);
  expect(result.anomalyTypes).toEqual(['G2-item', 'lost-update']);
  expect(result.counts.edges).toBeLessThan(4000);
});

test('a duplicate write gives an unknown verdict', () => {
  const result = checkRegister(registers('wx1', 'wx1 | fail', 'rx1'));
  expect(result).toMatchObject({ verdict: 'unknown', anomalyTypes: [] });
  expect(result.reason).toMatch(/"x" by transaction 0 and again by transaction 1/);
});

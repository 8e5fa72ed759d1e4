import { describe, expect, test } from 'vitest';
import type { Completion } from '../../harness/core/model/types.ts';
import { append } from '../append.ts';
import { register } from '../register.ts';
import { set } from '../set.ts';
import { drive, planOf } from './drive.fixture.ts';

const served: Completion = { type: 'ok', output: null };

describe.each([register, append, set])('$name with aimed reads', (workload) => {
  /** The first 50 operations succeed, and the others end with `later`. */
  const run = (later: Completion) =>
    drive(workload.generator(planOf({ aimedReads: true, keys: 2 })), {
      count: 900,
      threads: 6,
      answer: (_, index) => (index < 50 ? served : later),
    });
  const keyCount = (later: Completion) => new Set(run(later).map(({ invocation }) => invocation.key)).size;

  test('retires keys that are served, but not those that are refused', () => {
    expect(keyCount(served)).toBeGreaterThan(7);
    expect(keyCount({ type: 'fail', error: 'HTTP 421' })).toBe(2);
  });

  test('never gives a write to the first client of a node', () => {
    const writes = run(served).filter(({ invocation }) => invocation.action !== 'read');
    expect(new Set(writes.map(({ thread }) => thread))).toEqual(new Set([3, 4, 5]));
  });

  test('asks every node for the key that was written last, even after unknown outcomes have retired it', () => {
    const all = run({ type: 'info', error: 'HTTP 503' });
    const last = all.slice(0, 50).findLast(({ invocation }) => invocation.action !== 'read');
    const late = all.slice(-50).filter(({ invocation }) => invocation.key === last?.invocation.key);
    expect(new Set(late.map(({ thread }) => thread))).toEqual(new Set([0, 1, 2]));
  });
});

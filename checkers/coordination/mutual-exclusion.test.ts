import { describe, expect, test } from 'vitest';
import type { Json } from '../../harness/core/model/types.ts';
import { type Draft, fail, historyOf, info, names, ok } from '../lib/history.fixture.ts';
import { mutualExclusion } from './mutual-exclusion.ts';

const check = (...operations: readonly Draft[]) => mutualExclusion().check(historyOf({ operations }));

/** A lease of 100 ms. */
const acquire = (process: number, token: number, from: number, to: number, waitedMs = 0, key = 'k') =>
  ok('acquire', 100, { token, ttlMs: 100, waitedMs }, from, to, { process, key, node: `h${process}` });
const release = (process: number, from: number, to: number) =>
  ok('release', null, null, from, to, { process, key: 'k' });
const write = (process: number, value: number, from: number, to: number) =>
  ok('write', value, null, from, to, { process, key: 'k', node: `h${process}` });
const read = (at: number, ...stored: readonly Json[]) =>
  ok('read', null, stored, at, at + 1, { key: 'k', phase: 'final', process: 9 });

describe('passes', () => {
  test('consecutive leases that end by release or by expiry', () => {
    const verdict = check(
      acquire(1, 1, 0, 2),
      release(1, 30, 32),
      acquire(2, 2, 5, 33, 27),
      acquire(3, 3, 6, 140, 130),
    );
    expect(verdict).toMatchObject({ valid: 'valid', anomalies: [] });
    expect(verdict.summary).toContain('3 grants');
  });

  test('a grant that arrives before the previous release is acknowledged', () => {
    expect(check(acquire(1, 1, 0, 2), release(1, 30, 50), acquire(2, 2, 5, 33, 27)).valid).toBe('valid');
  });

  test('a grant after a release with an unknown outcome', () => {
    const lost = info('release', null, 30, 90, { process: 1, key: 'k' });
    expect(check(acquire(1, 1, 0, 2), lost, acquire(2, 2, 40, 45)).valid).toBe('valid');
  });

  test('a delayed grant, whose lease counts from the request', () => {
    // Requested at 0 and received at 90: the lease may have started at 1 and expired at 101.
    expect(check(acquire(1, 1, 0, 90), acquire(2, 2, 95, 102, 5)).valid).toBe('valid');
  });

  test('holders of different locks', () => {
    expect(check(acquire(1, 1, 0, 2), acquire(2, 2, 5, 7, 0, 'other')).valid).toBe('valid');
  });

  test('a lease that is slightly short because of clock drift', () => {
    expect(check(acquire(1, 1, 0, 2), acquire(2, 2, 5, 99.99, 95)).valid).toBe('valid');
  });

  test("a former holder's write that was rejected or arrived before its successor's", () => {
    const refused = fail('write', 7, 50, 150, { process: 1, key: 'k' });
    expect(
      check(acquire(1, 1, 0, 2), refused, acquire(2, 2, 5, 102, 97), write(2, 8, 110, 120), read(200, [2, 8])),
    ).toEqual(expect.objectContaining({ valid: 'valid' }));
    const late = write(1, 7, 50, 106);
    expect(check(acquire(1, 1, 0, 2), late, acquire(2, 2, 5, 102, 97), read(200, [1, 7], [2, 8])).valid).toBe('valid');
  });
});

describe('detects', () => {
  test('a grant during another lease', () => {
    const verdict = check(acquire(1, 1, 0, 2), acquire(2, 2, 5, 60, 50));
    expect(names(verdict)).toEqual(['double-grant']);
    expect(verdict.anomalies[0]).toMatchObject({ operations: [0, 1], keys: ['k'], at: 60e6 });
    expect(verdict.anomalies[0]?.because).toContain('client 2 on h2 was granted lock k (token 2) at 60 ms');
  });

  test('a grant during a lease that started late because it was queued', () => {
    expect(names(check(acquire(1, 1, 0, 82, 80), acquire(2, 2, 100, 170, 60)))).toEqual(['double-grant']);
  });

  test('a grant before the previous holder sent its release', () => {
    expect(names(check(acquire(1, 1, 0, 2), acquire(2, 2, 5, 60, 50), release(1, 70, 72)))).toEqual(['double-grant']);
  });

  test('the same token twice', () => {
    const verdict = check(acquire(1, 1, 0, 2), release(1, 5, 7), acquire(2, 1, 10, 12));
    expect(names(verdict)).toEqual(['token-regression']);
  });

  test('a token that is smaller than one granted before the request', () => {
    const verdict = check(acquire(1, 5, 0, 2), release(1, 5, 7), acquire(2, 4, 10, 12));
    expect(names(verdict)).toContain('token-regression');
  });

  test("a former holder's write that is stored after its successor's", () => {
    const verdict = check(
      acquire(1, 1, 0, 2),
      info('write', 7, 50, 150, { process: 1, key: 'k' }),
      acquire(2, 2, 5, 102, 97),
      write(2, 8, 110, 120),
      read(200, [2, 8], [1, 7], [2, 9]),
    );
    expect(names(verdict)).toEqual(['stale-token-write']);
    expect(verdict.anomalies).toHaveLength(1);
    expect(verdict.anomalies[0]).toMatchObject({ operations: [0, 1, 2, 3, 4], keys: ['k'], values: [7, 8] });
  });

  test('an acknowledged write that is missing', () => {
    const verdict = check(acquire(1, 1, 0, 2), write(1, 7, 10, 20), read(200));
    expect(verdict.anomalies).toMatchObject([{ name: 'lost-write', keys: ['k'], values: [7] }]);
  });

  test('many anomalies of one kind, and lists only the first five', () => {
    const all = Array.from({ length: 9 }, (_, i) => acquire(i, i + 1, i, i + 1));
    const verdict = check(...all);
    expect(verdict.anomalies).toHaveLength(5);
    expect(verdict.details).toMatchObject({ 'double-grant': 36 });
  });
});

describe('is inconclusive', () => {
  test('if the lock was never granted', () => {
    expect(check(info('acquire', 100, 0, 50, { key: 'k' })).valid).toBe('unknown');
  });

  test('if the writes were never read back', () => {
    expect(check(acquire(1, 1, 0, 2), write(1, 7, 10, 20)).valid).toBe('unknown');
  });
});

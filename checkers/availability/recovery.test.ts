import { describe, expect, test } from 'vitest';
import { type Draft, fail, fault, historyOf, info, names, ok } from '../lib/history.fixture.ts';
import { availability } from './availability.ts';
import { recovery } from './recovery.ts';

/** One write every 10 ms. Those called during a gap time out. */
const load = (until: number, gaps: readonly (readonly [number, number])[], action = 'write'): readonly Draft[] =>
  Array.from({ length: until / 10 }, (_, i) => {
    const at = i * 10;
    return gaps.some(([from, to]) => from <= at && at < to)
      ? info(action, i, at, at + 5)
      : ok(action, i, null, at, at + 5);
  });

const check = (parts: Parameters<typeof historyOf>[0], options = {}) => availability(options).check(historyOf(parts));

test('`availability` is `recovery` with another option name', () => {
  const history = historyOf({ operations: load(4000, [[1000, 2800]]), faults: [fault('kill', ['n1'], 1000, 2000)] });
  const verdict = recovery({ withinMs: 500 }).check(history);
  expect(verdict).toMatchObject({ checker: 'recovery', valid: 'invalid' });
  expect(availability({ mustRecoverWithinMs: 500 }).check(history)).toEqual({ ...verdict, checker: 'availability' });
  expect(() => recovery({ mustRecoverWithinMs: 500 } as object)).toThrow('`mustRecoverWithinMs`');
});

test('an empty history is valid, with nothing measured', () => {
  const verdict = check({});
  expect(verdict.valid).toBe('valid');
  expect(verdict.details).toMatchObject({ ok: 0, all: 0, faults: [] });
});

test('measures the longest gap, and the time to the first success after injection and heal', () => {
  const verdict = check({ operations: load(3000, [[1000, 2100]]), faults: [fault('kill', ['n1'], 1000, 2000)] });
  expect(verdict.valid).toBe('valid');
  expect(verdict.details).toMatchObject({
    longestGapMs: 1110,
    faults: [{ nemesis: 'kill', toAnswerMs: 1105, toRecoveryMs: 105 }],
  });
});

describe('with a time limit', () => {
  const faults = [fault('kill', ['n1'], 1000, 2000)];

  test('a cluster that takes longer is unavailable', () => {
    const verdict = check({ operations: load(4000, [[1000, 2800]]), faults }, { mustRecoverWithinMs: 500 });
    expect(names(verdict)).toEqual(['unavailable']);
    expect(verdict.anomalies[0]?.operations.length).toBeGreaterThan(0);
  });

  test('a cluster that recovers just in time passes', () => {
    expect(check({ operations: load(4000, [[1000, 2490]]), faults }, { mustRecoverWithinMs: 500 }).valid).toBe('valid');
  });

  test('the result is inconclusive if another fault interrupts the only recovery', () => {
    const both = [...faults, fault('kill', ['n2'], 2100, 2900)];
    const verdict = check({ operations: load(3000, [[1000, 3000]]), faults: both }, { mustRecoverWithinMs: 500 });
    expect(verdict.valid).toBe('unknown');
  });

  test('the result is inconclusive if no operation follows the heal', () => {
    expect(check({ operations: load(1000, []), faults }, { mustRecoverWithinMs: 500 }).valid).toBe('unknown');
  });

  test('the clock starts at the first call, not at the heal', () => {
    const late = load(4000, []).filter(({ calledAt }) => calledAt < 1e9 || calledAt > 3e9);
    expect(check({ operations: late, faults }, { mustRecoverWithinMs: 500 }).valid).toBe('valid');
  });

  test('reads do not count if `actions` lists only writes', () => {
    const operations = [...load(4000, [], 'read'), ...load(4000, [[1000, 4000]])];
    expect(check({ operations, faults }, { mustRecoverWithinMs: 500 }).valid).toBe('valid');
    const verdict = check({ operations, faults }, { mustRecoverWithinMs: 500, actions: ['write', 'cas'] });
    expect(names(verdict)).toEqual(['unavailable']);
  });

  test('definite failures do not count as recovery', () => {
    const refused = load(4000, []).map((call) =>
      call.calledAt < 1e9 ? call : fail('write', 1, call.calledAt / 1e6, call.calledAt / 1e6 + 5),
    );
    expect(names(check({ operations: refused, faults }, { mustRecoverWithinMs: 500 }))).toEqual(['unavailable']);
  });

  test('a skipped fault is ignored', () => {
    const skipped = [fault('kill', [], 1000, 2000, { skipped: 'no leader' })];
    expect(check({ operations: load(4000, [[1000, 4000]]), faults: skipped }, { mustRecoverWithinMs: 500 }).valid).toBe(
      'valid',
    );
  });
});

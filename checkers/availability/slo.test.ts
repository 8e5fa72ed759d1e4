import { describe, expect, test } from 'vitest';
import { fail, fault, historyOf, info, ok, open } from '../lib/history.fixture.ts';
import { limits } from './limits.ts';
import { slo } from './slo.ts';

/** 100 calls of up to 10 ms in each phase. Half of those during the fault time out. */
const operations = [0, 1000, 4000].flatMap((begin) =>
  Array.from({ length: 100 }, (_, index) => {
    const from = begin + index * 9;
    const isUnderFault = begin === 1000;
    return isUnderFault && index % 2 === 0
      ? info('write', index, from, from + 5)
      : ok('write', index, null, from, from + index / 10);
  }),
);
const run = historyOf({ operations, faults: [fault('kill', ['n1'], 1000, 2000)] });

describe('slo', () => {
  test('reports each phase, even without limits', () => {
    expect(slo().check(run)).toMatchObject({
      valid: 'valid',
      measured: true,
      summary:
        'at baseline: 0% errors, p99 9.8 ms; during faults: 50% errors, p99 9.9 ms; after faults: 0% errors, p99 9.8 ms',
    });
  });

  test.each([
    [{ baseline: { p99Ms: 9 } }, 'too-slow', 'Too slow: p99 latency was 9.8 ms at baseline (limit: 9 ms).'],
    [
      { faults: { errors: 0.4 } },
      'too-many-errors',
      'Too many errors: 50% of operations failed during faults (limit: 40%).',
    ],
  ])('fails above a limit: %j', (options, name, because) => {
    expect(slo(options).check(run)).toMatchObject({ valid: 'invalid', anomalies: [{ name, because }] });
  });

  test('passes within the limits, and is inconclusive for a phase without operations', () => {
    const within = { baseline: { errors: 0, p99Ms: 10 }, faults: { errors: 0.5 }, after: { errors: 0 } };
    expect(slo(within).check(run).valid).toBe('valid');
    const faultFree = historyOf({ operations: operations.slice(0, 100) });
    expect(slo({ after: { errors: 0 } }).check(faultFree).valid).toBe('unknown');
  });

  test('passes at exactly the error limit', () => {
    const history = historyOf({ operations: [...operations.slice(0, 99), info('write', 1, 950, 951)] });
    expect(slo({ baseline: { errors: 0.01 } }).check(history).valid).toBe('valid');
  });

  test('counts neither a failed precondition nor a cut-off operation as an error', () => {
    const operations = [
      fail('cas', [1, 2], 0, 1, {}, 'precondition'),
      ok('read', null, 1, 2, 3),
      open('read', null, 3),
    ];
    expect(slo({ baseline: { errors: 0 } }).check(historyOf({ operations })).valid).toBe('valid');
  });

  test('rejects an unknown option', () => {
    expect(() => slo({ baseline: { p99: 50 } } as object)).toThrow('`p99`');
    expect(() => limits({ fault: {} } as object)).toThrow('Unknown option `fault` for the checker `limits`.');
  });

  test('the preset `limits` names the baseline `calm` in its options and details', () => {
    expect(limits({ calm: { p99Ms: 9 } }).check(run)).toMatchObject({
      checker: 'limits',
      anomalies: [{ name: 'too-slow' }],
      details: { calm: { operations: 100, errors: 0, p99Ms: 9.8 } },
    });
  });
});

import { describe, expect, test } from 'vitest';
import { fail, fault, historyOf, info, ok } from '../lib/history.fixture.ts';
import { limits } from './limits.ts';

/** A hundred answers of 1 to 100 ms each, and one fault from 1 s to 2 s under which half of all fail. */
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

describe('limits', () => {
  test('tell what clients got in each phase, whether or not there is a limit', () => {
    const { valid, summary, measured } = limits().check(run);
    expect([valid, measured]).toEqual(['valid', true]);
    expect(summary).toBe(
      'in calm 0.0 % errors, 99 % within 9.8 ms; under faults 50.0 % errors, 99 % within 9.9 ms; after faults 0.0 % errors, 99 % within 9.8 ms',
    );
  });

  test.each([
    [{ calm: { p99Ms: 9 } }, 'too-slow', '99 % of the answers came within 9.8 ms in calm, and it may be 9.0 ms'],
    [{ faults: { errors: 0.4 } }, 'too-many-errors', '50.0 % of the operations failed under faults, and 40.0 % may'],
  ])('convict of what is over them: %j', (options, anomaly, because) => {
    expect(limits(options).check(run)).toMatchObject({ valid: 'invalid', anomalies: [{ name: anomaly, because }] });
  });

  test('acquit of what is within them, and do not know where nobody asked', () => {
    const within = { calm: { errors: 0, p99Ms: 10 }, faults: { errors: 0.5 }, after: { errors: 0 } };
    expect(limits(within).check(run).valid).toBe('valid');
    const calm = historyOf({ operations: operations.slice(0, 100) });
    expect(limits({ after: { errors: 0 } }).check(calm)).toMatchObject({ valid: 'unknown' });
  });

  test('a compare-and-set that expected something else was answered', () => {
    const operations = [fail('cas', [1, 2], 0, 1, {}, 'precondition'), ok('read', null, 1, 2, 3)];
    const answered = historyOf({ operations });
    expect(limits({ calm: { errors: 0 } }).check(answered).valid).toBe('valid');
  });

  test('a limit that there is not is refused', () => {
    // As in a config file, which nobody compiles.
    const typed = { calm: { p99: 50 } } as object;
    expect(() => limits(typed)).toThrow('The checker `limits` knows no `p99`.');
    expect(() => limits({ fault: {} } as object)).toThrow('knows no `fault`');
  });
});

// The relaxed search and the saturation scan must never report a false violation. They are most at risk on histories
// with many lost operations and unobserved outputs.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sampled } from '../../../../test/testing/sample.ts';
import { type CasRegisterInput, casRegister } from '../models/cas-register.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import type { Operation } from '../types.ts';
import { buildProblem } from './problem.ts';
import { relaxedSearch } from './relaxed.ts';
import { findSaturation } from './saturation.ts';

type Cell = number | null;
type Asked = Operation<CasRegisterInput<Cell>, Cell | boolean>;

const value = fc.integer({ min: 0, max: 2 });
const input: fc.Arbitrary<CasRegisterInput<Cell>> = fc.oneof(
  fc.record({ action: fc.constant('read' as const) }),
  fc.record({ action: fc.constant('write' as const), value }),
  fc.record({ action: fc.constant('cas' as const), from: value, to: value }),
);

/** Three in eight operations are lost, and some outputs are unobserved. */
const operation: fc.Arbitrary<Asked> = fc
  .record({
    input,
    call: fc.nat(11),
    takes: fc.nat(6),
    isLost: fc.integer({ min: 0, max: 7 }).map((roll) => roll < 3),
    isSeen: fc.integer({ min: 0, max: 4 }).map((roll) => roll > 0),
    read: fc.option(value, { freq: 8 }),
    swapped: fc.boolean(),
  })
  .map(({ input: entry, call, takes, isLost, isSeen, read, swapped }) => ({
    process: 0,
    input: entry,
    call,
    ...(isLost ? {} : { return: call + takes }),
    ...(isLost || !isSeen || entry.action === 'write' ? {} : { output: entry.action === 'read' ? read : swapped }),
  }));

const runs = 20 * Number(process.env.PORCUPINE_RUNS ?? sampled(50));

describe.each([
  ['a failed compare-and-set saw another value', 'observation'],
  ['a failed compare-and-set did not happen', 'nothing'],
] as const)('%s', (_, failedCas) => {
  const model = casRegister<Cell>({ initial: null, failedCas });

  it('refutes only non-linearizable histories', async () => {
    const violation = { relaxed: 0, free: 0 };
    await fc.assert(
      fc.property(fc.array(operation, { minLength: 3, maxLength: 10, size: 'max' }), (operations) => {
        const problem = buildProblem(model, operations, { pruned: true });
        const saturation = findSaturation(problem);
        if (saturation === undefined) return;
        const isRelaxed = relaxedSearch(problem, saturation).run(5000) === false;
        const isFree = saturation.stuck >= 0;
        if (isRelaxed) violation.relaxed++;
        if (isFree) violation.free++;
        if (isRelaxed || isFree) expect(isLinearizable(model, operations)).toBe(false);
      }),
      { numRuns: runs },
    );
    expect(Math.min(violation.relaxed, violation.free)).toBeGreaterThan(runs / 100);
  });

  it('accepts an unobserved compare-and-set that is the only source of a state', () => {
    const cas = (from: number, to: number, call: number, end?: number, output?: boolean): Asked => ({
      process: 0,
      input: { action: 'cas', from, to },
      call,
      ...(end === undefined ? {} : { return: end }),
      ...(output === undefined ? {} : { output }),
    });
    const write = (entry: number, call: number): Asked => ({
      process: 0,
      input: { action: 'write', value: entry },
      call,
    });
    const read = (entry: number, call: number, end: number): Asked => ({
      process: 0,
      input: { action: 'read' },
      output: entry,
      call,
      return: end,
    });
    const cases: readonly Asked[][] = [
      [cas(0, 2, 9, 14, true), write(1, 7), read(2, 7, 11), cas(0, 1, 6), read(2, 1, 1), write(2, 1), cas(2, 0, 8, 13)],
      [cas(2, 1, 0), write(2, 0), cas(2, 0, 1, 2), read(0, 3, 4)],
    ];
    for (const operations of cases) {
      expect(isLinearizable(model, operations)).toBe(true);
      const problem = buildProblem(model, operations, { pruned: true });
      const saturation = findSaturation(problem);
      if (saturation === undefined) continue;
      expect(saturation.stuck).toBe(-1);
      expect(relaxedSearch(problem, saturation).run(5000)).not.toBe(false);
    }
  });
});

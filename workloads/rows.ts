/**
 * Rows with an indexed numeric column, accessed by key and by range. Each row must be linearizable, and every range query
 * must agree with the rows (`checkers/consistency/rows.ts`).
 *
 * Actions:
 * - `write`: the key names the row. Input: its number, or null to delete it. Output: ignored.
 * - `read`: the key names the row. Input: null. Output: its number, or null.
 * - `find`: Input: `[from, to]`. Output: `[number, row]` of every row in the range according to the index, ascending.
 */

import { linearizable } from '../checkers/consistency/linearizable.ts';
import { rows as rowsChecker } from '../checkers/consistency/rows.ts';
import type { Generator, Step } from '../harness/core/generators/generator.ts';
import { concat, stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { Invocation } from '../harness/core/model/types.ts';
import { type BoundaryDraw, boundariesOf } from './lib/boundaries.ts';
import { askEachNode } from './lib/final-reads.ts';
import { drawKey, finalReads, keyed, keyName, skewOf } from './lib/keys.ts';
import { type DistributionOptions, type FinalReadOptions, numberOption } from './lib/options.ts';

export interface RowsOptions extends DistributionOptions, FinalReadOptions {
  /** The number of rows. Default: 40. */
  readonly rows?: number;
  /** The share of operations that are reads by key, from 0 to 1. Default: 0.2. */
  readonly readShare?: number;
  /** The share of operations that are range queries, from 0 to 1. Default: 0.2. */
  readonly findShare?: number;
  /** The share of writes that delete the row, from 0 to 1. Default: 0.15. */
  readonly removeShare?: number;
  /**
   * The share of writes that give a row its last number again, another row's number, 0 or the largest number, and of range
   * queries that end at or next to a row's number. With 0, no number is written twice. Default: 0.25.
   */
  readonly boundaryShare?: number;
}

export const rows = defineWorkload({
  name: 'rows',
  about: 'Writes, deletes and queries indexed rows. Checks that the index agrees with the table.',
  generator: (plan) => stagger(plan.rate, operations(shapeOf(plan), 1, new Array(rowsIn(plan)).fill(0))),
  keys: keyed((plan) => rowsIn(plan)),
  final: (plan) =>
    concat(askEachNode(plan, { action: 'find', input: everything }), finalReads(plan, { total: rowsIn(plan) })),
  checkers: () => [rowsChecker(), linearizable({ model: 'register', except: ['find'] })],
});

/** The range over which numbers are scattered. It is prime, so `numberOf` does not repeat before it has used them all. */
const numbers = 99_991;
const everything = [0, numbers];
const rangeWidth = Math.floor(numbers / 4);
const numberOf = (count: number): number => (count * 61_803) % numbers;

interface Shape {
  readonly rows: number;
  readonly readShare: number;
  readonly findShare: number;
  readonly removeShare: number;
  readonly skew: Skew;
  readonly boundary: BoundaryDraw;
}

const rowsIn = ({ options }: WorkloadPlan): number => numberOption(options, 'rows', 40, 1);

const shapeOf = (plan: WorkloadPlan): Shape => ({
  rows: rowsIn(plan),
  readShare: numberOption(plan.options, 'readShare', 0.2),
  findShare: numberOption(plan.options, 'findShare', 0.2),
  removeShare: numberOption(plan.options, 'removeShare', 0.15),
  skew: skewOf(plan.options),
  boundary: boundariesOf(plan, 0.25),
});

/** @param written the last number written to each row, even if the row has been deleted since */
function operations(shape: Shape, count: number, written: readonly number[]): Generator {
  return {
    next(context) {
      const { random, free } = context;
      const { place } = drawKey(shape.skew, context, shape.rows);
      const key = keyName(place);
      const own = written[place] ?? 0;
      const invoke = (invocation: Invocation, after = written): Step => ({
        kind: 'invoke',
        invocation,
        thread: random.pick(free),
        next: operations(shape, count + 1, after),
      });
      const draw = random.unit();
      if (draw < shape.readShare) return invoke({ action: 'read', input: null, key });
      if (draw < shape.readShare + shape.findShare) {
        const from = random.int(0, numbers - 1);
        return invoke({ action: 'find', input: shape.boundary(() => rangesAt(own)) ?? [from, from + rangeWidth] });
      }
      if (random.chance(shape.removeShare)) return invoke({ action: 'write', input: null, key });
      const neighbour = written[(place + 1) % shape.rows] ?? 0;
      const input = shape.boundary(() => [own, own, neighbour, 0, numbers]) ?? numberOf(count);
      return invoke({ action: 'write', input, key }, written.with(place, input));
    },
  };
}

/** Ranges that just include the number, ranges that just exclude it, and the range of all numbers. */
const rangesAt = (number: number): readonly (readonly number[])[] => [
  [number, number],
  [number, number + rangeWidth],
  [Math.max(0, number - rangeWidth), number],
  [number + 1, number + rangeWidth],
  [Math.max(0, number - rangeWidth), Math.max(0, number - 1)],
  everything,
];

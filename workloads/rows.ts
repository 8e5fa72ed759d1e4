/**
 * Rows with an indexed numeric column, accessed by key and by range. Each row must be linearizable, and every range query
 * must agree with the rows (`checkers/consistency/rows.ts`). No number is written twice.
 *
 * Actions:
 * - `write`: the key names the row. Input: its number, or null to delete it. Output: ignored.
 * - `read`: the key names the row. Input: null. Output: its number, or null.
 * - `find`: Input: `[from, to]`. Output: `[number, row]` of every row in the range according to the index, ascending.
 */
import { linearizable } from '../checkers/consistency/linearizable.ts';
import { rows as rowsChecker } from '../checkers/consistency/rows.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { concat, stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Invocation, JsonObject } from '../harness/core/model/types.ts';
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
}

export const rows = defineWorkload({
  name: 'rows',
  about: 'Writes, deletes and queries indexed rows. Checks that the index agrees with the table.',
  generator: (plan) => stagger(plan.rate, operations(shapeOf(plan.options), 1)),
  keys: keyed(({ options }) => shapeOf(options).rows),
  final: (plan) =>
    concat(
      askEachNode(plan, { action: 'find', input: everything }),
      finalReads(plan, { total: shapeOf(plan.options).rows }),
    ),
  checkers: () => [rowsChecker(), linearizable({ model: 'register', except: ['find'] })],
});

/** The range over which numbers are scattered. It is prime, so `numberOf` does not repeat before it has used them all. */
const numbers = 99_991;
const everything = [0, numbers];
const numberOf = (count: number): number => (count * 61_803) % numbers;

interface Shape {
  readonly rows: number;
  readonly readShare: number;
  readonly findShare: number;
  readonly removeShare: number;
  readonly skew: Skew;
}

const shapeOf = (options: JsonObject): Shape => ({
  rows: numberOption(options, 'rows', 40, 1),
  readShare: numberOption(options, 'readShare', 0.2),
  findShare: numberOption(options, 'findShare', 0.2),
  removeShare: numberOption(options, 'removeShare', 0.15),
  skew: skewOf(options),
});

function operations(shape: Shape, count: number): Generator {
  return {
    next(context) {
      const { random, free } = context;
      const key = keyName(drawKey(shape.skew, context, shape.rows).place);
      const draw = random.unit();
      const invocation = ((): Invocation => {
        if (draw < shape.readShare) return { action: 'read', input: null, key };
        if (draw < shape.readShare + shape.findShare) {
          const from = random.int(0, numbers - 1);
          return { action: 'find', input: [from, from + Math.floor(numbers / 4)] };
        }
        return { action: 'write', input: random.chance(shape.removeShare) ? null : numberOf(count), key };
      })();
      const next = operations(shape, count + 1);
      return { kind: 'invoke', invocation, thread: random.pick(free), next };
    },
  };
}

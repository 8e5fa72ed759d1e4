/**
 * Rows with a number in an indexed column: they are written, changed, removed and read by their key, and found by their number.
 *
 * Actions: `write` (key: the row; input: its number, or null to remove it), `read` (output: the number, or null), and `find`
 * (input: `[from, to]`; output: `[number, row]` of every row within, smallest number first, as the index tells it). No number is
 * written twice. Rows are linearizable one by one, and every search agrees with what they held (`checkers/consistency/rows.ts`).
 *
 * Options: `rows` (40), `readShare` (0.2), `findShare` (0.2), `removeShare` (0.15).
 */
import { linearizable } from '../checkers/consistency/linearizable.ts';
import { rows as rowsChecker } from '../checkers/consistency/rows.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { concat, stagger, transform } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Invocation, JsonObject } from '../harness/core/model/types.ts';
import { defined } from '../harness/core/util/defined.ts';
import { drawKey, finalReads, keyed, keyName, skewOf } from './lib/keys.ts';
import { numberOption } from './lib/options.ts';

export const rows = defineWorkload({
  name: 'rows',
  about: 'rows that are written and removed, and found by an indexed number: the index has to agree with the table',
  generator: (plan) => stagger(plan.rate, operations(shapeOf(plan.options), 1)),
  keys: keyed(({ options }) => shapeOf(options).rows),
  final: (plan) => {
    const all = (total: number): Generator =>
      finalReads(plan, { live: total, operationsPerKey: Number.POSITIVE_INFINITY, total });
    const search = ({ node }: Invocation): Invocation => ({ action: 'find', input: everything, ...defined({ node }) });
    return concat(transform(search, all(1)), all(shapeOf(plan.options).rows));
  },
  checkers: () => [rowsChecker(), linearizable({ model: 'register', except: ['find'] })],
});

/** Numbers are spread over so many, so that they come in no order. A prime: no two of that many in a row are the same. */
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

/**
 * Transactions of a few steps over several keys, which read them and write to them: what `txn-list-append` and
 * `txn-rw-register` share.
 *
 * Options: `keys` (live at one time, 3), `writesPerKey` (32, then a fresh key takes its place), `minLength` (1) and
 * `maxLength` (4) of a transaction, `readShare` (0.5), `consistency` (what must hold: `strict-serializable`; of several, with
 * commas between, each), and `distribution` (`keys.ts`).
 */
import type { Generator } from '../../harness/core/generators/generator.ts';
import { stagger, transform } from '../../harness/core/generators/generators.ts';
import type { Skew } from '../../harness/core/generators/skew.ts';
import type { Workload, WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Json, JsonObject } from '../../harness/core/model/types.ts';
import { drawKey, finalReads, type KeyPlan, keyName, skewOf } from './keys.ts';
import { numberOption, stringOption } from './options.ts';

/** The word for a write, in a step `[word, key, value]`; a read is `['r', key, null]`. */
type Verb = 'append' | 'w';

/** Load, keys and last reads of a workload whose only action is `txn`. */
export const transactionsOf = (verb: Verb): Required<Pick<Workload, 'generator' | 'keys' | 'final'>> => ({
  generator: (plan) => stagger(plan.rate, transactions(verb, shapeOf(plan.options), keysFor(plan))),
  keys: {
    count: (plan) => keysFor(plan).live,
    of: ({ input }) => (input as readonly (readonly [string, string, Json])[]).map(([, key]) => key),
  },
  final: (plan) =>
    transform(
      ({ key = '', ...rest }) => ({ ...rest, action: 'txn', input: [['r', key, null]] }),
      finalReads(plan, keysFor(plan)),
    ),
});

/** The levels that must hold, each to be judged by itself. */
export const levelsOf = (options: JsonObject): readonly string[] =>
  stringOption(options, 'consistency', 'strict-serializable').split(',');

interface Shape {
  readonly minLength: number;
  readonly maxLength: number;
  readonly readShare: number;
  readonly skew: Skew;
}

function shapeOf(options: JsonObject): Shape {
  const minLength = numberOption(options, 'minLength', 1, 1);
  return {
    minLength,
    maxLength: numberOption(options, 'maxLength', Math.max(minLength, 4), minLength),
    readShare: numberOption(options, 'readShare', 0.5),
    skew: skewOf(options),
  };
}

/** `operationsPerKey` are writes here: a read makes no list longer. */
function keysFor({ options, rate, duration }: WorkloadPlan): KeyPlan {
  const { minLength, maxLength, readShare } = shapeOf(options);
  const live = numberOption(options, 'keys', 3, 1);
  const operationsPerKey = numberOption(options, 'writesPerKey', 32, 1);
  const appends = ((rate * duration) / 1e9) * ((minLength + maxLength) / 2) * Math.max(0, 1 - readShare);
  return { live, operationsPerKey, total: live + Math.floor(appends / operationsPerKey) };
}

interface LiveKey {
  readonly name: string;
  /** The last value that was written: from 1 on. */
  readonly value: number;
}

/** The transactions without their times: as many as are asked for. */
function transactions(verb: Verb, shape: Shape, keys: KeyPlan): Generator {
  const live = Array.from({ length: keys.live }, (_, index): LiveKey => ({ name: keyName(index), value: 0 }));
  return following({ verb, shape, keys }, live, keys.live);
}

interface Plan {
  readonly verb: Verb;
  readonly shape: Shape;
  readonly keys: KeyPlan;
}

function following(plan: Plan, before: readonly LiveKey[], madeBefore: number): Generator {
  const { verb, shape, keys } = plan;
  return {
    next(context) {
      const { random, free } = context;
      const live = [...before];
      let made = madeBefore;
      const length = random.int(shape.minLength, shape.maxLength);
      const steps = Array.from({ length }, (): Json => {
        const { place, hot } = drawKey(shape.skew, context, live.length);
        const { name, value } = live[place] as LiveKey;
        if (random.chance(shape.readShare)) return ['r', name, null];
        const spent = !hot && value + 1 >= keys.operationsPerKey && made < keys.total;
        live[place] = spent ? { name: keyName(made), value: 0 } : { name, value: value + 1 };
        if (spent) made += 1;
        return [verb, name, value + 1];
      });
      return {
        kind: 'invoke',
        invocation: { action: 'txn', input: steps },
        // Any free thread, not the first: threads are bound to nodes, and all nodes must be asked.
        thread: random.pick(free),
        next: following(plan, live, made),
      };
    },
  };
}

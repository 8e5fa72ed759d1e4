/** Generates short read-write transactions over several keys, for `txn-list-append` and `txn-rw-register`. */
import type { Generator } from '../../harness/core/generators/generator.ts';
import { stagger, transform } from '../../harness/core/generators/generators.ts';
import type { Skew } from '../../harness/core/generators/skew.ts';
import type { Workload, WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Invocation, Json, JsonObject } from '../../harness/core/model/types.ts';
import { drawKey, finalReadsOfUsedKeys, isHot, type KeyPlan, keyName, longestStretch, skewOf } from './keys.ts';
import { followWrites, keepsWrites, type LastWrite, noWriteIn } from './last-write.ts';
import { type DistributionOptions, type FinalReadOptions, numberOption, stringOption } from './options.ts';
import { type ReadOnlyClientOptions, withReadOnlyClients } from './read-only-clients.ts';

export interface TransactionOptions extends DistributionOptions, FinalReadOptions, ReadOnlyClientOptions {
  /** The number of keys in use at a time. Default: 3. */
  readonly keys?: number;
  /** A key is replaced by a new one after this many writes. Default: 32. */
  readonly writesPerKey?: number;
  /** Minimum steps per transaction. Default: 1. */
  readonly minLength?: number;
  /** Maximum steps per transaction. Default: 4, or `minLength` if that is larger. */
  readonly maxLength?: number;
  /** The share of steps that are reads, from 0 to 1. Default: 0.5. */
  readonly readShare?: number;
  /** The isolation levels to check, separated by commas. Default: `strict-serializable`. */
  readonly consistency?: string;
}

/** The verb of a write step `[verb, key, value]`. A read step is `['r', key, null]`. */
type Verb = 'append' | 'w';

type Steps = readonly (readonly [verb: string, key: string, value: Json])[];

const keysOfTransaction = ({ input }: Invocation): readonly string[] => (input as Steps).map(([, key]) => key);

function readInstead(invocation: Invocation): Invocation | undefined {
  const steps = invocation.input as Steps;
  if (steps.every(([verb]) => verb === 'r')) return undefined;
  return { ...invocation, input: steps.map(([, key]) => ['r', key, null]) };
}

/** The load, keys and final reads of a workload whose only action is `txn`. */
export const transactionsOf = (verb: Verb): Required<Pick<Workload, 'generator' | 'keys' | 'final'>> => ({
  generator(plan) {
    const load = transactions(verb, plan);
    return stagger(plan.rate, withReadOnlyClients(plan.options, readInstead, load));
  },
  keys: { count: (plan) => keysFor(plan).live, of: keysOfTransaction },
  final: (plan) =>
    transform(
      ({ key = '', ...rest }) => ({ ...rest, action: 'txn', input: [['r', key, null]] }),
      finalReadsOfUsedKeys(plan, keysFor(plan), keysOfTransaction),
    ),
});

/** The isolation levels to check. Each gets its own checker. */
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

/** Only writes count toward `operationsPerKey`, because reads do not lengthen a list. */
function keysFor({ options, rate, duration, checksLosses }: WorkloadPlan): KeyPlan {
  const { minLength, maxLength, readShare } = shapeOf(options);
  const live = numberOption(options, 'keys', 3, 1);
  const operationsPerKey = numberOption(options, 'writesPerKey', 32, 1);
  const appends = ((rate * duration) / 1e9) * ((minLength + maxLength) / 2) * Math.max(0, 1 - readShare);
  const stretch = checksLosses ? longestStretch : 1;
  return { live, operationsPerKey, total: live + Math.floor((stretch * appends) / operationsPerKey) };
}

interface LiveKey {
  readonly name: string;
  /** The last value written. Values count up from 1. */
  readonly value: number;
}

/** An endless, unpaced stream of transactions. */
function transactions(verb: Verb, plan: WorkloadPlan): Generator {
  const keys = keysFor(plan);
  const coversLosses = verb === 'w' && keepsWrites(plan);
  const live = Array.from({ length: keys.live }, (_, index): LiveKey => ({ name: keyName(index), value: 0 }));
  return following({ verb, shape: shapeOf(plan.options), keys, coversLosses }, live, keys.live, noWriteIn(plan));
}

interface Plan {
  readonly verb: Verb;
  readonly shape: Shape;
  readonly keys: KeyPlan;
  /** Whether a write could cover up the loss of an earlier one, which a checker looks for. */
  readonly coversLosses: boolean;
}

function following(plan: Plan, before: readonly LiveKey[], createdBefore: number, lastWrite: LastWrite): Generator {
  const { verb, shape, keys } = plan;
  return {
    next(context) {
      const { random, free } = context;
      const live = [...before];
      let created = createdBefore;
      const length = random.int(shape.minLength, shape.maxLength);
      const steps = Array.from({ length }, (): Json => {
        const { place, hot } = drawKey(shape.skew, context, live.length);
        const { name, value } = live[place] as LiveKey;
        if (random.chance(shape.readShare)) return ['r', name, null];
        const retire = !hot && value + 1 >= keys.operationsPerKey && created < keys.total;
        live[place] = retire ? { name: keyName(created), value: 0 } : { name, value: value + 1 };
        if (retire) created += 1;
        return [verb, name, value + 1];
      });
      return {
        kind: 'invoke',
        invocation: { action: 'txn', input: steps },
        // A random free thread: threads are bound to nodes, and every node must get requests.
        thread: random.pick(free),
        next: following(plan, live, created, lastWrite),
      };
    },
    update(event) {
      if (!plan.coversLosses) return this;
      const written = (event.invocation.input as Steps).findLast(([stepVerb]) => stepVerb !== 'r')?.[1];
      const { last, retired } = followWrites(lastWrite, event, written);
      const place = before.findIndex(({ name }) => name === retired);
      if (place < 0 || isHot(shape.skew, place) || createdBefore >= keys.total)
        return following(plan, before, createdBefore, last);
      return following(plan, before.with(place, { name: keyName(createdBefore), value: 0 }), createdBefore + 1, last);
    },
  };
}

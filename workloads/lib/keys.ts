/** Key handling for workloads with several objects: how keys are chosen, retired, and read at the end. */
import type { Generator, GeneratorContext } from '../../harness/core/generators/generator.ts';
import { drawRank, type Skew } from '../../harness/core/generators/skew.ts';
import type { Workload, WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Invocation, JsonObject } from '../../harness/core/model/types.ts';
import { isSimulated, readKeys } from './final-reads.ts';
import { choiceOption, numberOption } from './options.ts';

export interface KeyPlan {
  /** The number of keys in use at a time. */
  readonly live: number;
  /** A key is replaced by a new one after this many operations. */
  readonly operationsPerKey: number;
  /** The keys are `k0` to `k<total - 1>`. If the load is heavier than planned, the last ones are never retired. */
  readonly total: number;
}

/** A load that waits for recovery after each fault lasts much longer than planned. Spare keys cost nothing: they are not read. */
export const longestStretch = 30;

/** Keys are checked one at a time, at a cost that grows faster than their history. Retiring them keeps the check cheap. */
export function keysOf(plan: WorkloadPlan, defaults: { live: number; operationsPerKey: number }): KeyPlan {
  const live = numberOption(plan.options, 'keys', defaults.live, 1);
  const operationsPerKey = numberOption(plan.options, 'operationsPerKey', defaults.operationsPerKey, 1);
  const stretch = plan.soFar?.().header.load?.recoverWithin === undefined ? 1 : longestStretch;
  const expected = (stretch * plan.rate * plan.duration) / 1e9;
  return { live, operationsPerKey, total: live + Math.floor(expected / operationsPerKey) };
}

export const keyName = (index: number): string => `k${index}`;

const keyNames = (count: number): string[] => Array.from({ length: count }, (_, index) => keyName(index));

/** Reads the options `distribution`, `exponent` and `hotShare`. */
export function skewOf(options: JsonObject): Skew {
  const kind = choiceOption(options, 'distribution', ['uniform', 'zipf', 'hot'], 'uniform');
  if (kind === 'zipf') return { kind, exponent: numberOption(options, 'exponent', 1) };
  return kind === 'hot' ? { kind, share: Math.min(1, numberOption(options, 'hotShare', 0.5)) } : { kind };
}

/** Draws the index (`place`) of one of `count` keys. `hot` marks the hottest key of a skewed draw, which must not be retired. */
export function drawKey(skew: Skew, context: GeneratorContext, count: number): { place: number; hot: boolean } {
  const current = context.skew ?? skew;
  const place = drawRank(current, count, context.random);
  return { place, hot: isHot(current, place) };
}

export const isHot = ({ kind }: Skew, place: number): boolean => place === 0 && kind !== 'uniform';

const keyField = ({ key }: Invocation): readonly string[] => (key === undefined ? [] : [key]);

/** `Workload.keys` for workloads whose operations name one key in their `key` field. */
export const keyed = (count: (plan: WorkloadPlan) => number): NonNullable<Workload['keys']> => ({
  count,
  of: keyField,
});

/** The keys that the load used. A system that cannot keep up with the requested rate uses far fewer than were planned. */
export function usedKeys({ soFar }: WorkloadPlan, { total }: KeyPlan, keysIn = keyField): string[] {
  if (soFar === undefined) return keyNames(total);
  const used = new Set(soFar().operations.flatMap((operation) => keysIn(operation)));
  return keyNames(total).filter((key) => used.has(key));
}

/** Final reads of a fixed set of keys. */
export const finalReads = (
  plan: WorkloadPlan,
  { total }: Partial<KeyPlan> & Pick<KeyPlan, 'total'>,
  nodes = plan.nodes,
): Generator => readKeys(plan, () => keyNames(total), nodes);

/**
 * Final reads of the keys that the load used. In the simulator all planned keys are read, because that takes no real
 * time, unless the reads may be repeated to find a loss.
 */
export const finalReadsOfUsedKeys = (plan: WorkloadPlan, keys: KeyPlan, keysIn = keyField): Generator =>
  isSimulated(plan) && plan.checksLosses !== true
    ? finalReads(plan, keys)
    : readKeys(plan, () => usedKeys(plan, keys, keysIn));

/**
 * Keys that live for a while and are then replaced, and the reads of all of them at the end. Shared by the workloads over
 * several objects.
 *
 * The keys of a run are known before it begins (`keysOf`), however many of them the load then touches.
 * So the final reads need no memory of the main phase, and both phases stay pure.
 */
import type { Generator, GeneratorContext, Step } from '../../harness/core/generators/generator.ts';
import { drawRank, type Skew } from '../../harness/core/generators/skew.ts';
import type { Workload, WorkloadPlan } from '../../harness/core/model/target.ts';
import type { JsonObject, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { choiceOption, numberOption } from './options.ts';

/** How many keys are in use at any one time, and how many operations each gets before a fresh one takes its place. */
export interface KeyPlan {
  readonly live: number;
  readonly operationsPerKey: number;
  /** `k0` … `k<total-1>`; the last ones are kept when the load turns out heavier than planned. */
  readonly total: number;
}

/** A key's histories are checked one by one, and checking costs more than linearly: short lives keep it cheap. */
export function keysOf(plan: WorkloadPlan, defaults: { live: number; operationsPerKey: number }): KeyPlan {
  const live = numberOption(plan.options, 'keys', defaults.live, 1);
  const operationsPerKey = numberOption(plan.options, 'operationsPerKey', defaults.operationsPerKey, 1);
  const expected = (plan.rate * plan.duration) / 1e9;
  return { live, operationsPerKey, total: live + Math.floor(expected / operationsPerKey) };
}

export const keyName = (index: number): string => `k${index}`;

/**
 * Options of every workload with keys: `distribution` (`uniform`; `zipf`, with `exponent`, 1; `hot`, with `hotShare` of all
 * operations on one key, 0.5). A hot key is not replaced by a fresh one: a celebrity does not change its name.
 */
export function skewOf(options: JsonObject): Skew {
  const kind = choiceOption(options, 'distribution', ['uniform', 'zipf', 'hot'], 'uniform');
  if (kind === 'zipf') return { kind, exponent: numberOption(options, 'exponent', 1) };
  return kind === 'hot' ? { kind, share: Math.min(1, numberOption(options, 'hotShare', 0.5)) } : { kind };
}

/** Which of so many keys comes next, and whether it is the hottest of a skewed draw. */
export function drawKey(skew: Skew, context: GeneratorContext, count: number): { place: number; hot: boolean } {
  const now = context.skew ?? skew;
  const place = drawRank(now, count, context.random);
  return { place, hot: place === 0 && now.kind !== 'uniform' };
}

/** `Workload.keys` where an operation has one key and says which. */
export const keyed = (count: (plan: WorkloadPlan) => number): NonNullable<Workload['keys']> => ({
  count,
  of: ({ key }) => (key === undefined ? [] : [key]),
});

/** How often a final read is asked again of the same node when it got no answer, and how long it waits before. */
const attempts = 5;
const pause: Nanos = 200_000_000;

interface Reading {
  readonly key: string;
  readonly node: NodeId;
  readonly attempt: number;
  readonly notBefore: Nanos;
}

/** Reads every key of the run through every node; a read without an answer is asked again, and all are recorded. */
export function finalReads(plan: WorkloadPlan, keys: KeyPlan, nodes: readonly NodeId[] = plan.nodes): Generator {
  const readings: Reading[] = [];
  for (let index = 0; index < keys.total; index++) {
    for (const node of nodes) readings.push({ key: keyName(index), node, attempt: 1, notBefore: 0 });
  }
  return reading(readings, []);
}

function reading(waiting: readonly Reading[], running: readonly Reading[]): Generator {
  return {
    next(context): Step {
      const due = waiting.findIndex(({ notBefore }) => notBefore <= context.now);
      if (due < 0) {
        if (waiting.length === 0 && running.length === 0) return { kind: 'done' };
        if (waiting.length === 0) return { kind: 'wait', next: this };
        return { kind: 'wait', until: Math.min(...waiting.map(({ notBefore }) => notBefore)), next: this };
      }
      const chosen = waiting[due] as Reading;
      const rest = due === 0 ? waiting.slice(1) : [...waiting.slice(0, due), ...waiting.slice(due + 1)];
      return {
        kind: 'invoke',
        invocation: { action: 'read', input: null, key: chosen.key, node: chosen.node },
        next: reading(rest, [...running, chosen]),
      };
    },
    update({ invocation, completion, at }) {
      const index = running.findIndex(({ key, node }) => key === invocation.key && node === invocation.node);
      if (index < 0) return this;
      const { key, node, attempt } = running[index] as Reading;
      const rest = [...running.slice(0, index), ...running.slice(index + 1)];
      if (completion.type === 'ok' || attempt >= attempts) return reading(waiting, rest);
      return reading([...waiting, { key, node, attempt: attempt + 1, notBefore: at + pause }], rest);
    },
  };
}

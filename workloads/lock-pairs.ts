/**
 * Critical sections that need two locks, like a transfer between accounts. Each thread acquires both locks in turn, writes
 * to both resources, and releases the locks. Threads that acquire the same locks in opposite order wait for each other.
 * A thread that fails to get a lock releases what it holds and starts over.
 *
 * Actions:
 * - `acquire`: the key names the lock. Input: the lease duration in ms. Output: `{ token, ttlMs, waitedMs }`, as in `lock`.
 * - `write`: Input: a number that is unique in the run. Output: as in `lock`.
 * - `release`: Input: null. Output: ignored.
 * - `read`: final read of the resource. Input: null. Output: `[token, value]` of every accepted write, in order.
 */
import { deadlock } from '../checkers/coordination/deadlock.ts';
import { mutualExclusion } from '../checkers/coordination/mutual-exclusion.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { NodeId } from '../harness/core/model/types.ts';
import type { Random } from '../harness/core/util/random.ts';
import { nodesOf } from './calls.ts';
import { finalReads, keyName } from './lib/keys.ts';
import { type FinalReadOptions, numberOption, stringOption } from './lib/options.ts';

export interface LockPairsOptions extends FinalReadOptions {
  /** The number of locks, at least 2. Default: 3. */
  readonly keys?: number;
  /** The lease duration to request, in ms. Default: 600. */
  readonly ttlMs?: number;
  /** Always acquires the lower-numbered lock first, which rules out circular waits. Default: false. */
  readonly ordered?: boolean;
  /** The role of the nodes that hold locks. Default: `holder`. */
  readonly holder?: string;
  /** The role of the nodes that store the guarded resources. Default: `resource`. */
  readonly resource?: string;
}

export const lockPairs = defineWorkload({
  name: 'lock-pairs',
  about: 'Acquires two locks in turn and writes under both. Checks mutual exclusion and detects deadlock.',
  generator: (plan) => {
    const sections: Sections = {
      keys: keysIn(plan),
      ttlMs: numberOption(plan.options, 'ttlMs', 600, 1),
      isOrdered: plan.options.ordered === true,
      holders: nodesOf(plan, stringOption(plan.options, 'holder', 'holder')),
    };
    return stagger(plan.rate, operationsOf(sections, new Map(), 1));
  },
  final: (plan) => {
    const resources = nodesOf(plan, stringOption(plan.options, 'resource', 'resource'));
    return finalReads(plan, { total: keysIn(plan) }, resources);
  },
  checkers: () => [mutualExclusion(), deadlock()],
});

const keysIn = ({ options }: WorkloadPlan): number => numberOption(options, 'keys', 3, 2);

interface Sections {
  readonly keys: number;
  readonly ttlMs: number;
  readonly isOrdered: boolean;
  readonly holders: readonly NodeId[];
}

interface Task {
  readonly action: 'acquire' | 'write' | 'release';
  readonly key: string;
}

/** A thread's remaining tasks, and the locks that it releases afterwards. */
interface Section {
  readonly tasks: readonly Task[];
  readonly held: readonly string[];
}

function newSection({ keys, isOrdered }: Sections, random: Random): Section {
  const first = random.int(0, keys - 1);
  const second = (first + random.int(1, keys - 1)) % keys;
  const pair = isOrdered ? [Math.min(first, second), Math.max(first, second)] : [first, second];
  const names = pair.map(keyName);
  const all = (action: Task['action']): readonly Task[] => names.map((key) => ({ action, key }));
  return { tasks: [...all('acquire'), ...all('write')], held: [] };
}

const operationsOf = (sections: Sections, inside: ReadonlyMap<number, Section>, value: number): Generator => ({
  next({ random, free }) {
    const thread = random.pick(free);
    const section = inside.get(thread) ?? newSection(sections, random);
    const { action, key } = section.tasks[0] ?? { action: 'release', key: section.held.at(-1) as string };
    const input = { acquire: sections.ttlMs, write: value, release: null }[action];
    const node = sections.holders[thread % sections.holders.length] as NodeId;
    return {
      kind: 'invoke',
      invocation: { action, input, key, node },
      thread,
      next: operationsOf(sections, new Map(inside).set(thread, section), action === 'write' ? value + 1 : value),
    };
  },
  update({ invocation: { action, key = '' }, completion, thread }) {
    const section = inside.get(thread);
    if (section === undefined) return this;
    const isDone = completion.type === 'ok';
    const tasks = isDone ? section.tasks.slice(1) : [];
    const held = action === 'acquire' && isDone ? [...section.held, key] : section.held;
    const left = action === 'release' ? held.filter((other) => other !== key) : held;
    const after = new Map(inside);
    if (tasks.length === 0 && left.length === 0) after.delete(thread);
    else after.set(thread, { tasks, held: left });
    return operationsOf(sections, after, value);
  },
});

/**
 * Critical sections that need two locks at once, as a transfer between two accounts does: each thread takes one lock and then the
 * other, writes to what both guard and gives them back. Two that take the same locks in opposite order wait for each other.
 *
 * Actions, inputs and outputs are those of the workload `lock`. Whoever is refused a lock gives back what it has, and begins again.
 *
 * Options: `keys` (3), `ttlMs` (600), `ordered` (false; true: everybody takes the lock with the smaller name first, so that nobody
 * waits in a circle), `holder` and `resource` (roles, as of `lock`).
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
import { numberOption, stringOption } from './lib/options.ts';

export const lockPairs = defineWorkload({
  name: 'lock-pairs',
  about: 'takes two locks, one after the other, and writes under both: nobody may wait for whoever waits for it',
  generator: (plan) => {
    const sections: Sections = {
      keys: keysIn(plan),
      ttlMs: numberOption(plan.options, 'ttlMs', 600, 1),
      isOrdered: plan.options.ordered === true,
      holders: nodesOf(plan, stringOption(plan.options, 'holder', 'holder')),
    };
    return stagger(plan.rate, going(sections, new Map(), 1));
  },
  final: (plan) => {
    const total = keysIn(plan);
    const resources = nodesOf(plan, stringOption(plan.options, 'resource', 'resource'));
    return finalReads(plan, { live: total, operationsPerKey: Number.POSITIVE_INFINITY, total }, resources);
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

/** What a thread has still to do before it gives back what it holds. */
interface Section {
  readonly tasks: readonly Task[];
  readonly held: readonly string[];
}

function beginning({ keys, isOrdered }: Sections, random: Random): Section {
  const first = random.int(0, keys - 1);
  const second = (first + random.int(1, keys - 1)) % keys;
  const pair = isOrdered ? [Math.min(first, second), Math.max(first, second)] : [first, second];
  const names = pair.map(keyName);
  const all = (action: Task['action']): readonly Task[] => names.map((key) => ({ action, key }));
  return { tasks: [...all('acquire'), ...all('write')], held: [] };
}

const going = (sections: Sections, inside: ReadonlyMap<number, Section>, value: number): Generator => ({
  next({ random, free }) {
    const thread = random.pick(free);
    const section = inside.get(thread) ?? beginning(sections, random);
    const { action, key } = section.tasks[0] ?? { action: 'release', key: section.held.at(-1) as string };
    const input = { acquire: sections.ttlMs, write: value, release: null }[action];
    const node = sections.holders[thread % sections.holders.length] as NodeId;
    return {
      kind: 'invoke',
      invocation: { action, input, key, node },
      thread,
      next: going(sections, new Map(inside).set(thread, section), action === 'write' ? value + 1 : value),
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
    return going(sections, after, value);
  },
});

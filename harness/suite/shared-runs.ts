/**
 * Flaws of the same scenario differ in their flawed variants alone: what the fixed one does on a seed is the same for all of them.
 * So it is run once, by whichever flaw asks first, and judged by the signal of each.
 */

import type { FlawNames, NamedFlaw } from '../run/registry.ts';
import type { Overrides } from '../run/run-config.ts';
import { isSame, type Test, testOf } from './repeats.ts';
import type { Pool } from './workers/pool.ts';
import { type AcquitResult, joined, type Task, type TaskResult } from './workers/task.ts';

type Acquittal = Extract<Task, { readonly kind: 'acquit' }>;

/** One flaw, and what others have found out for it: by seed, until it asks. */
interface Member {
  readonly names: Required<FlawNames>;
  readonly known: Map<number, AcquitResult>;
}

interface Group {
  readonly test: Test;
  readonly members: Member[];
  /** Seeds that are being run, and when that is over. */
  readonly underWay: Set<{ readonly seeds: readonly number[]; readonly over: Promise<void> }>;
}

/** A pool that does no run of the fixed variant twice for these flaws. */
export function sharingRuns(pool: Pool, flaws: readonly NamedFlaw[], overrides: Overrides): Pool {
  const groups: Group[] = [];
  for (const named of flaws) {
    const test = testOf(named, 'sim', overrides);
    const names = { target: named.target.name, pattern: named.pattern.id, flaw: named.flaw.name };
    const member: Member = { names, known: new Map() };
    const group = groups.find((other) => isSame(other.test, test));
    if (group === undefined) groups.push({ test, members: [member], underWay: new Set() });
    else group.members.push(member);
  }
  const shared = groups.filter(({ members }) => members.length > 1);
  return {
    ...pool,
    run(task) {
      if (task.kind !== 'acquit' || task.bred !== undefined) return pool.run(task);
      for (const group of shared) {
        const member = group.members.find(({ names }) => names.pattern === task.pattern && names.flaw === task.flaw);
        if (member !== undefined) return acquit(pool, task, group, member);
      }
      return pool.run(task);
    },
  };
}

async function acquit(pool: Pool, task: Acquittal, group: Group, member: Member): Promise<TaskResult> {
  const { seeds } = task;
  const { known } = member;
  const isKnown = (): boolean => seeds.every((seed) => known.has(seed));
  const underWay = () => [...group.underWay].find((other) => other.seeds.some((seed) => seeds.includes(seed)));
  for (let other = underWay(); other !== undefined && !isKnown(); other = underWay()) await other.over;
  if (isKnown()) {
    const runs = seeds.flatMap((seed) => known.get(seed) ?? []);
    for (const seed of seeds) known.delete(seed);
    return joined(runs);
  }
  const others = group.members.filter((other) => other !== member);
  const running = pool.run({ ...task, alike: others.map(({ names }) => names) });
  const mine = { seeds, over: running.then(nothing, nothing) };
  group.underWay.add(mine);
  try {
    const result = await running;
    if (result.kind !== 'acquit') return result;
    for (const [place, other] of others.entries()) {
      for (const [seed, run] of result.alike?.[place] ?? []) other.known.set(seed, run);
    }
    return result;
  } finally {
    group.underWay.delete(mine);
  }
}

const nothing = (): void => {};

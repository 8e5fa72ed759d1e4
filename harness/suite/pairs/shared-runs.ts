/**
 * Flaws with the same scenario have the same fixed variant. Each seed of it is run once, for whichever flaw asks first, and
 * then checked against every flaw's signal.
 */

import { defined } from '../../core/util/defined.ts';
import { type NamedTest, namesOf, type TestNames } from '../../run/registry.ts';
import type { Overrides } from '../../run/run-config.ts';
import { isSameSetup, type Setup, setupOf } from '../repeats.ts';
import { compact, sumVerified } from '../results/runs.ts';
import type { Pool } from '../workers/pool.ts';
import type { SharedRun, Task, TaskResult } from '../workers/task.ts';

type FixedTask = Extract<Task, { readonly kind: 'verify' }>;

/** A flaw, and the results by seed that other flaws have produced for it. */
interface Member {
  readonly names: TestNames;
  readonly cached: Map<number, SharedRun>;
}

interface Group {
  readonly setup: Setup;
  readonly members: Member[];
  /** The batches in progress. */
  readonly inProgress: Set<{ readonly seeds: readonly number[]; readonly finished: Promise<void> }>;
}

/** Wraps a pool so that these flaws share the runs of their fixed variants. */
export function sharingRuns(pool: Pool, tests: readonly NamedTest[], overrides: Overrides): Pool {
  const groups: Group[] = [];
  for (const named of tests) {
    const setup = setupOf(named, 'sim', overrides);
    const member: Member = { names: namesOf(named), cached: new Map() };
    const group = groups.find((other) => isSameSetup(other.setup, setup));
    if (group === undefined) groups.push({ setup, members: [member], inProgress: new Set() });
    else group.members.push(member);
  }
  const shared = groups.filter(({ members }) => members.length > 1);
  return {
    ...pool,
    run(task, progress) {
      if (task.kind !== 'verify' || task.schedules !== undefined) return pool.run(task, progress);
      for (const group of shared) {
        const member = group.members.find(({ names }) => names.pattern === task.pattern && names.test === task.test);
        if (member !== undefined)
          return runShared({ ...pool, run: (one) => pool.run(one, progress) }, task, group, member);
      }
      return pool.run(task, progress);
    },
  };
}

async function runShared(pool: Pool, task: FixedTask, group: Group, member: Member): Promise<TaskResult> {
  const { seeds } = task;
  const { cached } = member;
  const isCached = (): boolean => seeds.every((seed) => cached.has(seed));
  const inProgress = () => [...group.inProgress].find((other) => other.seeds.some((seed) => seeds.includes(seed)));
  for (let other = inProgress(); other !== undefined && !isCached(); other = inProgress()) await other.finished;
  if (isCached()) {
    const shared = seeds.flatMap((seed) => cached.get(seed) ?? []);
    const kept = shared.find(({ seed }) => seed === task.keep)?.kept;
    for (const seed of seeds) cached.delete(seed);
    return { kind: 'verify', ...compact(sumVerified(shared.map(({ runs }) => runs))), ...defined({ kept }) };
  }
  const others = group.members.filter((other) => other !== member);
  const running = pool.run({ ...task, alike: others.map(({ names }) => names) });
  const batch = { seeds, finished: running.then(ignore, ignore) };
  group.inProgress.add(batch);
  try {
    const result = await running;
    if (result.kind !== 'verify') return result;
    for (const [index, other] of others.entries()) {
      for (const run of result.alike?.[index] ?? []) other.cached.set(run.seed, run);
    }
    return result;
  } finally {
    group.inProgress.delete(batch);
  }
}

const ignore = (): void => {};

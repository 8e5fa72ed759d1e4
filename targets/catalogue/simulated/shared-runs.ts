/**
 * Flaws with the same scenario have the same fixed variant. Each seed of it is run once, for whichever flaw asks first, and
 * then checked against every flaw's signal.
 */

import { defined } from '#harness/core/util/defined';
import type { Pool as BasePool, TaskBase } from '#harness/loop/workers/task';
import { namesOf, type TestNames } from '#harness/run/registry';
import type { Overrides } from '#harness/run/run-config';
import type { NamedTest } from '../find-test.ts';
import { isSameSetup, type Setup, setupOf } from '../pairs/repeats.ts';
import type { BatchTask, CatalogueResult, CatalogueTask, SharedRun } from '../tasks.ts';

type BatchPool = BasePool<CatalogueTask, CatalogueResult>;
export type RunBatch = BatchPool['run'];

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

/** Returns a function that plays a batch, or takes it from another of these flaws that has the same fixed variant. */
export function sharingRuns(pool: BatchPool, tests: readonly NamedTest[], overrides: Overrides): RunBatch {
  const groups: Group[] = [];
  for (const named of tests) {
    const setup = setupOf(named, 'sim', overrides);
    const member: Member = { names: namesOf(named), cached: new Map() };
    const group = groups.find((other) => isSameSetup(other.setup, setup));
    if (group === undefined) groups.push({ setup, members: [member], inProgress: new Set() });
    else group.members.push(member);
  }
  const shared = groups.filter(({ members }) => members.length > 1);
  return (task, progress) => {
    const run = (one: CatalogueTask): Promise<CatalogueResult> => pool.run(one, progress);
    if (task.kind !== 'batch' || task.withPaths) return run(task);
    const isOfTask = ({ names }: Member): boolean =>
      names.pattern === task.pattern && names.test === task.test && names.label === task.label;
    for (const group of shared) {
      const member = group.members.find(isOfTask);
      if (member !== undefined) return runShared(run, task, group, member);
    }
    return run(task);
  };
}

async function runShared(
  run: (task: CatalogueTask) => Promise<CatalogueResult>,
  task: TaskBase & BatchTask,
  group: Group,
  member: Member,
): Promise<CatalogueResult> {
  const seeds = task.runs.map(({ seed }) => seed);
  const { cached } = member;
  const isCached = (): boolean => seeds.every((seed) => cached.has(seed));
  const inProgress = () => [...group.inProgress].find((other) => other.seeds.some((seed) => seeds.includes(seed)));
  for (let other = inProgress(); other !== undefined && !isCached(); other = inProgress()) await other.finished;
  if (isCached()) {
    const shared = seeds.flatMap((seed) => cached.get(seed) ?? []);
    const kept = shared.find((one) => one.run.seed === task.keep)?.kept;
    for (const seed of seeds) cached.delete(seed);
    return { kind: 'batch', runs: shared.map((one) => one.run), ...defined({ kept }) };
  }
  const others = group.members.filter((other) => other !== member);
  const running = run({ ...task, alike: others.map(({ names }) => names) });
  const batch = { seeds, finished: running.then(ignore, ignore) };
  group.inProgress.add(batch);
  try {
    const result = await running;
    if (result.kind !== 'batch') return result;
    for (const [index, other] of others.entries()) {
      for (const one of result.alike?.[index] ?? []) other.cached.set(one.run.seed, one);
    }
    return result;
  } finally {
    group.inProgress.delete(batch);
  }
}

const ignore = (): void => {};

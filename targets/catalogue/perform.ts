/** Finds the test of a task, and executes the tasks of the catalogue. */
import type { History } from '../../harness/core/model/types.ts';
import { mustPass } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { withFewAnomalies } from '../../harness/loop/results/runs.ts';
import { type Context, perform as performInLoop, runChecked, runTest } from '../../harness/loop/workers/perform.ts';
import type { ProgressListener, Task, TaskResult } from '../../harness/loop/workers/task.ts';
import type { TestNames } from '../../harness/run/registry.ts';
import { replay } from '../../harness/run/replay.ts';
import { scenarioOf } from '../../harness/run/run-config.ts';
import { tryCrashes } from './disk-points/crash-trials.ts';
import { tryFaultPlans } from './disk-points/fault-plans.ts';
import type { Registry } from './find-test.ts';
import { findTest, originOf, testUnder } from './find-test.ts';
import { classify } from './pairs/searched.ts';
import type { RunResult } from './results.ts';
import { pathsOf } from './simulated/corpus.ts';
import { measureRecovery } from './stability/measure.ts';
import type { BatchTask, CatalogueResult, CatalogueTask, SharedRun } from './tasks.ts';
import type { Test } from './tests.ts';

/** An error in a run is returned as a `CrashResult`. Rejects if the registry does not have the task's test. */
export async function perform(
  task: Task | CatalogueTask,
  registry: Registry,
  progress?: ProgressListener,
  signal?: AbortSignal,
): Promise<TaskResult | CatalogueResult> {
  const found = findTest(registry, task);
  if (found === undefined)
    throw new Error(`the registry has no test ${task.test} of ${task.pattern} of ${task.target}`);
  const { overrides } = task;
  const named = { ...found, test: testUnder(overrides, found.test) };
  const context: Context = { named, overrides, registry, progress, signal };
  switch (task.kind) {
    case 'batch':
      return playBatch(context, task, registry);
    case 'fault-plans':
      return tryFaultPlans(task.plans, (faultPlan) =>
        runTest({ ...context, overrides: { ...overrides, faultPlan } }, task),
      );
    case 'crash-trials':
      return crashTrials(context, task.seed, task.count);
    case 'stability':
      return measureRecovery(named, task.seed, task.plan, overrides, registry);
    case 'replay': {
      const { run } = await replay({ ...originOf(task.header, registry), registries: registry, messages: false });
      return { kind: 'replay', run };
    }
    default:
      return performInLoop(context, task);
  }
}

async function playBatch(context: Context, task: BatchTask, registry: Registry): Promise<CatalogueResult> {
  const { named, overrides } = context;
  const { brief = false, withPaths = false, keep } = task;
  const runs: RunResult[] = [];
  const paths: number[][] = [];
  let kept: RunResult | undefined;
  const alike = task.alike?.map((names) => ({
    names,
    test: testUnder(overrides, (findTest(registry, names) ?? named).test),
    runs: [] as SharedRun[],
  }));
  const hooks = withPaths ? { marked: (trail: readonly string[]): void => void paths.push(pathsOf(trail)) } : {};
  for (const { twice = false, ...plan } of task.runs) {
    const result = await runChecked(context, plan, twice, hooks);
    if ('kind' in result) return result;
    const { history, interrupted: _, ...run } = brief && !mustPass(named.test) ? withFewAnomalies(result) : result;
    runs.push(run);
    for (const other of alike ?? []) other.runs.push(...sharedWith(other, run, history, plan.seed === keep));
    const isFound = classify(run, named.test) === 'found';
    if (plan.seed === keep || (isFound && brief)) kept = { ...run, history };
    if (isFound) break;
  }
  return {
    kind: 'batch',
    runs,
    ...(withPaths && { paths }),
    ...defined({ kept, alike: alike?.map((one) => one.runs) }),
  };
}

/** The run as another flaw's fixed variant would have had it. */
function sharedWith(
  { names, test }: { readonly names: TestNames; readonly test: Test },
  { signal: _, ...result }: RunResult,
  history: History,
  isKept: boolean,
): SharedRun[] {
  try {
    const run = { ...result, ...test.observe?.(history) };
    const { label: __, ...header } = history.header;
    return [{ run, ...(isKept && { kept: { ...run, history: { ...history, header: { ...header, ...names } } } }) }];
  } catch {
    // Only the other flaw's signal is broken. That flaw will run this seed itself and report the error.
    return [];
  }
}

async function crashTrials(context: Context, seed: number, count: number): Promise<CatalogueResult> {
  const { named, overrides, registry } = context;
  if (!Object.hasOwn(registry.nemeses, 'crash-point')) return { kind: 'crash-trials', tried: 0, failed: [] };
  // Limits are tuned to the pattern's own faults, and the crash is an additional one.
  const withCrash = { ...context, overrides: { ...overrides, otherFaults: true } };
  return tryCrashes({
    seed,
    count,
    duration: scenarioOf(named.test, 'sim', overrides).duration,
    run: ({ schedule, createWorld }) =>
      runTest(withCrash, { seed, ...defined({ schedule }) }, defined({ createWorld })),
  });
}

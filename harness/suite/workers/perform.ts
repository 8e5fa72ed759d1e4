/**
 * How a worker does its tasks: many runs of one variant, or one run for the report.
 *
 * No line of a history is written for the many runs that nobody will look at; the few that are shown
 * are run again, from their seed.
 */

import { isExpected } from '../../core/model/target.ts';
import { defined } from '../../core/util/defined.ts';
import { messageOf } from '../../core/util/errors.ts';
import { firstDifference } from '../../run/first-difference.ts';
import { findFlaw, type NamedFlaw, type Registries, type Registry } from '../../run/registry.ts';
import { type FullRunResult, type RunOptions, runOnce } from '../../run/run.ts';
import { askedWrongly, circumstancesOf, judgedUnder, scenarioOf, type VariantName } from '../../run/run-config.ts';
import { tryCrashes } from '../crash/crash-trials.ts';
import { classify } from '../results/conclude.ts';
import { pathsOf } from '../search/corpus.ts';
import { tryFaultPlans } from '../search/fault-plans.ts';
import { failedAt, runScript } from '../shrink/seeded-script.ts';
import { type ShrinkOptions, shrink } from '../shrink/shrink.ts';
import { serve } from '../stability.ts';
import {
  type AcquitResult,
  acquittalOf,
  type Batch,
  type CrashResult,
  joined,
  type Planned,
  type SearchResult,
  type Task,
  type TaskBase,
  type TaskResult,
} from './task.ts';

/** Never rejects for what a run did; only for names that the registry does not have. */
export async function perform(task: Task, registry: Registry): Promise<TaskResult> {
  const found = findFlaw(registry, task);
  if (found === undefined) {
    throw new Error(`the registry has no flaw ${task.flaw} of ${task.pattern} of ${task.target}`);
  }
  const named = { ...found, flaw: judgedUnder(task.overrides, found.flaw) };
  switch (task.kind) {
    case 'search':
      return search(task, named, registry);
    case 'acquit':
      return acquit(task, named, registry);
    case 'show':
      return show(task, named, registry);
    case 'fault-plans':
      return tryFaultPlans(task.plans, (plan) => {
        const base = { ...task, overrides: { ...task.overrides, weather: plan } };
        return runVariant(task.twin, task, named, base, registry);
      });
    case 'crash-trials':
      return crashTrials(task, named, registry);
    case 'shrink':
      return shrinkFlawed(task, named, registry);
    case 'stability':
      return serve(named, task.twin, task.seed, task.plan, task.overrides, registry);
  }
}

type TaskOf<K extends Task['kind']> = Extract<Task, { readonly kind: K }>;

async function search(task: TaskOf<'search'>, named: NamedFlaw, registry: Registry): Promise<TaskResult> {
  let total: SearchResult = { kind: 'search', tried: 0, operations: 0, faults: 0 };
  const paths = pathsWanted(task);
  for (const seed of task.seeds) {
    const run = await runGuarded('flawed', seed, named, task, registry, paths);
    if ('kind' in run) return run;
    const { history: _, interrupted: __, ...result } = run;
    const { tried, operations, faults } = total;
    total = {
      ...total,
      tried: tried + 1,
      operations: operations + result.operations,
      faults: faults + result.faults,
      last: result,
      ...defined({ paths }),
    };
    const conviction = classify(result, named.flaw);
    if (conviction === 'found') return { ...total, found: result };
    if (conviction !== undefined && total[conviction] === undefined) total = { ...total, [conviction]: result };
  }
  return total;
}

async function acquit(task: TaskOf<'acquit'>, named: NamedFlaw, registry: Registry): Promise<TaskResult> {
  const runs: AcquitResult[] = [];
  const alike = task.alike?.map((names) => ({
    ...named,
    ...findFlaw(registry, names),
    runs: [] as [number, AcquitResult][],
  }));
  const paths = pathsWanted(task);
  for (const seed of task.seeds) {
    const run = await runGuarded('fixed', seed, named, task, registry, paths);
    if ('kind' in run) return run;
    const { history, interrupted: _, ...result } = run;
    runs.push(acquittalOf(result));
    const { signal: __, ...unsignalled } = result;
    for (const other of alike ?? []) {
      try {
        const signal = judgedUnder(task.overrides, other.flaw).signal?.fires(history);
        other.runs.push([seed, acquittalOf({ ...unsignalled, ...defined({ signal }) })]);
      } catch {
        // Its signal is broken, and no other's: that flaw does the run itself, and tells.
      }
    }
  }
  return { ...joined(runs), ...defined({ paths, alike: alike?.map((other) => other.runs) }) };
}

/** The list that they go into, where anybody draws from them. */
const pathsWanted = ({ bred }: Batch): number[][] | undefined => (bred === undefined ? undefined : []);

async function show(task: TaskOf<'show'>, named: NamedFlaw, registry: Registry): Promise<TaskResult> {
  const { twin, hash } = task;
  const lines: string[] = [];
  const run = await runVariant(twin, task, named, task, registry, { sink: (line) => lines.push(line) });
  if ('kind' in run) return run;
  const { interrupted: _, ...result } = run;
  const differs =
    hash === undefined || hash === run.hash ? undefined : await compare(twin, task, named, task, registry);
  return { kind: 'show', run: result, lines, ...defined({ differs }) };
}

async function crashTrials(task: TaskOf<'crash-trials'>, named: NamedFlaw, registry: Registry): Promise<TaskResult> {
  const { seed, count, overrides } = task;
  if (!Object.hasOwn(registry.nemeses, 'crash-point')) return { kind: 'crash-trials', tried: 0, convicted: [] };
  // Limits were fitted to the pattern's own faults, and a crash is one more.
  const base = { ...task, overrides: { ...overrides, otherFaults: true } };
  return tryCrashes({
    ...{ seed, count, duration: scenarioOf(named.flaw, 'sim', overrides).duration },
    run: ({ schedule, createWorld }) =>
      runVariant('fixed', { seed, ...defined({ bred: schedule }) }, named, base, registry, defined({ createWorld })),
  });
}

async function shrinkFlawed(task: TaskOf<'shrink'>, named: NamedFlaw, registries: Registries): Promise<TaskResult> {
  const { overrides, mostRuns } = task;
  const before = await runVariant('flawed', task, named, task, registries);
  if ('kind' in before) return before;
  const anomaly = before.anomalies.find((name) => isExpected(named.flaw, name));
  if (anomaly === undefined) return { kind: 'shrink', lines: [] };
  const until = failedAt(before, anomaly);
  const options: ShrinkOptions = {
    ...circumstancesOf(named, 'flawed', 'sim', overrides),
    ...{ registries, history: before.history, variant: before.variant, anomaly, mostRuns },
    ...defined({ until }),
  };
  const shrunk = await shrink(options);
  if (shrunk === undefined) return { kind: 'shrink', lines: [] };
  const { seeded, runs, finished } = shrunk;
  const lines: string[] = [];
  const { interrupted: _, ...run } = await runScript(options, seeded, (line) => lines.push(line));
  const of = { operations: before.operations, faults: before.faults, nodes: before.history.header.nodes.length };
  return { kind: 'shrink', shrunk: { run, of, nodes: seeded.nodes, runs, finished }, lines };
}

/** Some seeds are run twice: what differs then was not drawn from the seed, and nothing that was found can be replayed. */
async function runGuarded(
  twin: VariantName,
  seed: number,
  named: NamedFlaw,
  task: TaskOf<'search' | 'acquit'>,
  registries: Registries,
  paths: number[][] | undefined,
): Promise<FullRunResult | CrashResult> {
  const bred = task.bred?.[seed];
  const planned: Planned = bred === undefined ? { seed } : { seed, bred };
  const marked = (trail: readonly string[]): void => void paths?.push(pathsOf(trail));
  const run = await runVariant(twin, planned, named, task, registries, paths === undefined ? {} : { marked });
  if ('kind' in run || !task.twice?.includes(seed)) return run;
  const again = await runVariant(twin, planned, named, task, registries);
  if ('kind' in again || again.hash === run.hash) return run;
  return { kind: 'crash', seed, message: await compare(twin, planned, named, task, registries) };
}

/** In one sentence where two executions part that should have been one. */
async function compare(
  twin: VariantName,
  planned: Planned,
  named: NamedFlaw,
  base: TaskBase,
  registries: Registries,
): Promise<string> {
  const difference = await firstDifference((createWorld) =>
    runVariant(twin, planned, named, base, registries, { createWorld }),
  );
  return `the ${twin} variant gave another execution the second time; ${difference}`;
}

async function runVariant(
  twin: VariantName,
  { seed, bred }: Planned,
  named: NamedFlaw,
  { overrides }: TaskBase,
  registries: Registries,
  { sink, createWorld, marked }: Pick<RunOptions, 'sink' | 'createWorld' | 'marked'> = {},
): Promise<FullRunResult | CrashResult> {
  try {
    const run = await runOnce({
      ...circumstancesOf(named, twin, 'sim', overrides),
      ...{ seed, registries },
      stopEarly: overrides.stopEarly ?? false,
      ...defined({ schedule: bred }),
      ...(sink === undefined ? {} : { sink, messages: true }),
      ...defined({ createWorld, marked }),
    });
    return bred === undefined ? run : { ...run, bred };
  } catch (error) {
    const refused = askedWrongly(error, overrides) ? { refused: { message: error.message, hint: error.hint } } : {};
    return { kind: 'crash', seed, message: messageOf(error), ...refused };
  }
}

/**
 * `pitchpole merge`: the parts of a suite that ran on several machines, as one run with one report. The exit code is that of the
 * whole suite, and a part that is not there is named.
 */
import { copyFileSync, existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  type Finding,
  type FlawFinding,
  type RunResult,
  type SuiteResult,
  shardText,
} from '../../harness/core/model/finding.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { createRunId, readSuite } from '../../harness/histories/store.ts';
import { mergeShards } from '../../harness/suite/results/merge.ts';
import { readProgress } from '../../harness/suite/results/progress.ts';
import type { Context } from '../context.ts';
import { openProject } from '../lookup.ts';
import { settle } from '../options/options.ts';
import { createReporters, writeReportFiles } from '../output/reporting.ts';
import { codeOf } from '../running/outcome.ts';
import { openStore } from '../running/results.ts';

interface Flags {
  readonly config?: string;
  readonly [name: string]: unknown;
}

export async function merge(context: Context, folders: readonly string[], flags: Flags): Promise<number> {
  const { config } = await openProject(context.folder, flags.config);
  const { settings } = settle(flags, context.variables, { ...config });
  const named = folders.map((folder) => resolve(context.folder, folder));
  const runs = named.flatMap((folder) => runsBelow(folder));
  const parts = runs
    .filter(isDone)
    .map((folder) => ({ folder, suite: readSuite(folder, 'findings') }))
    // What was merged here before lies beside the parts.
    .filter(({ folder, suite }) => suite.shard !== undefined || named.includes(folder));
  const [first] = parts;
  if (first === undefined) {
    throw new HarnessError({
      code: 'bad-input',
      message: `There is no part of a suite that came to its end in ${folders.map((folder) => `\`${folder}\``).join(', ')}.`,
      hint: 'Give the folders of runs that were made with --shard.',
    });
  }
  const newest = new Map(parts.map((part) => [part.suite.shard?.index, part]));
  const merged = mergeShards(
    [...newest.values()].map(({ folder, suite }) => withFiles(suite, (file) => join(folder, file))),
    { id: createRunId(first.suite.baseSeed, new Date()), unfinished: unfinishedOf(runs) },
  );
  const store = openStore(context.folder, settings, merged.id);
  /** Beside the report, under the names that they would have if one machine had run it all. */
  const bringHere = (path: string): string => {
    const folder = runs.find((one) => path.startsWith(`${one}/`)) ?? dirname(path);
    const name = path.slice(folder.length + 1);
    mkdirSync(dirname(join(store.folder, name)), { recursive: true });
    if (existsSync(path)) copyFileSync(path, join(store.folder, name));
    return name;
  };
  store.saveResult(withFiles({ ...merged, id: store.id }, bringHere, store.folder));
  const whole = readSuite(store.folder);
  const paths = await writeReportFiles(whole, store.folder, settings, context.variables);
  for (const reporter of createReporters(settings, context)) {
    const { version, world, baseSeed, seeds, findings } = whole;
    reporter.start({ version, world, baseSeed, seeds, patterns: findings.map(({ pattern }) => pattern.id) });
    for (const finding of findings) reporter.finding(finding);
    reporter.end(whole, paths);
  }
  return codeOf(whole, settings);
}

const isDone = (folder: string): boolean => existsSync(join(folder, 'result.json'));

/** The folder itself, or those in it, or in these: as pipelines lay down what their jobs have left. */
function runsBelow(folder: string, depth = 3): string[] {
  if (!existsSync(folder)) {
    throw new HarnessError({
      code: 'bad-input',
      message: `There is no folder \`${folder}\`.`,
      hint: 'Give the folders of runs that were made with --shard.',
    });
  }
  if (isDone(folder) || existsSync(join(folder, 'progress.json'))) return [folder];
  if (depth === 0) return [];
  const inside = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return inside
    .map(({ name }) => join(folder, name))
    .sort()
    .flatMap((path) => runsBelow(path, depth - 1));
}

/** What those had come to that left a progress and no result. */
function unfinishedOf(runs: readonly string[]): ReadonlyMap<number, string> {
  const left = runs.filter((folder) => !isDone(folder)).map((folder) => readProgress(folder));
  return new Map(
    left.flatMap(({ shard, flaws }) => {
      if (shard === undefined) return [];
      const tried = Object.values(flaws).reduce((sum, { acquitted }) => sum + acquitted.tried, 0);
      return [[shard.index, `shard ${shardText(shard)} did not end: it had come to ${tried} runs`] as const];
    }),
  );
}

/** The same with other paths for all files that its runs have left. @param folder of those that tell a run's faults */
function withFiles(suite: SuiteResult, pathOf: (file: string) => string, folder?: string): SuiteResult {
  const run = (one: RunResult): RunResult => {
    const file = one.file === undefined ? undefined : pathOf(one.file);
    const logs = Object.entries(one.logs ?? {}).map(([node, log]) => [node, pathOf(log)]);
    return {
      ...one,
      ...(file === undefined ? {} : { file }),
      ...(logs.length === 0 ? {} : { logs: Object.fromEntries(logs) }),
      ...(one.toldBy === undefined || folder === undefined ? {} : { toldBy: join(folder, file ?? '') }),
    };
  };
  const flaw = ({ flawed, fixed, shrunk, resolved, ...rest }: FlawFinding): FlawFinding => ({
    ...rest,
    ...(flawed === undefined ? {} : { flawed: run(flawed) }),
    ...(fixed === undefined ? {} : { fixed: run(fixed) }),
    ...(shrunk === undefined ? {} : { shrunk: { ...shrunk, run: run(shrunk.run) } }),
    ...(resolved === undefined ? {} : { resolved: { ...resolved, run: run(resolved.run) } }),
  });
  const findings = suite.findings.map((finding): Finding => ({ ...finding, flaws: finding.flaws.map(flaw) }));
  return { ...suite, findings };
}

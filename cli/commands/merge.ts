/**
 * `pitchpole merge`: combines the shards of a suite into one result and one report. Missing shards are listed, and the exit
 * code is that of the whole suite.
 */
import { copyFileSync, existsSync, lstatSync, readdirSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { openProject } from '../../controller/lookup.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import { openStore } from '../../controller/results/folder.ts';
import { exitCodeOfSuite, isAcceptable } from '../../controller/results/outcome.ts';
import { createReporters, writeReportFiles } from '../../controller/results/reporting.ts';
import { type Finding, type RunResult, type SuiteResult, shardText } from '../../harness/core/model/finding.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { createRunId, mapRuns, readSuite } from '../../harness/histories/store.ts';
import { mergeShards } from '../../harness/suite/results/merge.ts';
import { readProgress } from '../../harness/suite/results/progress.ts';
import { targetsOf } from '../../reports/reporter.ts';
import { isSameFile } from '../files.ts';
import { withOmitted } from '../regenerate.ts';

interface Flags {
  readonly config?: string;
  readonly [name: string]: unknown;
}

export async function merge(context: Context, folders: readonly string[], flags: Flags): Promise<number> {
  const { config } = await openProject(context.folder, flags.config, []);
  const { settings } = resolveSettings(flags, context.variables, { ...config });
  const named = folders.map((folder) => resolve(context.folder, folder));
  const runs = named.flatMap((folder) => runsBelow(folder));
  const shards = runs
    .filter(isDone)
    .map((folder) => ({ folder, suite: readSuite(folder, 'findings') }))
    // An earlier merged result may be next to the shards.
    .filter(({ folder, suite }) => suite.shard !== undefined || named.includes(folder));
  const [first] = shards;
  if (first === undefined) {
    throw new HarnessError({
      code: 'bad-input',
      message: `No completed shards found in ${folders.map((folder) => `\`${folder}\``).join(', ')}.`,
      hint: 'Pass the folders of runs that were started with --shard.',
    });
  }
  const newest = new Map(shards.map((shard) => [shard.suite.shard?.index, shard]));
  const merged = mergeShards(
    [...newest.values()].map(({ folder, suite }) => withFiles(suite, (file) => join(folder, file))),
    { id: createRunId(first.suite.baseSeed, new Date()), unfinished: unfinishedOf(runs) },
  );
  const { results } = settings;
  if (results !== undefined && shards.some(({ folder }) => isSameFile(context.folder, folder, results))) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The merged result would replace the shard in \`${results}\`.`,
      hint: 'Pass another folder to --results.',
    });
  }
  const patterns = merged.findings.map(({ pattern }) => pattern.id);
  const store = openStore(context.folder, settings, merged.id, { patterns });
  /** Copies a file next to the report, under the name that it would have in an unsharded run. */
  const copyToStore = (path: string): string => {
    const folder = runs.find((run) => path.startsWith(`${run}/`)) ?? dirname(path);
    const name = relative(folder, path).replaceAll('/', '-');
    const copy = join(store.folder, name);
    if (existsSync(path) && !lstatSync(copy, { throwIfNoEntry: false })) copyFileSync(path, copy);
    return name;
  };
  const parts = [...newest.values()].flatMap(({ suite }) => suite.findings);
  const findings = merged.findings.map((finding) => withAcceptance(finding, parts));
  store.saveResult(withFiles({ ...merged, findings, id: store.id }, copyToStore, store.folder));
  const { suite } = await withOmitted(context, readSuite(store.folder), store.folder, flags.config);
  const paths = await writeReportFiles(suite, store.folder, settings, context.variables);
  for (const reporter of createReporters(settings, context)) {
    const { version, world, baseSeed, seeds } = suite;
    const targets = patterns.length > 1 ? { targets: targetsOf(suite.findings) } : {};
    reporter.start({ version, world, baseSeed, seeds, patterns, ...targets });
    for (const finding of suite.findings) reporter.finding(finding);
    reporter.end(suite, paths);
  }
  return exitCodeOfSuite(suite, settings);
}

/** A failure is a known one if it was in every shard that saw it. */
function withAcceptance({ accepted: _, ...finding }: Finding, parts: readonly Finding[]): Finding {
  const own = parts.filter(({ pattern }) => pattern.id === finding.pattern.id);
  const accepted = own.every(isAcceptable) ? own.find((part) => part.accepted !== undefined)?.accepted : undefined;
  return accepted === undefined || isAcceptable(finding) ? finding : { ...finding, accepted };
}

const isDone = (folder: string): boolean => existsSync(join(folder, 'result.json'));

/** Finds run folders in a folder or below it. CI systems download artifacts into subfolders. */
function runsBelow(folder: string, depth = 3): string[] {
  if (!existsSync(folder)) {
    throw new HarnessError({
      code: 'bad-input',
      message: `There is no folder \`${folder}\`.`,
      hint: 'Pass the folders of runs that were started with --shard.',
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

/** Describes the shards that left a progress file but no result. */
function unfinishedOf(runs: readonly string[]): ReadonlyMap<number, string> {
  const unfinished = runs.filter((folder) => !isDone(folder)).map((folder) => readProgress(folder));
  return new Map(
    unfinished.flatMap(({ shard, flaws }) => {
      if (shard === undefined) return [];
      const tried = Object.values(flaws).reduce((sum, { acquitted }) => sum + acquitted.tried, 0);
      return [[shard.index, `shard ${shardText(shard)} did not finish (${tried} runs completed)`] as const];
    }),
  );
}

/**
 * Maps the paths of all files of a result.
 *
 * @param folder the new location of the histories that replay commands refer to
 */
function withFiles(suite: SuiteResult, pathOf: (file: string) => string, folder?: string): SuiteResult {
  const run = (result: RunResult): RunResult => {
    const form = (['file', 'compressedFile', 'omittedFile'] as const).find((field) => result[field] !== undefined);
    const file = form && pathOf(result[form] as string);
    const logs = Object.entries(result.logs ?? {}).map(([node, log]) => [node, pathOf(log)]);
    return {
      ...result,
      ...(form && { [form]: file }),
      ...(logs.length === 0 ? {} : { logs: Object.fromEntries(logs) }),
      ...(result.traceFile === undefined ? {} : { traceFile: pathOf(result.traceFile) }),
      ...(result.toldBy === undefined || folder === undefined ? {} : { toldBy: join(folder, file ?? '') }),
    };
  };
  return { ...suite, findings: suite.findings.map((finding) => mapRuns(finding, run)) };
}

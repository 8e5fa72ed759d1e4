/**
 * `pitchpole merge`: combines the shards of a suite into one result and one report. Missing shards are listed, and the exit
 * code is that of the whole suite.
 */

import { copyFileSync, existsSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { sumBy } from 'es-toolkit';
import type { Context } from '../../controller/context.ts';
import { openProject } from '../../controller/lookup.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import { isAcceptable } from '../../controller/results/outcome.ts';
import { reservedIn } from '../../controller/results/own-files.ts';
import { publish, type Request } from '../../controller/results/publish.ts';
import { mergeShards } from '../../controller/suite/merge.ts';
import { latestAttempts } from '../../controller/suite/merge-attempts.ts';
import { readProgress } from '../../controller/suite/progress.ts';
import { shardText } from '../../harness/core/model/finding.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import { readHistory } from '../../harness/histories/store.ts';
import { withLogIn } from '../../harness/worlds/common/start-up/errors.ts';
import { targetsOf } from '../../reports/reporter.ts';
import { mapRuns } from '../../targets/catalogue/map-runs.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { Finding, RunResult, SuiteResult } from '../../targets/catalogue/results.ts';
import { isSameFile } from '../files.ts';
import { withOmitted } from '../regenerate.ts';

interface Flags {
  readonly config?: string;
  readonly [name: string]: unknown;
}

export async function merge(context: Context, folders: readonly string[], flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config, []);
  const { settings } = resolveSettings(flags, context.variables, { ...project.config });
  const paths = folders.map((folder) => resolve(context.folder, folder));
  // A glob such as `shard-*` may also match a file.
  const files = paths.filter((path) => existsSync(path) && !statSync(path).isDirectory());
  for (const file of files) context.stderr.write(`\`${file}\` is left out: it is not a folder.\n`);
  const named = paths.filter((path) => !files.includes(path));
  const runs = [...new Set(named.flatMap((folder) => runsBelow(folder)))];
  const shards = runs
    .filter(isDone)
    .sort((a, b) => writtenAt(a) - writtenAt(b))
    .flatMap((folder) => unlessDamaged(context, () => ({ folder, suite: readSuite(folder, 'findings') })))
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
  const { shards: latest, replaced } = latestAttempts(shards.map(({ suite }) => suite));
  for (const sentence of replaced) context.stderr.write(`${sentence}\n`);
  const newest = latest.flatMap((attempt) => shards.filter(({ suite }) => suite === attempt));
  const merged = mergeShards(
    newest.map(({ folder, suite }) => withFiles(suite, (file) => join(folder, file))),
    { id: first.suite.id, unfinished: unfinishedOf(context, runs) },
  );
  const { version } = context;
  if (merged.version !== version)
    context.stderr.write(
      `pitchpole ${merged.version} made these shards, and its verdicts stand. Run them again for those of ${version}.\n`,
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
  const { world, baseSeed, seeds } = merged;
  const request: Request = {
    purpose: 'merge',
    project,
    settings,
    world,
    baseSeed,
    seeds,
    ...(merged.asked?.search !== undefined && { search: merged.asked.search }),
    patterns,
    command: ['merge', ...folders],
    ...(patterns.length > 1 && { targets: targetsOf(merged.findings) }),
  };
  const parts = newest.flatMap(({ suite }) => suite.findings);
  const { exitCode } = await publish(context, request, async ({ store, finding: show }) => {
    /** Copies a file next to the report, under the name that it would have in an unsharded run. */
    const copyToStore = (path: string): string => {
      const folder = runs.find((run) => path.startsWith(`${run}/`)) ?? dirname(path);
      const name = relative(folder, path).replaceAll('/', '-');
      const copy = join(store.folder, name);
      if (existsSync(path) && !lstatSync(copy, { throwIfNoEntry: false })) copyFileSync(path, copy);
      return name;
    };
    const findings = merged.findings.map((finding) => withMovedLogs(withAcceptance(finding, parts), store.folder));
    const copied = withFiles({ ...merged, findings, id: store.id }, copyToStore, store.folder);
    for (const shard of newest) logsOfErrors(shard.folder, shard.suite).forEach(copyToStore);
    const { suite } = await withOmitted(context, withReadableHistories(context, copied, store.folder), store.folder, {
      config: flags.config,
      workers: settings.workers,
    });
    const environment = { ...suite.environment, ...(replaced.length > 0 && { retries: replaced.join(' ') }) };
    return { ...suite, environment, findings: suite.findings.map(show) };
  });
  return exitCode;
}

/** A failure is a known one if it was in every shard that saw it. */
function withAcceptance({ accepted: _, ...finding }: Finding, parts: readonly Finding[]): Finding {
  const own = parts.filter(({ pattern }) => pattern.id === finding.pattern.id);
  const accepted = own.every(isAcceptable) ? own.find((part) => part.accepted !== undefined)?.accepted : undefined;
  return accepted === undefined || isAcceptable(finding) ? finding : { ...finding, accepted };
}

/** An aborted run is in no result, but its logs say what happened. */
function logsOfErrors(folder: string, { findings }: SuiteResult): string[] {
  const patterns = findings.filter(({ outcome }) => outcome === 'ERROR').map(({ pattern }) => pattern.id);
  return reservedIn(folder, patterns).filter((path) => path.endsWith('.log'));
}

const withMovedLogs = (finding: Finding, folder: string): Finding => ({
  ...finding,
  tests: finding.tests.map((result) => ({ ...result, because: withLogIn(folder, result.because) })),
});

/** One damaged file must not cost the results of all shards. */
function unlessDamaged<T>({ stderr }: Context, read: () => T): T[] {
  try {
    return [read()];
  } catch (error) {
    stderr.write(`Left out: ${errorMessage(error)}\n`);
    return [];
  }
}

/** A run whose history is lost keeps its verdicts. */
function withReadableHistories(context: Context, suite: SuiteResult, folder: string): SuiteResult {
  const load = (run: RunResult): RunResult => {
    const { file, compressedFile, ...rest } = run;
    const name = file ?? compressedFile;
    if (name === undefined) return run;
    const [read] = unlessDamaged(context, () => readHistory(join(folder, name)));
    return read === undefined ? rest : { ...run, history: read.history };
  };
  return { ...suite, findings: suite.findings.map((finding) => mapRuns(finding, load)) };
}

const isDone = (folder: string): boolean => existsSync(join(folder, 'result.json'));
const writtenAt = (folder: string): number => statSync(join(folder, 'result.json')).mtimeMs;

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
function unfinishedOf(context: Context, runs: readonly string[]): ReadonlyMap<number, string> {
  const unfinished = runs
    .filter((folder) => !isDone(folder))
    .flatMap((folder) => unlessDamaged(context, () => readProgress(folder)));
  return new Map(
    unfinished.flatMap(({ shard, tests }) => {
      if (shard === undefined) return [];
      const tried = sumBy(Object.values(tests), ({ verified }) => verified.tried);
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
  const withDisk = (anomaly: Anomaly): Anomaly =>
    anomaly.disk === undefined ? anomaly : { ...anomaly, disk: pathOf(anomaly.disk) };
  const run = (result: RunResult): RunResult => {
    const form = (['file', 'compressedFile', 'omittedFile'] as const).find((field) => result[field] !== undefined);
    const file = form && pathOf(result[form] as string);
    const logs = Object.entries(result.logs ?? {}).map(([node, log]) => [node, pathOf(log)]);
    return {
      ...result,
      verdicts: result.verdicts.map((verdict) => ({ ...verdict, anomalies: verdict.anomalies.map(withDisk) })),
      ...(form && { [form]: file }),
      ...(logs.length === 0 ? {} : { logs: Object.fromEntries(logs) }),
      ...(result.traceFile === undefined ? {} : { traceFile: pathOf(result.traceFile) }),
      ...(result.replayFile === undefined || folder === undefined ? {} : { replayFile: join(folder, file ?? '') }),
    };
  };
  return { ...suite, findings: suite.findings.map((finding) => mapRuns(finding, run)) };
}

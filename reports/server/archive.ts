/** Summarizes the runs in the runs folder and in other results folders. A summary is cached until the run's result changes. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { worstValues } from '../../harness/core/nights/measurements.ts';
import type { WorstValue } from '../../harness/core/nights/model.ts';
import { worstValuesOf } from '../../harness/core/nights/night.ts';
import { errorMessage } from '../../harness/core/util/errors.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { assignments } from '../../harness/core/util/shell.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { displayStatus, findingSentence, pageName, resultKey, totalsOf } from '../model.ts';
import { amountText, sparkline } from '../nights/changes.ts';
import { readLive } from './live.ts';
import type { Overview, StoredRun, Trend, TrendPoint } from './overview.ts';

export type ReadSuite = (folder: string) => SuiteResult;

/** Older runs are not listed. */
const maxRuns = 200;

export interface Archive {
  overview(): Overview;
  /** By id. */
  run(id: string): StoredRun | undefined;
  /** The folder of a run that is outside the runs folder. */
  otherFolder(id: string): string | undefined;
}

/** Results folders outside the runs folder, with the names under which they are shown. */
export type OtherFolders = () => readonly { readonly name: string; readonly folder: string }[];

/** @param read throws if a folder has no readable result */
export function createArchive(root: string, read: ReadSuite, others: OtherFolders = () => []): Archive {
  const known = new Map<string, { readonly changed: string; readonly run: StoredRun }>();

  const runIn = (folder: string, idOf: (suite?: SuiteResult) => string): StoredRun | undefined => {
    const saved = statSync(join(folder, 'result.json'), { throwIfNoEntry: false })?.mtimeMs;
    if (saved === undefined) return undefined;
    // The report is written after the result.
    const changed = `${saved} ${existsSync(join(folder, 'index.html'))}`;
    const before = known.get(folder);
    if (before?.changed === changed) return before.run;
    const run = summarized(idOf, folder, read);
    known.set(folder, { changed, run });
    return run;
  };
  const runOf = (id: string): StoredRun | undefined => runIn(join(root, id), () => id);
  const outside = () => others().filter(({ folder }) => dirname(folder) !== root);
  /** Their ids begin with that of the suite, so that they sort by time. Other programs write a `result.json` too. */
  const finishedIn = (folders: ReturnType<OtherFolders>) =>
    folders.flatMap(({ name, folder }) => {
      const run = runIn(folder, (suite) => `${suite?.id}@${name}`);
      return run?.summary === undefined ? [] : [{ run: { ...run, folder: name }, folder }];
    });
  const other = (id: string) => (id.includes('@') ? finishedIn(outside()).find(({ run }) => run.id === id) : undefined);

  return {
    run: (id) => (idsBelow(root).includes(id) ? runOf(id) : other(id)?.run),
    otherFolder: (id) => other(id)?.folder,
    overview() {
      const ids = idsBelow(root);
      const folders = outside();
      const runs = [
        ...ids.slice(0, maxRuns).flatMap((id) => runOf(id) ?? []),
        ...finishedIn(folders).map(({ run }) => run),
      ].sort((a, b) => (a.id < b.id ? 1 : -1));
      const all = [...ids.map((name) => ({ name, folder: join(root, name) })), ...folders];
      return {
        root,
        live: all.flatMap(({ name: id, folder }) => {
          const live = readLive(folder);
          return live === undefined ? [] : [{ id, ...live }];
        }),
        runs: runs.map(withoutResults),
        older: Math.max(0, ids.length - maxRuns),
        trends: trendsOf(runs),
      };
    },
  };
}

/** Run ids, newest first. */
function idsBelow(root: string): string[] {
  if (!existsSync(root)) return [];
  return readdirSync(root, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort()
    .reverse();
}

function summarized(idOf: (suite?: SuiteResult) => string, folder: string, read: ReadSuite): StoredRun {
  let suite: SuiteResult;
  try {
    suite = read(folder);
  } catch (error) {
    return { id: idOf(), unreadable: errorMessage(error) };
  }
  const { statuses, ...sums } = totalsOf(suite);
  return {
    id: idOf(suite),
    summary: {
      ...sums,
      world: suite.world,
      seeds: suite.seeds,
      interrupted: suite.interrupted,
      milliseconds: suite.milliseconds,
      version: suite.version,
      command: commandOf(suite),
      statuses: [...statuses],
      hasPage: existsSync(join(folder, 'index.html')),
      results: suite.findings.map((finding) => ({
        pattern: resultKey(finding),
        title: finding.pattern.title,
        status: displayStatus(finding),
        sentence: findingSentence(finding),
        page: pageName(finding),
        measurements: worstValues(finding.tests.flatMap(worstValuesOf)),
      })),
    },
  };
}

/** Two runs of one command may differ only in their variables. */
function commandOf({ findings, environment }: SuiteResult): string {
  const variables = findings.flatMap(({ provenance = {}, folder }) => assignments(provenance, folder));
  return [...new Set(variables), environment.command ?? ''].join(' ');
}

/** The run list is polled and shows only totals, so omit the results of each pattern. */
function withoutResults({ summary, ...run }: StoredRun): Overview['runs'][number] {
  if (summary === undefined) return run;
  const { results: _, ...sums } = summary;
  return { ...run, summary: sums };
}

function trendsOf(runs: readonly StoredRun[]): Trend[] {
  const trends = new Map<
    string,
    { readonly page: string; readonly points: TrendPoint[]; readonly values: WorstValue[] }
  >();
  for (const { id, summary } of runs.toReversed()) {
    for (const { pattern, page, status, measurements } of summary?.results ?? []) {
      if (status === 'skipped') continue;
      const trend = trends.get(pattern) ?? { page, points: [], values: [] };
      trend.points.push({ run: id, status, hasPage: summary?.hasPage ?? false });
      trend.values.push(...measurements.filter(({ isCost }) => !isCost));
      trends.set(pattern, trend);
    }
  }
  return [...trends]
    .map(([pattern, { values, ...trend }]) => ({ pattern, ...trend, measurements: measurementLines(values) }))
    .sort((a, b) => (a.pattern < b.pattern ? -1 : 1));
}

const measurementLines = (values: readonly WorstValue[]): string[] =>
  groupsOf(values, ({ name }) => name).map((same) => {
    const { name, value, unit } = same.at(-1) ?? same[0];
    return `${name} ${amountText(value, unit)} ${sparkline(same.map((one) => one.value))}`;
  });

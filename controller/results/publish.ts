/**
 * The one path from runs to results. A command only produces findings. This file stores them, adds what a replay needs, applies
 * `knownFailures`, compares with earlier nights, notifies the reporters, deletes old runs and decides the exit code.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { sumBy } from 'es-toolkit';
import { configPatternIds } from '../../harness/configuration/probes.ts';
import { shardText } from '../../harness/core/model/finding.ts';
import type { Provenance } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { configFlags, suiteWords } from '../../harness/core/util/shell.ts';
import type { RunGroup } from '../../harness/histories/retention.ts';
import { createRunId, type RunStore } from '../../harness/histories/store.ts';
import { appName } from '../../reports/html/assets.ts';
import { pointReplay } from '../../reports/replay-command.ts';
import type { SuiteStart } from '../../reports/reporter.ts';
import { createLiveFile } from '../../reports/server/live.ts';
import type { KnownFailure } from '../../targets/catalogue/definitions.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import type { Context } from '../context.ts';
import { isOfDatabase } from '../databases/choose.ts';
import { allPatterns, type Project, warnOfUnknownKeys } from '../lookup.ts';
import { configWarnings } from '../options/keys/config.ts';
import type { Settings } from '../options/options.ts';
import type { SuiteProgress } from '../suite/options.ts';
import { applyRetention, discardRun, openStore } from './folder.ts';
import { acceptance, currentDay } from './known-failures.ts';
import { lockFolder } from './lock.ts';
import { describeMachine } from './machine.ts';
import { comparedWithNeighbours, comparedWithNights, prepareNights } from './nights.ts';
import { exitCodeOfSuite } from './outcome.ts';
import { filesOfErrors } from './own-files.ts';
import { describeProvenance, provenanceOf } from './provenance.ts';
import { createReporters, type JsonOf, writeReportFiles } from './reporting.ts';

export interface Request extends Omit<SuiteStart, 'version' | 'resume'> {
  /**
   * `tests` get everything. A `merge` has findings that their shards completed. A `follow-up`, such as a replay, looks into an
   * earlier result: it writes only pages, prints its own text, and neither replaces nor deletes a run. A `listing` only
   * prints.
   */
  readonly purpose: 'tests' | 'merge' | 'follow-up' | 'listing';
  readonly project: Project;
  readonly settings: Pick<Settings, 'out' | 'results' | 'nights' | 'keep' | 'reporter' | 'json' | 'verbose' | 'failOn'>;
  /** The arguments of the command, for the report. */
  readonly command: readonly string[];
  /** What a finding's replay command needs besides the seed and the config file. */
  replay?(finding: Finding): Pick<Finding, 'flags' | 'command'> & { readonly provenance?: Provenance | undefined };
  /** The ID of the run that this one continues. */
  readonly resumes?: string | undefined;
  /** The command that continues the run in this folder. */
  resumeCommand?(folder: string): string;
  /** It does not stand for its patterns, so neither later nights nor `--last-failed` take it for their last result. */
  readonly isApart?: boolean | undefined;
  /** Other patterns whose files the run writes. */
  readonly alsoWrites?: readonly string[];
  readonly group?: RunGroup | undefined;
  /** Replaces the format of `--json`. */
  readonly json?: JsonOf | undefined;
}

/** Where a command puts its runs. */
export interface Results {
  readonly store: RunStore;
  /** Aborted by Ctrl-C, or when the disk is full. */
  readonly signal: AbortSignal;
  progress(progress: SuiteProgress): void;
  /** Shows a finding as soon as it is known. Returns it as it will be stored. */
  finding(finding: Finding): Finding;
  /** Stores the result so far as an interrupted one, for `merge` and `report` if this process is killed. */
  checkpoint(soFar: Produced): void;
}

/** What is missing is taken from the request. */
export type Produced = Pick<SuiteResult, 'findings'> & Partial<SuiteResult>;

export interface Published {
  readonly result: SuiteResult;
  readonly folder: string;
  /** The reports, with the index last. */
  readonly paths: readonly string[];
  readonly exitCode: number;
}

type Produce = (results: Results) => Promise<Produced>;

export async function publish(context: Context, request: Request, produce: Produce): Promise<Published> {
  const { purpose, settings, resumes } = request;
  if (purpose === 'listing') {
    const out = mkdtempSync(join(tmpdir(), 'pitchpole-listing-'));
    const elsewhere = { ...request, settings: { ...settings, out, results: undefined, nights: undefined } };
    return runAndStore(context, elsewhere, produce).finally(() => rmSync(out, { recursive: true }));
  }
  // Any other run gets a new folder.
  const shared = settings.results ?? (resumes && join(settings.out, resumes));
  const isLocked = shared !== undefined && purpose !== 'follow-up' && context.isFollowUp !== true;
  const unlock = isLocked ? lockFolder(resolve(context.folder, shared)) : undefined;
  return runAndStore(context, request, produce).finally(unlock);
}

async function runAndStore(context: Context, request: Request, produce: Produce): Promise<Published> {
  const { purpose, project, world, baseSeed, seeds, patterns, shard, targets, resumes, alsoWrites = [] } = request;
  const { version } = context;
  const isFollowUp = purpose === 'follow-up';
  const isFirstHand = purpose === 'tests' && context.isFollowUp !== true;
  const settings = { ...request.settings, ...(isFollowUp ? pagesOnly : context.isFollowUp && { results: undefined }) };
  const known = acceptanceOf(isFirstHand ? (project.config.knownFailures ?? []) : [], project);
  const complete = (finding: Finding): Finding =>
    purpose === 'merge' ? finding : known.accept(withReplayInfo(finding, request, context.folder));
  const warnings = purpose === 'merge' ? [] : configWarnings(project.config);
  if (isFollowUp) warnOfUnknownKeys(context, project);
  const nights = settings.nights && resolve(context.folder, settings.nights);
  if (nights) prepareNights(nights, settings.results && resolve(context.folder, settings.results));
  const stop = new AbortController();
  const interrupt = (): void => stop.abort();
  const suffix = shard === undefined ? '' : `-${shardText(shard).replace('/', 'of')}`;
  const store = openStore(context.folder, settings, resumes ?? `${createRunId(baseSeed, new Date())}${suffix}`, {
    patterns: [...patterns, ...alsoWrites],
    full: () => stop.abort('full'),
    resumes: resumes !== undefined,
  });
  const live = purpose === 'tests' ? createLiveFile(store.folder, store.write) : undefined;
  const reporters = [
    ...(isFollowUp ? [] : createReporters(settings, context, request.json)),
    live?.reporter ?? [],
  ].flat();
  const { signal } = stop;
  // A broken pipe stops only a command that listens.
  context.signal.addEventListener('abort', interrupt);
  if (context.signal.aborted) interrupt();
  const resume = request.resumeCommand?.(store.folder);
  const start = {
    version,
    world,
    baseSeed,
    seeds,
    patterns,
    ...defined({ shard, targets, resume, search: request.search }),
  };
  function suiteOf(produced: Produced, interrupted: boolean): SuiteResult {
    const findings = produced.findings.map(complete);
    const command = [...request.command, ...configFlags(project.configFile, context.folder), ...suiteWords(project)];
    return {
      pitchpole: 2,
      id: store.id,
      version,
      world,
      baseSeed,
      seeds,
      milliseconds: sumBy(findings, ({ milliseconds }) => milliseconds),
      ...(warnings.length > 0 && { warnings }),
      ...produced,
      findings,
      ...filesOfErrors(store.folder, findings),
      ...((isFollowUp || context.isFollowUp || request.isApart) && { followUp: true }),
      interrupted,
      environment: {
        ...describeMachine(version, command),
        ...produced.environment,
        ...describeProvenance(findings.map(({ provenance }) => provenance)),
      },
    };
  }
  try {
    for (const reporter of reporters) reporter.start(start);
    const produced = await produce({
      store,
      signal,
      progress({ at, ...progress }) {
        const replay = at && pointReplay(withReplayInfo(at.finding, request, context.folder), baseSeed, at.point);
        for (const reporter of reporters) reporter.progress({ ...progress, ...defined({ replay }) });
      },
      finding(finding) {
        const completed = complete(finding);
        for (const reporter of reporters) reporter.finding(completed);
        return completed;
      },
      checkpoint: (soFar) => store.write(() => store.saveResult(suiteOf(soFar, true))),
    });
    const suite = suiteOf(produced, signal.aborted);
    store.release();
    const warn = (text: string): void => context.stderr.write(`${text}\n`);
    const result = nights ? comparedWithNights(suite, nights, warn) : comparedWithNeighbours(suite, store.folder);
    store.saveResult(result);
    const paths =
      purpose === 'listing'
        ? []
        : await writeReportFiles(result, store.folder, settings, isFollowUp ? {} : context.variables);
    for (const reporter of reporters) reporter.end(result, paths);
    for (const remark of known.remarks(suite.findings)) warn(remark);
    if (signal.reason === 'full')
      throw diskFullError(store.folder, settings.results === undefined ? '--out' : '--results');
    const exitCode = exitCodeOfSuite(result, settings);
    // A resumed run may be in a folder that was named with `--results`.
    if (isFirstHand && resumes === undefined) {
      applyRetention(store, settings, { passed: exitCode === 0, reports: [...paths, appName], group: request.group });
    }
    return { result, folder: store.folder, paths, exitCode };
  } catch (error) {
    // Nothing was run, so `--resume` must not find this folder.
    const refused = error instanceof HarnessError && error.code === 'bad-usage';
    if (refused && resumes === undefined) discardRun(store, settings);
    throw error;
  } finally {
    context.signal.removeEventListener('abort', interrupt);
    live?.remove();
    store.release();
  }
}

const pagesOnly = {
  results: undefined,
  nights: undefined,
  reporter: ['html'],
  json: false,
  failOn: undefined,
} as const;

function acceptanceOf(entries: readonly KnownFailure[], { registry, config, databaseFlags }: Project) {
  const configurable = Object.values(registry.targets).filter(({ configuration }) => configuration);
  const all = [
    ...(entries.length === 0 ? [] : allPatterns(registry).map(({ pattern }) => pattern.id)),
    ...configurable.flatMap(({ name }) => configPatternIds(name)),
    // A command that starts no stack, such as `merge`, cannot know its databases.
    ...(config.compose !== undefined && databaseFlags === undefined
      ? entries.map(({ pattern }) => pattern).filter(isOfDatabase)
      : []),
  ];
  return acceptance(entries, all, currentDay());
}

function withReplayInfo(finding: Finding, { project, replay }: Request, folder: string): Finding {
  const { flags = [], command, provenance: recorded } = replay?.(finding) ?? {};
  const provenance = provenanceOf(finding.target, project, recorded);
  return {
    ...finding,
    ...(flags.length > 0 && { flags }),
    ...defined({ command, config: project.configFile, provenance }),
    folder,
  };
}

const diskFullError = (folder: string, flag: string): HarnessError =>
  new HarnessError({
    code: 'missing',
    message: `The disk of \`${folder}\` was full before the suite was done. The report has the results so far.`,
    hint: `Free some space, or choose another folder with ${flag}.`,
  });

/** A suite as the command line runs it: where its results go, who is told of it, and what is written at its end. */
import { createHash, randomInt } from 'node:crypto';
import { rmSync } from 'node:fs';
import { type SuiteResult, shardText } from '../../harness/core/model/finding.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { configFlags, shellWord } from '../../harness/core/util/shell.ts';
import { createRunId } from '../../harness/histories/store.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import type { Overrides } from '../../harness/run/run-config.ts';
import { sabotaged } from '../../harness/run/sabotage.ts';
import { runSuite } from '../../harness/suite/suite.ts';
import type { Reporter } from '../../reports/reporter.ts';
import { createLiveFile } from '../../reports/server/live.ts';
import type { Context } from '../context.ts';
import { allPatterns, type Chosen, type Project } from '../lookup.ts';
import { pipelineOf, shardOf } from '../options/ci-options.ts';
import { flagsOf, overridesOf, type Settings } from '../options/options.ts';
import { createReporters, writeReportFiles } from '../output/reporting.ts';
import { imageFlags } from './against.ts';
import type { Clusters } from './clusters.ts';
import { describeMachine } from './machine.ts';
import { acceptance, asExpected } from './outcome.ts';
import { openStore } from './results.ts';
import type { Stopped } from './resume.ts';

/**
 * Enough to see every shipped pattern in seconds: the flawed variant is searched for on as many more as it takes. Who wants to
 * know how well the fixed one holds gives `--seeds`.
 */
const quickSeeds = 8;

export interface Asked {
  readonly settings: Settings;
  readonly chosen: readonly Chosen[];
  readonly project: Project;
  readonly clusters?: Clusters | undefined;
  /** As they were typed. */
  readonly filters: readonly string[];
  readonly stopped?: Stopped;
  /** For programs: how their world is made, and what else makes the same run, as flags. */
  readonly program?: { readonly createWorld: WorldFactory; readonly flags: readonly string[] };
}

/** Lies that nobody has noticed in so many runs are not noticed. */
const liesTried = { sim: 20, docker: 3, process: 3 } as const;

export interface Told {
  readonly result: SuiteResult;
  /** Of the reports, the index last. */
  readonly paths: readonly string[];
}

export async function runChosen(context: Context, asked: Asked): Promise<Told> {
  const { settings, project, clusters, stopped, program } = asked;
  const { world, seeds = world === 'sim' ? quickSeeds : 1, variant, workers, guided, repeat, sabotage } = settings;
  const chosen = sabotage
    ? asked.chosen.map(({ target, pattern }) => ({ target, pattern: sabotaged(pattern) }))
    : asked.chosen;
  const { version, variables } = context;
  const shard =
    stopped?.progress.shard ?? (settings.shard === undefined ? undefined : shardOf(settings.shard, variables));
  const baseSeed = settings.seed ?? seedFor(shard !== undefined, variables);
  const part = shard === undefined ? '' : `-${shardText(shard).replace('/', 'of')}`;
  const id = stopped?.id ?? `${createRunId(baseSeed, new Date())}${part}`;
  const all = allPatterns(project.registry).map(({ pattern }) => pattern.id);
  const known = acceptance(project.config.knownFailures ?? [], all, new Date().toISOString().slice(0, 10));
  const stop = new AbortController();
  let isFull = false;
  const full = (): void => {
    isFull = true;
    stop.abort();
  };
  const store = openStore(context.folder, settings, id, { full, resumes: stopped !== undefined });
  const live = createLiveFile(store.folder, store.write);
  const reporters = [...createReporters(settings, context), live.reporter];
  const tell = (what: (reporter: Reporter) => void): void => reporters.forEach(what);
  const patterns = chosen.map(({ pattern }) => pattern.id);
  const resume = ['npx pitchpole run --resume', shellWord(store.folder), ...configFlags(project.configFile)].join(' ');
  const about = { version, world, baseSeed, seeds, patterns, ...(world === 'sim' ? { resume } : {}) };
  tell((reporter) => reporter.start({ ...about, ...defined({ shard }) }));

  const overrides = overridesOf(settings);
  const interrupt = (): void => stop.abort();
  context.signal.addEventListener('abort', interrupt);
  if (context.signal.aborted) interrupt();
  try {
    const suite = await runSuite({
      ...{ patterns: chosen, world, baseSeed, seeds, twins: variant, store, version },
      ...{ overrides, guided, repeat },
      ...(stopped === undefined ? {} : { resume: stopped.progress }),
      registry: project.registry,
      registryUrl: project.url,
      ...defined({ workers, shard }),
      ...defined({ createDockerWorld: clusters?.createWorld ?? program?.createWorld }),
      ...(sabotage ? { tries: Math.max(seeds, liesTried[world]) } : {}),
      // The cluster that is kept is the last one, and each takes the place of the one before: so one at a time.
      ...(settings.keepCluster || (workers !== undefined && workers < 2) ? { parallel: 1 } : {}),
      signal: stop.signal,
      environment: { ...describeMachine(version, commandOf(asked, overrides)), ...clusters?.environment },
      progress: (progress) => tell((reporter) => reporter.progress(progress)),
      finding(finding) {
        const told = known.accept(finding);
        tell((reporter) => reporter.finding(told));
        if (settings.bail && !asExpected(told)) stop.abort();
      },
    });
    const flags = changesOf(asked, overrides);
    const again = { ...(flags.length === 0 ? {} : { flags }), ...defined({ config: project.configFile }) };
    const findings = suite.findings.map((finding) => ({ ...known.accept(finding), ...again }));
    // Stopping at the first failure is as was asked for, not an interruption.
    const result = { ...suite, findings, interrupted: context.signal.aborted || isFull };
    store.release();
    store.saveResult(result);
    const paths = await writeReportFiles(result, store.folder, settings, variables);
    tell((reporter) => reporter.end(result, paths));
    for (const remark of known.remarks(findings)) context.stderr.write(`${remark}\n`);
    if (isFull) throw ranFull(store.folder);
    return { result, paths };
  } catch (error) {
    // No run came of it, and `--resume` is not to find it.
    const refused = error instanceof HarnessError && error.code === 'bad-usage';
    if (refused && stopped === undefined) rmSync(store.folder, { recursive: true, force: true });
    throw error;
  } finally {
    live.remove();
    store.release();
    context.signal.removeEventListener('abort', interrupt);
  }
}

/** By which command it was run, for the report. */
const commandOf = (asked: Asked, overrides: Overrides): string[] => [
  'run',
  ...(asked.stopped === undefined ? asked.filters : ['--resume', asked.stopped.id]),
  ...(asked.settings.guided ? ['--guided'] : []),
  ...(asked.settings.sabotage && asked.stopped === undefined ? ['--sabotage'] : []),
  ...configFlags(asked.project.configFile),
  ...changesOf(asked, overrides),
];

/** What each command has to say again that a report offers. */
const changesOf = ({ settings, program }: Asked, overrides: Overrides): string[] => [
  ...imageFlags(settings.image),
  ...flagsOf(overrides),
  ...(program?.flags ?? []),
];

/** The parts of one suite draw the same seed from the pipeline that they belong to. */
function seedFor(isPart: boolean, variables: Context['variables']): number {
  if (!isPart) return randomInt(2 ** 32);
  const pipeline = pipelineOf(variables);
  if (pipeline !== undefined) return createHash('sha256').update(pipeline).digest().readUInt32BE();
  throw new HarnessError({
    code: 'bad-usage',
    message: 'The parts of a suite need the same seed, and nothing here says to which pipeline this one belongs.',
    hint: 'Give each of them the same --seed.',
  });
}

const ranFull = (folder: string): HarnessError =>
  new HarnessError({
    code: 'missing',
    message: `The disk of \`${folder}\` was full before the suite was done; the report holds the results so far.`,
    hint: 'Free some space, or have results written elsewhere with --out.',
  });

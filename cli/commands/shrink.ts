/**
 * `pitchpole shrink`: reduces a failing run to the smallest one that still fails with the same anomaly. Simulator only.
 *
 * The result is an ordinary history whose header contains the script, so `pitchpole replay` repeats exactly those operations and faults.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { findPattern, flawNamed, openProject, type Project } from '../../controller/lookup.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import * as read from '../../controller/options/values.ts';
import { differences } from '../../controller/results/provenance.ts';
import { writeReportFiles } from '../../controller/results/reporting.ts';
import { suiteOfOne } from '../../controller/results/suite-of-one.ts';
import { worldFlags } from '../../controller/running/simulated-services.ts';
import { overwrite } from '../../controller/screen.ts';
import { seconds } from '../../harness/core/model/define.ts';
import { pointOfNoReturn, type ShrunkRun } from '../../harness/core/model/finding.ts';
import { type Flaw, isExpected } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import {
  createRunId,
  createStore,
  historyName,
  listLogs,
  logsName,
  type RunStore,
  readHistory,
} from '../../harness/histories/store.ts';
import type { NamedFlaw } from '../../harness/run/registry.ts';
import { originOf } from '../../harness/run/replay.ts';
import { type FullRunResult, type RunConfig, runOnce } from '../../harness/run/run.ts';
import { changesOf, isControl, runConfigOf, scenarioOf, type VariantName } from '../../harness/run/run-config.ts';
import { futuresOf } from '../../harness/suite/shrink/futures.ts';
import { drawnSettings, runScript } from '../../harness/suite/shrink/seeded-script.ts';
import { shrink as shrinkRun } from '../../harness/suite/shrink/shrink.ts';
import { storedReplay } from '../../reports/replay-command.ts';
import { type ShrinkSummary, shrinkText } from '../output/shrink-text.ts';
import { storedHistory } from '../stored-history.ts';

interface Flags {
  readonly flaw?: string;
  readonly seed?: string;
  readonly variant?: string;
  readonly limit?: string;
  readonly futures?: boolean;
  readonly out?: string;
  readonly json?: boolean;
  readonly config?: string;
}

/** The number of seeds to search if none is given. */
const searchedSeeds = 500;

/** The run to shrink. */
interface Original {
  readonly config: RunConfig & NamedFlaw & { readonly variant: VariantName };
  readonly run: FullRunResult;
}

export async function shrink(context: Context, what: string, flags: Flags): Promise<number> {
  const { signal, stderr } = context;
  const project = await openProject(context.folder, flags.config);
  const { out } = resolveSettings({ out: flags.out }, context.variables, { ...project.config }).settings;
  const limit = flags.limit === undefined ? undefined : read.duration(flags.limit, '--limit');
  const path = resolve(context.folder, await storedHistory(context, what, flags.config));
  const { config, run } = await (existsSync(path)
    ? fromFile(context, project, path)
    : fromPattern(context, project, what, flags));
  const { target, pattern, flaw, variant } = config;
  const isService = target.system !== undefined;
  const anomaly = anomalyOf(run, flaw);
  const setup = { ...config, settings: run.variant, anomaly };
  const shrunk = await shrinkRun({
    ...setup,
    history: run.history,
    verdicts: run.verdicts,
    limitMs: (limit ?? seconds(isService ? 60 : 10)) / 1e6,
    signal,
    progress: ({ runs, operations, faults, nodes }) =>
      overwrite(stderr, `${runs} runs: ${operations} operations, ${faults} faults, ${nodes} nodes`),
  });
  overwrite(stderr, '');
  if (shrunk === undefined) {
    throw new HarnessError({
      code: 'no-match',
      message: `This failure depends on exact timing and cannot be shrunk: as a script, it did not produce ${anomaly} on any of the seeds tried.`,
      hint: 'Try another seed.',
    });
  }
  const { seeded, runs, finished } = shrunk;
  const store = createStore(resolve(context.folder, out), createRunId(seeded.seed, new Date()));
  const small = await stored(store, historyName(pattern, flaw, 'shrunk'), (sink, logs) =>
    runScript(setup, seeded, sink, logs),
  );
  const full = await stored(store, historyName(pattern, flaw, variant), (sink, logs) =>
    runOnce({ ...config, sink, logs, messages: true }),
  );
  if (isService && (small.hash !== shrunk.run.hash || full.hash !== run.hash)) throw notDeterministic(pattern.id);
  const failedAt = small.verdicts.flatMap(({ anomalies }) => anomalies).find(({ name }) => name === anomaly)?.at;
  const futures =
    // That search takes a thousand runs.
    flags.futures === false || isService
      ? undefined
      : await futuresOf(setup, seeded, failedAt ?? small.history.endedAt, {
          signal,
          progress: (done, of) => overwrite(stderr, `${done} of ${of} forked runs`),
        });
  overwrite(stderr, '');
  const before = { operations: run.operations, faults: run.faults, nodes: run.history.header.nodes.length };
  const shrunkRun: ShrunkRun = { run: small, of: before, nodes: seeded.nodes, runs, finished, ...defined({ futures }) };
  const file = small.toldBy;
  const suite = suiteOfOne({
    id: store.id,
    version: context.version,
    target,
    pattern,
    flaw,
    runs: { [variant]: full },
    shrunk: shrunkRun,
    // An interruption ends the shrinking, but the failure itself is established.
    interrupted: false,
    flags: worldFlags(target, 'sim', project),
    config: project.configFile,
    folder: context.folder,
    command: ['replay', shellWord(file)],
  });
  const result = { ...suite, interrupted: signal.aborted };
  store.saveResult(result);
  const reports = await writeReportFiles(result, store.folder, { reporter: ['html'], json: false });
  const summary: ShrinkSummary = {
    anomaly,
    twin: variant,
    seed: seeded.seed,
    before,
    after: { operations: seeded.script.operations.length, faults: seeded.schedule.length, nodes: seeded.nodes },
    runs,
    milliseconds: Math.round(shrunk.milliseconds),
    finished,
    ...(futures === undefined ? {} : { futures, pointOfNoReturn: pointOfNoReturn(futures) ?? null }),
    file,
    replay: storedReplay(file, {
      folder: context.folder,
      provenance: small.history.header,
      ...defined({ config: project.configFile }),
    }),
    report: reports.at(-1),
    settings: Object.fromEntries(
      drawnSettings(setup, small.variant).map(([name, usual]) => [name, { drawn: small.variant[name], usual }]),
    ),
  };
  const { stdout } = context;
  stdout.write(flags.json ? `${JSON.stringify(summary, null, 2)}\n` : shrinkText(summary, shrunk.run, stdout.colors));
  return signal.aborted ? exitCodes.interrupted : 0;
}

const notDeterministic = (pattern: string): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `\`${pattern}\` is not deterministic: a second execution differed from the first, so the result could not be replayed.`,
    hint: `Run \`pitchpole run ${pattern} -w sim\`, which reports the first event that differs.`,
  });

function anomalyOf({ anomalies, valid, seed }: FullRunResult, flaw: Flaw): string {
  const anomaly = anomalies.find((name) => isExpected(flaw, name)) ?? anomalies[0];
  if (valid === 'invalid' && anomaly !== undefined) return anomaly;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The run with seed ${seedText(seed)} ${valid === 'valid' ? 'passes' : 'is inconclusive'}, so there is no failure to shrink.`,
    hint: 'Pass the seed or the history of a failing run.',
  });
}

/** Performs a run and stores its history. */
async function stored(
  store: RunStore,
  file: string,
  run: (sink: (line: string) => void, logs: string) => Promise<FullRunResult>,
) {
  const lines: string[] = [];
  const { interrupted: _, ...result } = await run((line) => lines.push(line), resolve(store.folder, logsName(file)));
  store.saveHistory(file, lines);
  return {
    ...result,
    ...listLogs(store.folder, file, result.history.header.nodes),
    file,
    toldBy: resolve(store.folder, file),
  };
}

/** A history from Docker is repeated in the simulator, and must fail there too. */
async function fromFile({ stderr }: Context, { registry }: Project, file: string): Promise<Original> {
  const { header } = readHistory(file).history;
  const { overrides = {}, nodes: _, sourceWorld: __, ...origin } = originOf(header, registry);
  const scenario = { ...scenarioOf(origin.flaw, 'sim', overrides), nodes: header.nodes.length };
  const original = await simulate({ ...origin, world: 'sim', scenario, registries: registry, ...changesOf(overrides) });
  for (const difference of differences(header, original.run.history.header)) {
    stderr.write(`This run differs from the recorded one: ${difference}.\n`);
  }
  return original;
}

async function fromPattern(
  { stderr, signal }: Context,
  { registry }: Project,
  id: string,
  flags: Flags,
): Promise<Original> {
  const chosen = findPattern(registry, id);
  const flaw = flawNamed(chosen, flags.flaw);
  const variant = read.choice('flawed', 'fixed')(flags.variant ?? (isControl(flaw) ? 'fixed' : 'flawed'), '--variant');
  const config = { ...runConfigOf({ ...chosen, flaw }, variant, 'sim'), registries: registry };
  if (flags.seed !== undefined) return simulate({ ...config, seed: read.seed(flags.seed, '--seed') });
  for (let seed = 1; seed <= searchedSeeds; seed++) {
    if (signal.aborted)
      throw new HarnessError({
        code: 'interrupted',
        message: 'No failing seed was found yet.',
        hint: 'Pass one with --seed.',
      });
    overwrite(stderr, `Looking for a failure: seed ${seed}`);
    const original = await simulate({ ...config, seed }).finally(() => overwrite(stderr, ''));
    if (original.run.anomalies.some((name) => isControl(flaw) || isExpected(flaw, name))) return original;
  }
  throw new HarnessError({
    code: 'no-match',
    message: `\`${id}\` did not fail on any of the first ${searchedSeeds} seeds.`,
    hint: 'Pass a failing seed with --seed.',
  });
}

async function simulate(config: Original['config']): Promise<Original> {
  const { node, system, worlds } = config.target;
  if (node !== undefined || (system !== undefined && worlds.includes('sim')))
    return { config, run: await runOnce(config) };
  throw new HarnessError({
    code: 'no-match',
    message: `\`${config.pattern.id}\` does not run in the simulator, which shrinking requires.`,
    hint: "The run's report shows the operations that prove the failure.",
  });
}

/**
 * `pitchpole shrink`: from a failing run to the smallest run that still fails with the same anomaly, in the simulator.
 *
 * What it writes is a history like any other. Its header holds the script, so `pitchpole replay` of that
 * file runs those few operations and faults again, and nothing is drawn from a seed that the script tells.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { Chalk } from 'chalk';
import { type FutureMoment, pointOfNoReturn, type ShrunkRun } from '../../harness/core/model/finding.ts';
import { isExpected, type Scenario } from '../../harness/core/model/target.ts';
import type {
  History,
  Json,
  Nanos,
  Operation,
  ScheduledFault,
  VariantSettings,
} from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { configFlags, shellWord } from '../../harness/core/util/shell.ts';
import { createRunId, createStore, historyName, readHistory } from '../../harness/histories/store.ts';
import { originOf } from '../../harness/run/replay.ts';
import { type FullRunResult, type RunOptions, runOnce } from '../../harness/run/run.ts';
import { changesOf, circumstancesOf, scenarioOf, type VariantName } from '../../harness/run/run-config.ts';
import { futuresOf } from '../../harness/suite/shrink/futures.ts';
import { drawnSettings, runScript } from '../../harness/suite/shrink/seeded-script.ts';
import { type ShrinkOptions, type Shrunk, shrink as smallest } from '../../harness/suite/shrink/shrink.ts';
import type { Context } from '../context.ts';
import { type Chosen, findPattern, flawNamed, openProject, type Project } from '../lookup.ts';
import { settle } from '../options/options.ts';
import * as read from '../options/values.ts';
import { writeReportFiles } from '../output/reporting.ts';
import { overwrite } from '../output/screen.ts';
import { suiteOfOne } from '../running/suite-of-one.ts';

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

/** How many seeds are tried where none is given. */
const searched = 500;

export async function shrink(context: Context, what: string, flags: Flags): Promise<number> {
  const project = await openProject(context.folder, flags.config);
  const { settings } = settle({ out: flags.out }, context.variables, { ...project.config });
  const limitMs = read.duration(flags.limit ?? '10s', '--limit') / 1e6;
  const culprit = await (isFile(context, what) ? fromFile(context, project, what) : fromPattern(project, what, flags));
  const { target, pattern, flaw, twin, run, scenario } = culprit;
  const { variant } = run;
  const anomaly = run.anomalies.find((name) => isExpected(flaw, name)) ?? run.anomalies[0];
  if (run.valid !== 'invalid' || anomaly === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `Seed ${seedText(run.seed)} of the ${twin} variant is ${run.valid}: there is no failure to shrink.`,
      hint: 'Give a seed, or a history, that a run called invalid.',
    });
  }
  const options: ShrinkOptions = {
    ...{ target, pattern, flaw, twin, scenario, variant, registries: project.registry, history: run.history, anomaly },
    ...{ limitMs, signal: context.signal, progress: progressOn(context), ...changesOf(culprit.overrides ?? {}) },
  };
  const shrunk = await smallest(options);
  overwrite(context.stderr, '');
  if (shrunk === undefined) {
    throw new HarnessError({
      code: 'no-match',
      message: `Told operation by operation, the run no longer ends in ${anomaly}, on any of 21 seeds.`,
      hint: 'Try another seed: this failure hangs on the very moment of each call.',
    });
  }
  const { seeded } = shrunk;
  const store = createStore(resolve(context.folder, settings.out), createRunId(seeded.seed, new Date()));
  const keep = async (file: string, again: (sink: (line: string) => void) => Promise<FullRunResult>) => {
    const lines: string[] = [];
    const { interrupted: _, ...result } = await again((line) => lines.push(line));
    store.saveHistory(file, lines);
    return { ...result, file, toldBy: resolve(store.folder, file) };
  };
  const small = await keep(historyName(pattern, flaw, 'shrunk'), (sink) => runScript(options, seeded, sink));
  const whole = await keep(historyName(pattern, flaw, twin), (sink) => runAgain(culprit, project.registry, sink));
  const failedAt = small.verdicts.flatMap(({ anomalies }) => anomalies).find(({ name }) => name === anomaly)?.at;
  const futures =
    flags.futures === false
      ? undefined
      : await futuresOf(options, seeded, failedAt ?? small.history.endedAt, {
          signal: context.signal,
          progress: (done, of) => overwrite(context.stderr, `${done} of ${of} futures`),
        });
  overwrite(context.stderr, '');
  const shrunkRun: ShrunkRun = {
    run: small,
    of: { operations: run.operations, faults: run.faults, nodes: run.history.header.nodes.length },
    ...{ nodes: seeded.nodes, runs: shrunk.runs, finished: shrunk.finished },
    ...defined({ futures }),
  };
  const path = resolve(store.folder, historyName(pattern, flaw, 'shrunk'));
  const chosen: Chosen = { target, pattern };
  const suite = suiteOfOne({
    ...{ version: context.version, chosen, flaw, twin, run: whole, shrunk: shrunkRun, id: store.id },
    interrupted: context.signal.aborted,
    changes: [],
    config: project.configFile,
    command: ['replay', shellWord(path)],
  });
  store.saveResult(suite);
  const [report] = (await writeReportFiles(suite, store.folder, { reporter: ['html'], json: false })).slice(-1);
  const settingsKept = Object.fromEntries(
    drawnSettings(options, small.variant).map(([name, usual]) => [name, { drawn: small.variant[name], usual }]),
  );
  const told = {
    ...toldOf(culprit, shrunk, shrunkRun, anomaly, path, report, project.configFile),
    settings: settingsKept,
  };
  context.stdout.write(flags.json ? `${JSON.stringify(told, null, 2)}\n` : inWords(context, told, shrunk));
  return context.signal.aborted ? exitCodes.interrupted : 0;
}

type Origin = ReturnType<typeof originOf>;
interface Culprit extends Origin {
  readonly run: FullRunResult;
  readonly scenario: Scenario;
  readonly variant: VariantSettings;
  /** What its history tells, so that nothing of it is drawn. */
  readonly told?: Pick<RunOptions, 'schedule' | 'story' | 'stalls'>;
}

const isFile = ({ folder }: Context, what: string): boolean => existsSync(resolve(folder, what));

async function fromFile({ folder }: Context, { registry }: Project, file: string): Promise<Culprit> {
  const { history } = readHistory(resolve(folder, file));
  const origin = originOf(history.header, registry);
  const scenario = { ...scenarioOf(origin.flaw, 'sim', origin.overrides), nodes: history.header.nodes.length };
  return again({ ...origin, scenario, variant: history.header.variant }, registry, history);
}

async function fromPattern({ registry }: Project, id: string, flags: Flags): Promise<Culprit> {
  const chosen = findPattern(registry, id);
  const flaw = flawNamed(chosen, flags.flaw);
  const twin: VariantName = read.choice('flawed', 'fixed')(flags.variant ?? 'flawed', '--variant');
  const asked = flags.seed === undefined ? undefined : read.seed(flags.seed, '--seed');
  const seeds = asked === undefined ? Array.from({ length: searched }, (_, index) => index + 1) : [asked];
  for (const seed of seeds) {
    const culprit = await again({ ...circumstancesOf({ ...chosen, flaw }, twin, 'sim'), seed }, registry);
    if (asked !== undefined || culprit.run.anomalies.some((name) => isExpected(flaw, name))) return culprit;
  }
  throw new HarnessError({
    code: 'no-match',
    message: `None of ${searched} seeds makes the ${twin} variant fail.`,
    hint: 'Give a seed that fails with --seed.',
  });
}

async function again(
  culprit: Omit<Culprit, 'run'>,
  registries: Project['registry'],
  history?: History,
): Promise<Culprit> {
  const { target, pattern } = culprit;
  if (target.node === undefined) {
    throw new HarnessError({
      code: 'no-match',
      message: `\`${pattern.id}\` does not run in the simulator, and only there a run can be made smaller.`,
      hint: 'The report of the run shows the operations that prove the failure.',
    });
  }
  const { story, schedule } = history?.header ?? {};
  const stalls = history === undefined ? undefined : history.header.stalls === true;
  const told = { ...defined({ schedule, story, stalls }) };
  return { ...culprit, told, run: await runAgain({ ...culprit, told }, registries) };
}

/** In the simulator, whatever world it came from: a history from containers is a script here, and has to fail here too. */
function runAgain(
  { target, pattern, flaw, twin, scenario, variant, seed, told, overrides = {} }: Omit<Culprit, 'run'>,
  registries: Project['registry'],
  sink?: (line: string) => void,
): Promise<FullRunResult> {
  return runOnce({
    ...{ target, pattern, flaw, twin, scenario, variant, seed, world: 'sim', registries, ...changesOf(overrides) },
    ...told,
    ...(sink === undefined ? {} : { sink, messages: true }),
  });
}

const progressOn =
  (context: Context): NonNullable<ShrinkOptions['progress']> =>
  ({ runs, operations, faults, nodes }) =>
    overwrite(context.stderr, `${runs} runs: ${operations} operations, ${faults} faults, ${nodes} nodes`);

const toldOf = (
  { twin }: Culprit,
  shrunk: Shrunk,
  { of, futures }: ShrunkRun,
  anomaly: string,
  file: string,
  report: string | undefined,
  config: string | undefined,
) => ({
  anomaly,
  twin,
  seed: shrunk.seeded.seed,
  before: of,
  after: {
    operations: shrunk.seeded.story.operations.length,
    faults: shrunk.seeded.schedule.length,
    nodes: shrunk.seeded.nodes,
  },
  runs: shrunk.runs,
  milliseconds: Math.round(shrunk.milliseconds),
  finished: shrunk.finished,
  ...(futures === undefined ? {} : { futures, pointOfNoReturn: pointOfNoReturn(futures) ?? null }),
  file,
  replay: ['npx pitchpole replay', shellWord(file), ...configFlags(config)].join(' '),
  report,
});

type Told = ReturnType<typeof toldOf> & {
  /** Drawn from the seed, and needed for the failure. */
  readonly settings: Readonly<Record<string, { readonly drawn: Json | undefined; readonly usual: Json }>>;
};

function inWords({ stdout }: Context, told: Told, { run }: Shrunk): string {
  const { bold, dim, red } = new Chalk({ level: stdout.colors });
  const { before, after, anomaly } = told;
  const happened = [
    ...run.history.operations.map((operation) => ({ at: operation.calledAt, text: operationText(operation) })),
    ...run.history.header.schedule.map((fault, index) => ({
      at: fault.at,
      text: faultText(fault, run.history.faults[index]?.what),
    })),
  ].sort((a, b) => a.at - b.at);
  const because = run.verdicts.flatMap(({ anomalies }) => anomalies).find(({ name }) => name === anomaly)?.because;
  const lines = [
    `${red(anomaly)} in ${bold(`${after.operations} of ${before.operations} operations, ${after.faults} of ${before.faults} faults, ${after.nodes} of ${before.nodes} nodes`)}`,
    dim(
      `${told.runs} runs in ${(told.milliseconds / 1000).toFixed(1)} s${told.finished ? '' : '; the limit came first, it may be smaller still'}`,
    ),
    ...Object.entries(told.settings).map(
      ([name, { drawn, usual }]) =>
        `with ${name} ${JSON.stringify(drawn)}, which is ${JSON.stringify(usual)} otherwise`,
    ),
    '',
    ...happened.map(({ at, text }) => `  ${secondsText(at)}  ${text}`),
    '',
    ...(because === undefined ? [] : [because, '']),
    ...(told.futures === undefined ? [] : [inevitability(told.futures), '']),
    `again    ${told.replay}`,
    ...(told.report === undefined ? [] : [`report   ${told.report}`]),
  ];
  return `${lines.join('\n')}\n`;
}

function inevitability(futures: readonly FutureMoment[]): string {
  const at = pointOfNoReturn(futures);
  const share = ({ failed, of }: FutureMoment): string => `${failed} of ${of}`;
  const [first] = futures;
  const begin = first === undefined ? '' : `; at the start ${share(first)} did`;
  if (at === undefined) return `It never became inevitable: some futures escape to the end${begin}.`;
  return `Inevitable from ${(at / 1e9).toFixed(3)} s on: nearly all futures that part from the run then fail${begin}.`;
}

const secondsText = (at: Nanos): string => `${(at / 1e9).toFixed(3).padStart(8)} s`;

function operationText({ process, node, action, key, input, completion, returnedAt }: Operation): string {
  const asked = `${action}(${[key, input]
    .filter((part) => part !== undefined && part !== null)
    .map((part) => JSON.stringify(part))
    .join(', ')})`;
  const answer =
    completion.type === 'ok' ? JSON.stringify(completion.output) : `${completion.type}: ${completion.error}`;
  const when = returnedAt === undefined ? 'never' : `at ${(returnedAt / 1e9).toFixed(3)} s`;
  return `p${process} asks ${node}  ${asked} → ${answer}, ${when}`;
}

const faultText = ({ nemesis, lasts }: ScheduledFault, what: string | undefined): string =>
  `${nemesis} for ${(lasts / 1e9).toFixed(3)} s${what === undefined || what === '' ? '' : `: ${what}`}`;

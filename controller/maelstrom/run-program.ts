/**
 * `pitchpole run -w process --bin …`: tests a user's Maelstrom program under one workload. The exit code is the run's result:
 * 0 pass, 1 fail, 2 inconclusive.
 */

import { randomInt } from 'node:crypto';
import { relative, resolve } from 'node:path';
import { flawOf } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { createRunId } from '../../harness/histories/store.ts';
import { commandOf } from '../../harness/process/command.ts';
import { createProcessWorld } from '../../harness/process/world.ts';
import { runOnce, type WorldFactory } from '../../harness/run/run.ts';
import { seedOf, settingsOf, storedOverrides } from '../../harness/run/run-config.ts';
import { ownProgram, programWorkloads, setupMessagesOf } from '../../targets/programs/program.ts';
import type { Context } from '../context.ts';
import type { Project } from '../lookup.ts';
import { flagsOf, overridesOf, type Settings } from '../options/options.ts';
import { suggestion } from '../options/values.ts';
import { applyRetention, openStore } from '../results/folder.ts';
import { exitCodeOfSuite } from '../results/outcome.ts';
import { createReporters, writeReportFiles } from '../results/reporting.ts';
import { exitCodeOfRun, suiteOfOne } from '../results/suite-of-one.ts';
import { runChosen } from '../running/run-suite.ts';
import { followLogs } from './follow-logs.ts';
import { networkFor, programFlags, programScenario } from './plan.ts';

export async function runProgram(
  context: Context,
  settings: Settings,
  project: Project,
  filters: readonly string[],
  nodeNames?: readonly string[],
): Promise<number> {
  const program = { ...programOf(settings, filters), nodeNames };
  if (settings.sabotage) return runSabotaged(context, settings, project, program);
  const { seed = randomInt(2 ** 32), seeds = 1 } = settings;
  let worst = 0;
  for (let index = 0; index < seeds; index++) {
    const code = await runSeed(context, settings, project, { ...program, seed: seedOf(seed, index), baseSeed: seed });
    // As in Maelstrom, stop at the first failure, so that its results are the latest.
    if (code !== 0 && code !== 2) return code;
    worst = Math.max(worst, code);
  }
  return worst;
}

interface Program {
  readonly bin: string;
  readonly workload: string;
  /** Default: n0, n1 and so on. */
  readonly nodeNames?: readonly string[] | undefined;
}

/** Runs every kind of sabotage, and a few normal runs, as one suite. */
async function runSabotaged(context: Context, settings: Settings, project: Project, program: Program): Promise<number> {
  const { bin, workload, nodeNames } = program;
  const { target, pattern, control } = ownProgram(bin, workload, nodeNames);
  const nodes = settings.nodes ?? target.defaultNodes;
  const scenario = { ...programScenario(settings, flawOf(control), workload, nodes), nodes };
  const { nemesis, faultPlan } = settings;
  const { concurrency } = overridesOf(settings, nodes);
  const { result } = await runChosen(context, {
    // The nodes, the clients and the faults are already part of the scenario.
    settings: { ...settings, nodes: undefined, concurrency: undefined, nemesis: undefined, faultPlan: undefined },
    chosen: [{ target, pattern: { ...pattern, controls: [{ ...control, scenario }] } }],
    project,
    filters: ['-w', 'process'],
    program: {
      createWorld: programWorlds(settings, commandOf(bin, context.folder), workload),
      flags: [
        '--bin',
        shellWord(bin),
        ...nodesFlag(nodeNames ?? nodes),
        ...flagsOf(storedOverrides(defined({ concurrency, nemesis, faultPlan }))),
        ...programFlags(settings),
        '--sabotage',
      ],
    },
  });
  return exitCodeOfSuite(result, settings);
}

/** One run, with its own results folder. */
async function runSeed(
  context: Context,
  settings: Settings,
  { registry, configFile }: Project,
  { bin, workload, nodeNames, seed, baseSeed }: Program & { readonly seed: number; readonly baseSeed: number },
): Promise<number> {
  const command = commandOf(bin, context.folder);
  const { target, pattern, control } = ownProgram(bin, workload, nodeNames);
  const flaw = flawOf(control);
  const nodes = settings.nodes ?? target.defaultNodes;
  const overrides = overridesOf({ ...settings, nodes: undefined }, nodes);
  const scenario = programScenario(settings, flaw, workload, nodes);
  const createWorld = programWorlds(settings, command, workload);
  const flags = [
    '--bin',
    shellWord(bin),
    ...nodesFlag(nodeNames ?? settings.nodes),
    ...flagsOf(overrides),
    ...programFlags(settings),
  ];
  const store = openStore(context.folder, settings, createRunId(seed, new Date()), { patterns: [pattern.id] });
  const file = `program-${workload}.jsonl`;
  const logs = resolve(store.folder, `program-${workload}`);
  const history = store.openHistory(file);
  const reporters = createReporters(settings, context);
  const { version } = context;
  const start = { version, world: 'process', baseSeed: seed, seeds: 1, patterns: [pattern.id] } as const;
  for (const reporter of reporters) reporter.start(start);
  const ids = Object.keys(target.roles(nodes));
  const logOf = (node: string): string => `${logs}.${node}.log`;
  const follower = settings.logStderr ? followLogs(ids, logOf, (text) => context.stderr.write(text)) : undefined;
  try {
    const { interrupted, ...run } = await runOnce({
      target,
      pattern,
      flaw,
      variant: 'fixed',
      scenario,
      seed,
      world: 'process',
      registries: registry,
      settings: settingsOf(target, flaw, scenario, 'fixed'),
      createWorld: (options) => createWorld({ ...options, logs }),
      sink: history.sink,
      messages: true,
      stopEarly: overrides.stopEarly ?? false,
      signal: context.signal,
    });
    history.close();
    follower?.stop();
    const suite = suiteOfOne({
      id: store.id,
      version,
      target,
      pattern,
      flaw,
      runs: { fixed: { ...run, file } },
      interrupted,
      flags,
      config: configFile,
      command: ['run', '-w', 'process', ...flags, '--seed', seedText(seed)],
      environment: Object.fromEntries(ids.map((node) => [`log of ${node}`, relative(context.folder, logOf(node))])),
    });
    store.saveResult(suite);
    const paths = await writeReportFiles(suite, store.folder, settings);
    for (const reporter of reporters) {
      for (const finding of suite.findings) reporter.finding(finding);
      reporter.end(suite, paths);
    }
    if (interrupted) return exitCodes.interrupted;
    const code = exitCodeOfRun(run, 'fixed', flaw);
    // All seeds of one command count as one run.
    const group = { name: `program ${baseSeed}`, part: String(seed) };
    applyRetention(store, settings, { passed: code === 0, reports: paths, group });
    return code;
  } finally {
    follower?.stop();
    history.close();
  }
}

const nodesFlag = (nodes: number | readonly string[] | undefined): string[] =>
  nodes === undefined ? [] : ['--nodes', String(nodes)];

function programWorlds(settings: Settings, command: ReturnType<typeof commandOf>, workload: string): WorldFactory {
  const network = networkFor(settings);
  return ({ logs = '', ...options }) =>
    createProcessWorld({
      ...options,
      command,
      logs,
      setupMessages: (_node, all) => setupMessagesOf(workload, all, settings.topology),
      ...defined({ network }),
    });
}

/** @throws HarnessError if the program or the workload is missing, or if a pattern was named. */
function programOf({ bin, workload }: Settings, filters: readonly string[]): Program {
  const refuse = (message: string, hint: string): never => {
    throw new HarnessError({ code: 'bad-usage', message, hint });
  };
  const example = 'pitchpole run -w process --workload lin-kv --bin "python3 node.py"';
  if (filters.length > 0) {
    refuse(
      `The world \`process\` runs your own program and does not take the pattern \`${filters[0]}\`.`,
      `Remove it: ${example}`,
    );
  }
  if (bin === undefined)
    return refuse('The world `process` needs a program.', `Pass its command with --bin: ${example}`);
  const known = `Available workloads: ${programWorkloads.join(', ')}.`;
  if (workload === undefined) return refuse('The world `process` needs a workload.', `Add --workload. ${known}`);
  if (!programWorkloads.includes(workload)) {
    refuse(
      `The workload \`${workload}\` is not available for programs.`,
      suggestion(workload, programWorkloads, known),
    );
  }
  return { bin, workload };
}

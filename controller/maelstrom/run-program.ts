/**
 * `pitchpole run -w process --bin …`: tests a user's Maelstrom program under one workload. The exit code is the run's result:
 * 0 pass, 1 fail, 2 inconclusive.
 */

import { randomInt } from 'node:crypto';
import { relative, resolve } from 'node:path';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { runOnce, type WorldFactory } from '../../harness/run/run.ts';
import { seedOf, settingsOf } from '../../harness/run/run-config.ts';
import { commandOf } from '../../harness/worlds/process/command.ts';
import { createProcessWorld } from '../../harness/worlds/process/world.ts';
import { findingOfRuns } from '../../targets/catalogue/single-runs.ts';
import { testOf } from '../../targets/catalogue/tests.ts';
import { ownProgram, programWorkloads, setupMessagesOf } from '../../targets/programs/program.ts';
import type { Context } from '../context.ts';
import type { Project } from '../lookup.ts';
import { flagsOf, overridesOf, type Settings } from '../options/options.ts';
import { suggestion } from '../options/values.ts';
import { publish, type Request } from '../results/publish.ts';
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
  const scenario = { ...programScenario(settings, control, workload, nodes), nodes };
  const { nemesis, faultPlan } = settings;
  const { concurrency } = overridesOf(settings, nodes);
  const { exitCode } = await runChosen(context, {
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
        ...flagsOf(defined({ concurrency, nemesis, faultPlan })),
        ...programFlags(settings),
        '--sabotage',
      ],
    },
  });
  return exitCode;
}

/** One run, with its own results folder. */
async function runSeed(
  context: Context,
  settings: Settings,
  project: Project,
  { bin, workload, nodeNames, seed, baseSeed }: Program & { readonly seed: number; readonly baseSeed: number },
): Promise<number> {
  const command = commandOf(bin, context.folder);
  const { target, pattern, control } = ownProgram(bin, workload, nodeNames);
  const test = testOf(control);
  const nodes = settings.nodes ?? target.defaultNodes;
  const overrides = overridesOf({ ...settings, nodes: undefined }, nodes);
  const scenario = programScenario(settings, test, workload, nodes);
  const createWorld = programWorlds(settings, command, workload);
  const flags = [
    '--bin',
    shellWord(bin),
    ...nodesFlag(nodeNames ?? settings.nodes),
    ...flagsOf(overrides),
    ...programFlags(settings),
  ];
  const request: Request = {
    purpose: 'tests',
    project,
    settings,
    world: 'process',
    baseSeed: seed,
    seeds: 1,
    patterns: [pattern.id],
    command: ['run', '-w', 'process', ...flags, '--seed', seedText(seed)],
    replay: () => ({ flags }),
    // All seeds of one command count as one run.
    group: { name: `program ${baseSeed}`, part: String(seed) },
  };
  const { exitCode } = await publish(context, request, async ({ store, signal, finding: show }) => {
    const file = `program-${workload}.jsonl`;
    const logs = resolve(store.folder, `program-${workload}`);
    const history = store.openHistory(file);
    const ids = Object.keys(target.roles(nodes));
    const logOf = (node: string): string => `${logs}.${node}.log`;
    const follower = settings.logStderr ? followLogs(ids, logOf, (text) => context.stderr.write(text)) : undefined;
    const { interrupted, ...run } = await runOnce({
      target,
      pattern,
      test,
      scenario,
      seed,
      world: 'process',
      signal,
      registries: project.registry,
      settings: settingsOf(target, test, scenario),
      createWorld: (options) => createWorld({ ...options, logs }),
      sink: history.sink,
      messages: true,
      stopEarly: overrides.stopEarly ?? false,
    }).finally(() => {
      follower?.stop();
      history.close();
    });
    return {
      findings: [show(findingOfRuns({ target, pattern, test, runs: { fixed: { ...run, file } }, interrupted }))],
      environment: Object.fromEntries(ids.map((node) => [`log of ${node}`, relative(context.folder, logOf(node))])),
    };
  });
  return exitCode;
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

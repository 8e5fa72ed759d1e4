/**
 * `pitchpole run -w process --bin …`: somebody's own program, once, under one workload. It has no flawed variant, so the
 * verdict on the run is what counts: 0 valid, 1 invalid, 2 unknown.
 */

import { randomInt } from 'node:crypto';
import { relative, resolve } from 'node:path';
import type { RunResult } from '../../harness/core/model/finding.ts';
import { flawOf } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { createRunId } from '../../harness/histories/store.ts';
import { commandOf } from '../../harness/process/command.ts';
import { createProcessWorld } from '../../harness/process/world.ts';
import { runOnce, type WorldFactory } from '../../harness/run/run.ts';
import { seedOf, variantOf } from '../../harness/run/run-config.ts';
import { doubtOf } from '../../harness/suite/results/conclude.ts';
import { plural } from '../../reports/text.ts';
import { greetingsOf, ownProgram, programWorkloads } from '../../targets/programs/program.ts';
import type { Context } from '../context.ts';
import type { Project } from '../lookup.ts';
import { networkFor, programFlags, programScenario } from '../maelstrom/plan.ts';
import { flagsOf, overridesOf, type Settings } from '../options/options.ts';
import { suggestion } from '../options/values.ts';
import { followLogs } from '../output/follow-logs.ts';
import { createReporters, writeReportFiles } from '../output/reporting.ts';
import { codeOf as codeOfSuite } from '../running/outcome.ts';
import { openStore } from '../running/results.ts';
import { runChosen } from '../running/run-suite.ts';
import { codeOf, suiteOfOne } from '../running/suite-of-one.ts';

export async function runProgram(
  context: Context,
  settings: Settings,
  project: Project,
  filters: readonly string[],
): Promise<number> {
  const asking = asked(settings, filters);
  if (settings.sabotage) return runSabotaged(context, settings, project, asking);
  const { seed = randomInt(2 ** 32), seeds = 1 } = settings;
  let worst = 0;
  for (let index = 0; index < seeds; index++) {
    const code = await runSeed(context, settings, project, { ...asking, seed: seedOf(seed, index) });
    // As in Maelstrom, the first run that is not as it should be is the last: it is what one wants to look at.
    if (code !== 0 && code !== 2) return code;
    worst = Math.max(worst, code);
  }
  return worst;
}

interface Asked {
  readonly bin: string;
  readonly workload: string;
}

/** The same runs with clients that lie, and a few with honest ones, as one suite. */
async function runSabotaged(context: Context, settings: Settings, project: Project, asked: Asked): Promise<number> {
  const { bin, workload } = asked;
  const { target, pattern, control } = ownProgram(bin, workload);
  const nodes = settings.nodes ?? target.defaultNodes;
  const scenario = { ...programScenario(settings, flawOf(control), workload, nodes), nodes };
  const { nemesis, faultPlan: weather } = settings;
  const { result } = await runChosen(context, {
    // The faults stand in the scenario by now.
    settings: { ...settings, nodes, nemesis: undefined, faultPlan: undefined },
    chosen: [{ target, pattern: { ...pattern, controls: [{ ...control, scenario }] } }],
    ...{ project, filters: ['-w', 'process'] },
    program: {
      createWorld: programWorlds(settings, commandOf(bin, context.folder), workload),
      flags: [
        ...['--bin', shellWord(bin), ...flagsOf(defined({ nemesis, weather })), ...programFlags(settings)],
        '--sabotage',
      ],
    },
  });
  return codeOfSuite(result, settings);
}

/** One run, with results of its own. */
async function runSeed(
  context: Context,
  settings: Settings,
  { registry, configFile }: Project,
  { bin, workload, seed }: Asked & { readonly seed: number },
): Promise<number> {
  const command = commandOf(bin, context.folder);
  const { target, pattern, control } = ownProgram(bin, workload);
  const flaw = flawOf(control);
  const nodes = settings.nodes ?? target.defaultNodes;
  const overrides = overridesOf(settings, nodes);
  const scenario = programScenario(settings, flaw, workload, nodes);
  const createWorld = programWorlds(settings, command, workload);
  const flags = ['--bin', shellWord(bin), ...flagsOf(overrides), ...programFlags(settings)];
  const store = openStore(context.folder, settings, createRunId(seed, new Date()));
  const file = `program-${workload}.jsonl`;
  const logs = resolve(store.folder, `program-${workload}`);
  const history = store.openHistory(file);
  const reporters = createReporters(settings, context);
  const { version } = context;
  const about = { version, world: 'process', baseSeed: seed, seeds: 1, patterns: [pattern.id] } as const;
  for (const reporter of reporters) reporter.start(about);
  const ids = Object.keys(target.roles(nodes));
  const logOf = (node: string): string => `${logs}.${node}.log`;
  const shown = settings.logStderr ? followLogs(ids, logOf, (text) => context.stderr.write(text)) : undefined;
  try {
    const { interrupted, ...run } = await runOnce({
      ...{ target, pattern, flaw, twin: 'fixed', scenario, seed, world: 'process', registries: registry },
      variant: variantOf(target, flaw, scenario, 'fixed'),
      createWorld: (options) => createWorld({ ...options, logs }),
      sink: history.sink,
      messages: true,
      stopEarly: overrides.stopEarly ?? false,
      signal: context.signal,
    });
    history.close();
    shown?.stop();
    const suite = suiteOfOne({
      ...{ version, chosen: { target, pattern }, flaw, twin: 'fixed' },
      ...{ run: { ...run, file }, id: store.id, interrupted },
      because: `${plural(run.operations, 'operation')} under ${plural(run.faults, 'fault')}: ${run.valid}${reasonOf(run)}`,
      changes: flags,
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
    return codeOf(run, 'fixed', flaw);
  } finally {
    shown?.stop();
    history.close();
  }
}

function programWorlds(settings: Settings, command: ReturnType<typeof commandOf>, workload: string): WorldFactory {
  const network = networkFor(settings);
  return ({ logs = '', ...options }) =>
    createProcessWorld({
      ...{ ...options, command, logs },
      greetings: (_node, all) => greetingsOf(workload, all, settings.topology),
      ...defined({ network }),
    });
}

/** @throws HarnessError for a run that is not fully described, or described for another world. */
function asked({ bin, workload }: Settings, filters: readonly string[]): Asked {
  const refuse = (message: string, hint: string): never => {
    throw new HarnessError({ code: 'bad-usage', message, hint });
  };
  const example = 'pitchpole run -w process --workload lin-kv --bin "python3 node.py"';
  if (filters.length > 0) {
    refuse(
      `The world \`process\` runs a program of your own, and no pattern \`${filters[0]}\`.`,
      `Leave it out: ${example}`,
    );
  }
  if (bin === undefined) return refuse('The world `process` needs a program.', `Give its command: ${example}`);
  const known = `Workloads of programs are ${programWorkloads.join(', ')}.`;
  if (workload === undefined) return refuse('The world `process` needs a workload.', `Add --workload. ${known}`);
  if (!programWorkloads.includes(workload)) {
    refuse(`Programs have no client for a workload \`${workload}\`.`, suggestion(workload, programWorkloads, known));
  }
  return { bin, workload };
}

/** What is to be said after the verdict. */
function reasonOf(run: RunResult): string {
  if (run.valid === 'unknown') return `, because ${doubtOf(run)}`;
  const [anomaly] = run.verdicts.flatMap(({ valid, anomalies }) => (valid === 'invalid' ? anomalies : []));
  return anomaly === undefined ? '' : `, ${run.anomalies.join(', ')}. ${anomaly.because}`;
}

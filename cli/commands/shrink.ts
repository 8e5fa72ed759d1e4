/**
 * `pitchpole shrink`: reduces a failing run to the smallest one that still fails with the same anomaly. Simulator only.
 *
 * The result is an ordinary history whose header contains the script, so `pitchpole replay` repeats exactly those operations and faults.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { withDatabaseOf } from '../../controller/databases/choose.ts';
import {
  findPattern,
  openProject,
  type Project,
  refuseOtherScenario,
  testNamed,
  withNodes,
} from '../../controller/lookup.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import * as read from '../../controller/options/values.ts';
import { differences } from '../../controller/results/provenance.ts';
import { publish, type Request } from '../../controller/results/publish.ts';
import { worldFlags } from '../../controller/running/simulated-services.ts';
import { overwrite } from '../../controller/screen.ts';
import { storedRoundsOf } from '../../harness/core/measure/episodes.ts';
import { seconds } from '../../harness/core/model/define.ts';
import { pointOfNoReturn, type ShrunkRun } from '../../harness/core/model/finding.ts';
import { hasNodeCode, isSystem } from '../../harness/core/model/target-kinds.ts';
import type { History } from '../../harness/core/model/types.ts';
import { relevantNames } from '../../harness/core/test/known.ts';
import { expects, fileLabelOf, mustPass } from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { historyName, readHistory } from '../../harness/histories/store.ts';
import { futuresOf } from '../../harness/loop/shrink/futures.ts';
import { drawnSettings, runScript } from '../../harness/loop/shrink/seeded-script.ts';
import { shrink as shrinkRun } from '../../harness/loop/shrink/shrink.ts';
import { storedRun } from '../../harness/loop/stored-run.ts';
import { type FullRunResult, type RunConfig, runOnce } from '../../harness/run/run.ts';
import { changesOf, runConfigOf, scenarioOf } from '../../harness/run/run-config.ts';
import { storedReplay } from '../../reports/replay-command.ts';
import type { NamedTest } from '../../targets/catalogue/find-test.ts';
import { originOf } from '../../targets/catalogue/find-test.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { findingOfRuns } from '../../targets/catalogue/single-runs.ts';
import { inVariant, type Test, variantOf } from '../../targets/catalogue/tests.ts';
import { type ShrinkSummary, shrinkText } from '../output/shrink-text.ts';
import { shrinkSteps } from '../replay/shrink-steps.ts';
import { storedHistory } from '../stored-history.ts';

interface Flags {
  readonly flaw?: string;
  readonly scenario?: string;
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
  readonly config: RunConfig & NamedTest;
  readonly run: FullRunResult;
}

export async function shrink(context: Context, what: string, flags: Flags): Promise<number> {
  const { signal, stderr } = context;
  const opened = await openProject(context.folder, flags.config);
  const { settings } = resolveSettings({ out: flags.out }, context.variables, { ...opened.config });
  const limit = flags.limit === undefined ? undefined : read.duration(flags.limit, '--limit');
  const path = resolve(context.folder, await storedHistory(context, what, flags.config));
  const recorded = existsSync(path) ? readHistory(path).history : undefined;
  if (recorded !== undefined) refuseOtherScenario(recorded.header, flags.scenario);
  const whole = await withDatabaseOf(
    context,
    opened,
    recorded === undefined ? what : recorded.header.pattern,
    {
      ...flags,
      world: 'sim',
    },
    recorded?.header.nodes,
  );
  const project = withNodes(whole, recorded?.header.nodes.length);
  const options = { what, project, settings, limit, json: flags.json };
  if (recorded && storedRoundsOf(recorded)) return shrinkSteps(context, recorded, options);
  const { config, run } = await (recorded
    ? fromFile(context, project, recorded)
    : fromPattern(context, project, what, flags));
  if (storedRoundsOf(run.history)) return shrinkSteps(context, run.history, options);
  if (run.history.header.linux !== undefined) await refuseLinuxPrograms(config);
  const { target, pattern, test } = config;
  const variant = variantOf(test);
  const isService = isSystem(target);
  const anomaly = anomalyOf(run, test);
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
  const request: Request = {
    purpose: 'follow-up',
    project,
    settings,
    world: 'sim',
    baseSeed: seeded.seed,
    seeds: 1,
    patterns: [pattern.id],
    command: ['shrink', shellWord(what)],
    replay: () => ({ flags: worldFlags(target, 'sim', project), provenance: run.history.header }),
  };
  const before = { operations: run.operations, faults: run.faults, nodes: run.history.header.nodes.length };
  const { result, paths } = await publish(context, request, async ({ store }) => {
    const stored = async (name: string, perform: Parameters<typeof storedRun>[2]) => {
      const file = historyName(pattern, test, name);
      return { ...(await storedRun(store, file, perform)), replayFile: resolve(store.folder, file) };
    };
    const small = await stored('shrunk', ({ sink, logs }) => runScript(setup, seeded, sink, logs));
    const full = await stored(fileLabelOf(test), ({ sink, logs }) =>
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
    const smallest = { run: small, of: before, nodes: seeded.nodes, runs, finished, ...defined({ futures }) };
    // An interruption ends the shrinking, but the failure itself is established.
    return { findings: [findingOfRuns({ target, pattern, test, runs: { [variant]: full }, shrunk: smallest })] };
  });
  const finding = result.findings[0] as Finding;
  const { run: small, futures } = finding.tests.map((found) => found.shrunk)[0] as ShrunkRun;
  const file = small.replayFile as string;
  const summary: ShrinkSummary = {
    anomaly,
    ...defined({ label: test.label }),
    seed: seeded.seed,
    before,
    after: { operations: seeded.script.operations.length, faults: seeded.schedule.length, nodes: seeded.nodes },
    runs,
    milliseconds: Math.round(shrunk.milliseconds),
    finished,
    ...(futures === undefined ? {} : { futures, pointOfNoReturn: pointOfNoReturn(futures) ?? null }),
    file,
    replay: storedReplay(file, finding),
    report: paths.at(-1),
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

function anomalyOf({ verdicts, history, valid, seed }: FullRunResult, test: Test): string {
  const anomalies = relevantNames({ verdicts }, history.header.changed?.known);
  const anomaly = anomalies.find((name) => expects(test, name)) ?? anomalies[0];
  if (valid === 'invalid' && anomaly !== undefined) return anomaly;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The run with seed ${seedText(seed)} ${valid === 'valid' ? 'passes' : 'is inconclusive'}, so there is no failure to shrink.`,
    hint: 'Pass the seed or the history of a failing run.',
  });
}

/** A history from Docker is repeated in the simulator, and must fail there too. */
async function fromFile({ stderr }: Context, { registry }: Project, { header }: History): Promise<Original> {
  const { overrides = {}, nodes: _, sourceWorld: __, ...origin } = originOf(header, registry);
  const scenario = { ...scenarioOf(origin.test, 'sim', overrides), nodes: header.nodes.length };
  const original = await simulate({
    ...origin,
    world: 'sim',
    scenario,
    registries: registry,
    ...changesOf(overrides),
  });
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
  const test = inVariant(
    testNamed(chosen, flags.scenario ?? flags.flaw),
    read.variant('fixed')(flags.variant ?? 'buggy', '--variant'),
  );
  const config = { ...runConfigOf({ ...chosen, test }, 'sim'), registries: registry };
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
    if (original.run.anomalies.some((name) => mustPass(test) || expects(test, name))) return original;
  }
  throw new HarnessError({
    code: 'no-match',
    message: `\`${id}\` did not fail on any of the first ${searchedSeeds} seeds.`,
    hint: 'Pass a failing seed with --seed.',
  });
}

async function simulate(config: Original['config']): Promise<Original> {
  if (config.test.kind === 'points') {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`${config.pattern.id}\` tries one point at a time, so its failures are as small as they can be.`,
      hint: 'Repeat one with the replay command of its report.',
    });
  }
  const { target } = config;
  const isSimulatedService = isSystem(target) && target.worlds.includes('sim');
  if (isSimulatedService && !config.scenario.steps?.hasEpisodes) await refuseLinuxPrograms(config);
  if (hasNodeCode(target) || isSimulatedService) return { config, run: await runOnce(config) };
  throw new HarnessError({
    code: 'no-match',
    message: `\`${config.pattern.id}\` does not run in the simulator, which shrinking requires.`,
    hint: "The run's report shows the operations that prove the failure.",
  });
}

async function refuseLinuxPrograms({ target, settings }: RunConfig): Promise<void> {
  const { plansOf } = await import('../../harness/worlds/sim/services/world.ts');
  const plans = await plansOf({ target, variant: settings, roles: target.roles(target.defaultNodes) });
  if (Object.values(plans).every(({ kind }) => kind !== 'linux')) return;
  throw new HarnessError({
    code: 'no-match',
    message:
      'A run of Linux programs cannot be shrunk without stored steps, because any edit changes the order of their threads.',
    hint: "The run's report shows the operations that prove the failure.",
  });
}

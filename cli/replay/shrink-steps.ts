/** `pitchpole shrink` for a history with stored rounds. One from containers is shrunk in the simulator, if its steps fail there too. */

import type { Context } from '../../controller/context.ts';
import type { Project } from '../../controller/lookup.ts';
import type { Settings } from '../../controller/options/options.ts';
import { publish, type Request } from '../../controller/results/publish.ts';
import { prepareServices, worldFlags } from '../../controller/running/simulated-services.ts';
import { overwrite, slowProgress } from '../../controller/screen.ts';
import { createPool, defaultWorkers } from '../../controller/suite/workers/pool.ts';
import type { ShrunkRun } from '../../harness/core/model/finding.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import { failuresIn } from '../../harness/core/search/failures.ts';
import { isKnown } from '../../harness/core/test/known.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { shrinkBySteps } from '../../harness/loop/shrink/by-steps.ts';
import { createSession } from '../../harness/loop/workers/session.ts';
import { crashVerdicts } from '../../harness/run/crashes.ts';
import { checkersOf } from '../../harness/run/run-config.ts';
import { proofLines } from '../../reports/contract.ts';
import { findingSentence, shrunkSize } from '../../reports/model.ts';
import { storedReplay } from '../../reports/replay-command.ts';
import { insideLines } from '../../reports/terminal/stacks.ts';
import { originOf } from '../../targets/catalogue/find-test.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { findingOfRuns } from '../../targets/catalogue/single-runs.ts';
import { checkStored } from '../history-check/older-histories.ts';
import type { ShrinkSummary } from '../output/shrink-text.ts';
import { refuseWorld } from './refusals.ts';

interface Options {
  /** The argument of the command. */
  readonly what: string;
  readonly project: Project;
  readonly settings: Settings;
  readonly limit: Nanos | undefined;
  readonly json: boolean | undefined;
}

export async function shrinkSteps(context: Context, history: History, options: Options): Promise<number> {
  const { what, project, settings, limit, json } = options;
  const { stdout, stderr } = context;
  const { target, pattern, test, seed, nodes, overrides: changed = {} } = originOf(history.header, project.registry);
  refuseWorld({ target, pattern }, 'sim');
  const { scenario } = test;
  const workload = project.registry.workloads[scenario.workload];
  const checkers = workload ? checkersOf({ test, scenario }, workload, history.header.workloadOptions ?? {}) : [];
  const verdicts = [...crashVerdicts(history, scenario), ...checkers.map((checker) => checkStored(checker, history))];
  const [failure] = failuresIn(verdicts, changed.known);
  if (failure === undefined) throw noFailure();
  const { anomaly, signature } = failure;
  const identity = verdicts
    .flatMap(({ anomalies }) => anomalies)
    .find((one) => signature && one.signature === signature);
  // The user may ask for a known failure to be shrunk.
  const known = changed.known?.filter((entry) => !isKnown({ name: anomaly, ...identity }, [entry]));
  const overrides = { ...changed, ...defined({ known }) };
  const { provenances } = await prepareServices(context, {
    chosen: [{ target, pattern }],
    nodes,
    recorded: history.header,
  });
  const request: Request = {
    purpose: 'follow-up',
    project,
    settings,
    world: 'sim',
    baseSeed: seed,
    seeds: 1,
    patterns: [pattern.id],
    command: ['shrink', shellWord(what)],
    replay: () => ({ flags: worldFlags(target, 'sim', project), provenance: provenances[target.name] }),
  };
  const searching = stderr.live ? (text: string) => overwrite(stderr, text) : slowProgress(stderr, pattern.id);
  const { workers = defaultWorkers() } = settings;
  const pool = createPool({ workers, registry: project.registry, registryUrl: project.url });
  const { result, paths } = await publish(context, request, async ({ store, signal }) => {
    signal.addEventListener('abort', () => void pool.close());
    const own = { target, pattern, test, overrides, store, signal, searching, flags: { shrinkFor: limit } };
    const session = createSession(pool, { ...own, errors: [], mayRefuse: true, heartbeat() {} });
    const shrunk = await shrinkBySteps(session, history, {
      failure,
      name: 'shrunk',
      isThorough: true,
    });
    overwrite(stderr, '');
    if (shrunk === undefined) throw noRecurrence(anomaly, signal);
    return { findings: [findingOfRuns({ target, pattern, test, runs: { fixed: shrunk.run }, shrunk })] };
  }).finally(pool.close);

  const finding = result.findings[0] as Finding;
  const shrunk = finding.tests[0]?.shrunk as Required<ShrunkRun>;
  const { run, of: before, steps, runs, milliseconds, finished } = shrunk;
  const file = run.replayFile as string;
  const summary: ShrinkSummary = {
    anomaly,
    seed: run.seed,
    before,
    after: { operations: run.operations, faults: run.faults, nodes: before.nodes, steps },
    runs,
    milliseconds,
    finished,
    file,
    replay: storedReplay(file, finding),
    report: paths.at(-1),
    settings: {},
  };
  const lines = [
    `${anomaly} in ${shrunkSize(shrunk)}`,
    '',
    findingSentence(finding),
    ...proofLines(finding),
    ...insideLines(finding, summary.report),
    '',
    `replay   ${summary.replay}`,
    `report   ${summary.report}`,
  ];
  stdout.write(`${json ? JSON.stringify(summary, null, 2) : lines.join('\n')}\n`);
  return context.signal.aborted ? exitCodes.interrupted : 0;
}

const noFailure = (): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: 'This run has no violation, so there is no failure to shrink.',
    hint: 'Pass the seed or the history of a failing run.',
  });

const noRecurrence = (anomaly: string, { aborted }: AbortSignal): HarnessError =>
  new HarnessError({
    code: aborted ? 'interrupted' : 'no-match',
    message: `No shorter run produced ${anomaly} in the simulator, on any of the seeds tried.`,
    hint: 'Raise --limit, or count how often the stored steps fail with `pitchpole replay <history> -w sim --seeds 50`.',
  });

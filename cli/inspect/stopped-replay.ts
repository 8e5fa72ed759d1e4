/** What `inspect` and `debug` share: a stored run of the simulator is replayed up to a moment. Nothing of it is stored again. */
import { resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { withDatabaseOf } from '../../controller/databases/choose.ts';
import { openProject, type SelectedPattern, withNodes } from '../../controller/lookup.ts';
import { resolveSettings, type Settings } from '../../controller/options/options.ts';
import { differences } from '../../controller/results/provenance.ts';
import { onImage } from '../../controller/running/against.ts';
import { prepareServices } from '../../controller/running/simulated-services.ts';
import { overwrite, slowProgress } from '../../controller/screen.ts';
import type { History, NodeId } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import type { EventWatch, TrialProbes } from '../../harness/core/model/world.ts';
import { selfCheckVerdicts } from '../../harness/core/self-checks/verdicts.ts';
import { mostRelevant } from '../../harness/core/test/known.ts';
import type { StoppedNode, StoppedRun } from '../../harness/core/trace/inside.ts';
import { HarnessError, Refusal } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { readHistory } from '../../harness/histories/store.ts';
import { isSameUntil, lookAt, momentOf } from '../../harness/run/look.ts';
import { replay } from '../../harness/run/replay.ts';
import type { ProgramPlan } from '../../harness/worlds/sim/services/plan.ts';
import type { Registry } from '../../targets/catalogue/find-test.ts';
import { checkStoredRun } from '../history-check/stored-run.ts';
import { playingStored } from '../replay/episode.ts';
import { recordedRun } from '../replay/origin.ts';
import { describeOtherRelease } from '../replay/other-release.ts';
import { storedHistory } from '../stored-history.ts';
import { type Moment, momentIn } from './moment.ts';

export interface LookFlags {
  readonly at?: string;
  readonly node?: string;
  readonly config?: string;
  readonly [name: string]: unknown;
}

export interface StoppedReplay {
  readonly moment: Moment;
  readonly settings: Settings;
  readonly seed: number;
  /** Replays the run up to the moment, and ends it there. */
  look<Seen extends object>(look: Look<Seen>): Promise<Seen>;
  /** Like `look`, but the run then goes on to its end. */
  resume(look: Look<undefined>, watchEvents: EventWatch): Promise<void>;
}

/** Gets the chosen nodes, and how the replay has differed from the stored run. That has been printed already. */
type Look<Seen> = (nodes: readonly StoppedNode[], differences: readonly string[]) => Seen;

/** @throws HarnessError if the history or a flag does not fit */
export async function openStoppedReplay(context: Context, what: string, flags: LookFlags): Promise<StoppedReplay> {
  const { stderr, signal } = context;
  const opened = await openProject(context.folder, flags.config);
  const { history: stored } = readHistory(resolve(context.folder, await storedHistory(context, what, flags.config)));
  const { header } = stored;
  if (header.world === 'docker') throw fromContainers(what);
  const { registry, config } = withNodes(
    await withDatabaseOf(context, opened, header.pattern, { ...flags, world: 'sim' }, header.nodes),
    header.nodes.length,
  );
  const { settings } = resolveSettings({ ...flags, at: undefined, node: undefined }, context.variables, { ...config });
  const origin = recordedRun(stored, registry, playingStored(stored, undefined, {}));
  if (header.programs !== true) throw ofNodeJs('This run has only Node.js code', what);
  if (origin.test.kind === 'points')
    throw new Refusal('This history comes from a test of points, which cannot be stopped.', 'Use `pitchpole replay`.');
  stderr.write(describeOtherRelease(stored, origin.test.scenario));
  const { nodes } = origin;
  const [chosen] = onImage([origin], settings.image, { nodes }) as [SelectedPattern];
  const { target } = chosen;
  const moment = momentIn(stored, flags.at, () => violationIn(stored, registry));
  await prepareServices(context, { chosen: [chosen], nodes, recorded: header });
  const { plansOf } = await import('../../harness/worlds/sim/services/world.ts');
  const plans = await plansOf({ target, variant: header.variant, roles: target.roles(header.nodes.length) });
  const wanted = nodesAmong(plans, flags.node, what);

  function differencesIn({ soFar }: StoppedRun): string[] {
    const known = differences(header, soFar.header);
    const isSame = known.length > 0 || isSameUntil(moment.at, stored, soFar);
    const all = isSame ? known : ['it is another execution, so its nodes may be in other states'];
    overwrite(stderr, '');
    for (const difference of all) stderr.write(`This replay differs from the recorded run: ${difference}.\n`);
    return all;
  }
  function show<Seen>(run: StoppedRun, look: Look<Seen>): Seen {
    // An interrupted run heals its faults, and may still get there.
    if (signal.aborted) throw interrupted();
    const chosenNodes = run.nodes.filter(({ id }) => wanted.includes(id));
    return look(chosenNodes, differencesIn(run));
  }
  const heartbeat = slowProgress(stderr, origin.pattern.id);
  const perform = (probes: TrialProbes): Promise<unknown> =>
    replay({ ...origin, ...probes, target, registries: registry, messages: false, signal, heartbeat });
  const notReached = (): HarnessError => (signal.aborted ? interrupted() : endedEarly(moment, what));
  return {
    moment,
    settings,
    seed: header.seed,
    async look(look) {
      const seen = await lookAt(moment.at, (run) => show(run, look), perform);
      if (seen === undefined) throw notReached();
      return seen;
    },
    async resume(look, watchEvents) {
      const hasStopped = await lookAt(
        moment.at,
        (run) => show(run, look) ?? true,
        (probes) => perform({ ...probes, watchEvents }),
        'resume',
      );
      if (hasStopped === undefined) throw notReached();
    },
  };
}

function nodesAmong(plans: Readonly<Record<NodeId, ProgramPlan>>, node: string | undefined, what: string): NodeId[] {
  const all = Object.keys(plans);
  if (node !== undefined && !all.includes(node))
    throw new Refusal(`--node names \`${node}\`, which this run does not have.`, `Use one of ${all.join(', ')}.`);
  const wanted = node === undefined ? all : [node];
  if (wanted.some((id) => plans[id]?.kind !== 'node')) return wanted;
  throw ofNodeJs(node === undefined ? 'This run has only Node.js programs' : `${node} is a Node.js program`, what);
}

function violationIn(history: History, registry: Registry): Anomaly | undefined {
  const verdicts = [...checkStoredRun(history, registry), ...selfCheckVerdicts(history)];
  const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
  const byTime = anomalies.sort((a, b) => momentOf(history, a) - momentOf(history, b));
  return mostRelevant(byTime, history.header.changed?.known)[0];
}

const fromContainers = (what: string): Refusal =>
  new Refusal(
    'This history comes from containers, whose runs cannot be repeated exactly.',
    `Run \`pitchpole replay ${shellWord(what)} -w sim\`, and pass the history that it stores.`,
  );

const ofNodeJs = (subject: string, what: string): Refusal =>
  new Refusal(
    `${subject}, so Node's own inspector is the tool for it.`,
    `Use \`pitchpole replay ${shellWord(what)} --break-at <time|op>\`.`,
  );

const interrupted = (): HarnessError =>
  new HarnessError({ code: 'interrupted', message: 'The replay was interrupted.', hint: 'Run it again.' });

const endedEarly = ({ text }: Moment, what: string): HarnessError =>
  new HarnessError({
    code: 'no-match',
    message: `This replay differs from the recorded run, and ended before ${text}.`,
    hint: `Run \`pitchpole replay ${shellWord(what)}\`, which says what has changed, and pass the history that it stores.`,
  });

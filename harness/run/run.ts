/**
 * One run from beginning to end: a scenario, a variant and a seed go in; a history, its verdicts and what the document's
 * detection line made of it come out. The same function for both worlds.
 */

import { nemesesOf } from '../core/faults/fault-plan.ts';
import { createRecorder } from '../core/history/history.ts';
import { deathsOf } from '../core/measure/deaths.ts';
import { servedShare } from '../core/measure/serving.ts';
import { judge, type RunResult } from '../core/model/finding.ts';
import type {
  Client,
  Connection,
  FailurePattern,
  Flaw,
  Scenario,
  Target,
  Workload,
  WorkloadPlan,
} from '../core/model/target.ts';
import type {
  Changes,
  History,
  HistoryHeader,
  ScheduledFault,
  Script,
  VariantSettings,
  WorldKind,
} from '../core/model/types.ts';
import { type Checker, unknown, type Verdict } from '../core/model/verdict.ts';
import type { Fork, World, WorldOptions } from '../core/model/world.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError, wordsOf } from '../core/util/errors.ts';
import { createForkingRandom, createRandom } from '../core/util/random.ts';
import { createSimWorld } from '../sim/world.ts';
import { interpret } from './interpreter.ts';
import type { LoadShape } from './load.ts';
import { createOnlineChecker } from './online-checker.ts';
import type { Registries } from './registry.ts';
import { createSaboteur } from './sabotage.ts';
import { drawSchedule } from './schedule.ts';
import { tell, threadsOf } from './script.ts';
import { refuseUninstalled } from './uninstalled.ts';
import { refuseUnreachable, unserved, vacuityOf, whyNoFault } from './vacuity.ts';
import { drawVaried } from './varied.ts';

/** Makes the world of a run; tests and the containers bring their own. */
export type WorldFactory = (options: WorldOptions) => World | Promise<World>;

export interface RunOptions {
  readonly target: Target;
  /** For the header, so that the history can be judged and replayed from its file. */
  readonly pattern?: FailurePattern;
  /** Whose scenario and signal these are, whichever variant is run. */
  readonly flaw?: Flaw;
  readonly twin?: 'flawed' | 'fixed';
  readonly scenario: Scenario;
  readonly variant: VariantSettings;
  readonly seed: number;
  readonly world: WorldKind;
  /** Makes the world; without it the one that `world` names is made, with its defaults. */
  readonly createWorld?: WorldFactory;
  readonly registries: Registries;
  /** Told faults and operations, in place of those that the scenario would draw from the seed. */
  readonly schedule?: readonly ScheduledFault[];
  readonly story?: Script;
  /** For the header: how the scenario differs from the flaw's, and of which world it is where that is another. */
  readonly changed?: Changes;
  readonly cameFrom?: WorldKind;
  /** Simulator: whether nodes stand still in the middle of a handler now and then. They do where nothing is said. */
  readonly stalls?: boolean;
  /** One of the run's futures from a moment on; simulator only. */
  readonly fork?: Fork;
  /** End the load as soon as a checker that looks on has convicted it; what is left of it would prove the same. */
  readonly stopEarly?: boolean;
  /** Gets each line of the history as it happens. */
  readonly sink?: (line: string) => void;
  /** Told at the end what the nodes marked: each time, in that order. Simulator only. */
  readonly marked?: (trail: readonly string[]) => void;
  /** Record the messages between nodes. */
  readonly messages?: boolean;
  readonly signal?: AbortSignal;
  /** Containers only: what node `n1` writes is kept in `<logs>.n1.log`. */
  readonly logs?: string;
}

/** A run with its history. */
export type FullRunResult = RunResult & { readonly history: History; readonly interrupted: boolean };

/** @throws HarnessError for names and options that are wrong, any error for what only a bug can explain. */
export async function runOnce(given: RunOptions): Promise<FullRunResult> {
  const options = given.story === undefined ? drawVaried(given) : given;
  const { target, scenario, variant, seed, registries } = options;
  const began = performance.now();
  refuseUninstalled(target);
  const workload = named(registries.workloads, scenario.workload, 'workload');
  const hit = options.schedule?.map(({ nemesis }) => nemesis) ?? scenario.faults.flatMap(nemesesOf);
  for (const nemesis of hit) named(registries.nemeses, nemesis, 'nemesis');
  const client = named(target.clients, scenario.workload, `client of ${target.name} for the workload`);
  if (typeof client !== 'function') throw noFunction(target.name, scenario.workload, client);
  const roles = target.roles(scenario.nodes ?? target.defaultNodes);
  const { random, fork } = createForkingRandom(seed);
  const plan: WorkloadPlan = {
    duration: options.story?.duration ?? scenario.duration,
    rate: scenario.rate,
    random: random.split('plan'),
    nodes: Object.keys(roles),
    roles,
    options: scenario.workloadOptions ?? {},
  };
  const clientNodes = plan.nodes.filter((node) => target.clientRole === undefined || roles[node] === target.clientRole);
  const header = headerOf(options, workload, plan);
  const checkers = [...workload.checkers(plan.options), ...scenario.checkers];
  const online = createOnlineChecker(createRecorder(header, options.sink), options.stopEarly === true ? checkers : []);
  const { recorder } = online;
  const { story } = options;
  const final =
    story === undefined
      ? workload.final?.({ ...plan, nodes: clientNodes, soFar: recorder.soFar })
      : tell(story, 'final');
  const createWorld = options.createWorld ?? (await worldOf(options.world, registries));
  const world = await createWorld({
    ...{ target, variant, roles, seed, recorder, messages: options.messages ?? false },
    ...defined({ fork: options.fork, signal: options.signal, logs: options.logs, stalls: header.stalls }),
    ...defined({ rules: scenario.rules }),
  });
  const sabotage = options.twin === 'flawed' ? options.flaw?.sabotage : undefined;
  const saboteur = sabotage && createSaboteur(sabotage, workload, { random: random.split('sabotage'), recorder });
  const openClient = (connection: Connection): Client => client(connection, variant);
  if (options.fork !== undefined) {
    const { at, salt } = options.fork;
    world.at(at, () => fork(salt));
  }
  try {
    const { history, doubts, interrupted, stoppedAt } = await interpret({
      world,
      recorder,
      random,
      concurrency: header.concurrency,
      clientNodes,
      ...(story === undefined ? { shape: shapeOf(workload, plan) } : {}),
      generator: story === undefined ? workload.generator(plan) : tell(story, 'main'),
      duration: plan.duration,
      settle: scenario.settle,
      ...defined({ final }),
      ...(options.stopEarly === true ? { convicted: online.convicted } : {}),
      observeEvery: scenario.observeEvery,
      schedule: header.schedule,
      ...defined({ liveness: scenario.liveness }),
      nemeses: registries.nemeses,
      open: (connection) =>
        saboteur?.client(openClient(connection), connection, () => openClient(connection)) ?? openClient(connection),
      ...defined({ signal: options.signal }),
    });
    const hash = world.hash?.();
    const trail = world.marks?.() ?? [];
    options.marked?.(trail);
    // Judging can take long, and needs no live system. What happened is known by now, whatever the clearing up comes to.
    const leftover = await world.close().then(
      () => [],
      (error: unknown) => [
        `not all that the run had made was removed (${wordsOf(error)}): \`pitchpole doctor --clean\` does it`,
      ],
    );
    if (target.system !== undefined) refuseUnreachable(history);
    const judged = judgeHistory(history, checkers, options);
    const trouble = [...doubts, ...crashesOf(history), ...leftover];
    // Of a script the load's faults are in its operations.
    const wantsFaults = story === undefined && (options.schedule ?? scenario.faults).length > 0;
    const idle = wantsFaults ? whyNoFault(history) : undefined;
    const vacuous = trouble.length === 0 ? vacuityOf(judged.verdicts, idle) : undefined;
    const allDoubts = idle === undefined ? trouble : [...trouble, idle];
    return {
      seed,
      variant,
      ...judged,
      valid: judge(judged.verdicts, allDoubts),
      operations: history.operations.length,
      faults: history.faults.filter(({ skipped }) => skipped === undefined).length,
      doubts: allDoubts,
      ...defined({ vacuous, stoppedAt, hash, sabotaged: saboteur?.count(), served: servedShare(history) }),
      ...(trail.length === 0 ? {} : { marks: [...new Set(trail)].sort() }),
      milliseconds: performance.now() - began,
      history,
      interrupted,
    };
  } finally {
    await world.close();
  }
}

/** What the faults of load have to know. */
const shapeOf = ({ keys }: Workload, plan: WorkloadPlan): LoadShape => ({
  rate: plan.rate,
  ...(keys === undefined ? {} : { keys: { count: keys.count(plan), of: keys.of } }),
});

/** The containers are loaded only by those who use them: their libraries are many, and workers simulate. */
async function worldOf(kind: WorldKind, { nemeses }: Registries): Promise<WorldFactory> {
  if (kind === 'sim') return createSimWorld;
  const [{ createDockerWorld }, { ownDiskNeeded }] = await Promise.all([
    import('../docker/world.ts'),
    import('../docker/faults/capabilities.ts'),
  ]);
  return (options) => {
    const { schedule } = options.recorder.header;
    const powerCuttable = schedule.some(({ nemesis }) =>
      ownDiskNeeded.some((need) => nemeses[nemesis]?.needs.includes(need)),
    );
    return createDockerWorld({ ...options, powerCuttable });
  };
}

/** Everything that a history alone can tell. A checker that throws has no opinion. */
function judgeHistory(
  history: History,
  checkers: readonly Checker[],
  { target, scenario, flaw }: Pick<RunOptions, 'target' | 'scenario' | 'flaw'>,
): Pick<RunResult, 'verdicts' | 'anomalies' | 'signal'> {
  const verdicts = [
    ...unserved(history, target.system !== undefined, scenario),
    ...checkers.map((checker): Verdict => {
      try {
        return checker.check(history);
      } catch (error) {
        return unknown(checker.name, `the checker threw: ${wordsOf(error)}`);
      }
    }),
  ];
  const names = new Set(verdicts.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)));
  const signal = flaw?.signal?.fires(history);
  return { verdicts, anomalies: [...names].sort(), ...defined({ signal }) };
}

function headerOf(options: RunOptions, workload: Workload, plan: WorkloadPlan): HistoryHeader {
  const {
    target,
    pattern,
    flaw,
    twin,
    scenario,
    variant,
    seed,
    world,
    story,
    changed,
    cameFrom,
    stalls = true,
  } = options;
  const facts = target.facts?.(variant);
  return {
    pitchpole: 1,
    target: target.name,
    ...(pattern === undefined ? {} : { pattern: pattern.id }),
    ...(flaw === undefined ? {} : { flaw: flaw.name }),
    ...defined({ twin }),
    world,
    seed,
    variant,
    nodes: plan.nodes,
    concurrency: story === undefined ? scenario.concurrency : threadsOf(story),
    workload: workload.name,
    ...(Object.keys(plan.options).length === 0 ? {} : { workloadOptions: plan.options }),
    ...defined({ model: workload.model }),
    schedule:
      options.schedule ?? drawSchedule(scenario.faults, scenario.duration, createRandom(seed).split('schedule')),
    load: { duration: plan.duration, rate: plan.rate },
    ...defined({ story, changed, cameFrom, facts }),
    ...(world === 'sim' && stalls ? { stalls } : {}),
  };
}

/** Some log a whole stack in one line; the history has it all. */
const excerpt = (text: string): string => (text.length > 300 ? `${text.slice(0, 300)}…` : text);

/** A handler that throws is a bug of the node, whatever the checkers make of the history; flaws are not crashes. */
const crashesOf = (history: History): string[] =>
  deathsOf(history)
    .filter((death) => death.of !== 'fault')
    .slice(0, 3)
    .map(
      ({ event: { node, at, name }, fault }) =>
        `${node} crashed after ${(at / 1e9).toFixed(3)} s${fault === undefined ? '' : `, perhaps of ${fault.nemesis}`}: ${excerpt(name ?? 'no reason given')}`,
    );

const noFunction = (target: string, workload: string, client: unknown): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `The client of \`${target}\` for the workload \`${workload}\` is no function but ${typeof client}.`,
    hint: 'Give a function that takes a `Connection` and returns a client: `(connection) => ({ invoke, close })`.',
  });

function named<T>(registry: Readonly<Record<string, T>>, name: string, what: string): T {
  const found = Object.hasOwn(registry, name) ? registry[name] : undefined;
  if (found !== undefined) return found;
  throw new HarnessError({
    code: 'bad-usage',
    message: `There is no ${what} \`${name}\`.`,
    hint: `Known are: ${Object.keys(registry).sort().join(', ')}.`,
  });
}

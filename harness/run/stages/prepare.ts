/** Plans a run from its seed, and refuses what cannot work, before anything is started. */

import { nemesesOf } from '../../core/faults/fault-plan.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import type { Generator } from '../../core/generators/generator.ts';
import { withDistinctTimes } from '../../core/history/distinct-times.ts';
import type { Recorder } from '../../core/history/history.ts';
import { createRecorder } from '../../core/history/history.ts';
import { hookFault } from '../../core/model/steps.ts';
import type { Target, Workload, WorkloadPlan } from '../../core/model/target.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import type { HistoryHeader, NodeId } from '../../core/model/types.ts';
import type { Checker } from '../../core/model/verdict.ts';
import { mayHavePassword } from '../../core/secrets/classify.ts';
import type { Secrets } from '../../core/secrets/secrets.ts';
import { learnArguments } from '../../core/secrets/tool.ts';
import { HarnessError, SimulationRefusal } from '../../core/util/errors.ts';
import type { Random } from '../../core/util/random.ts';
import { createForkingRandom } from '../../core/util/random.ts';
import { learnVariables } from '../../core/util/secrets.ts';
import { refuseMissingActions } from '../clients/missing-actions.ts';
import { prepareHeader } from '../header.ts';
import { createOnlineChecker } from '../online-checker.ts';
import { createSealableRecorder, type SealableRecorder } from '../recovery/sealable-recorder.ts';
import { checkersOf, type RunConfig } from '../run-config.ts';
import { playScript } from '../script.ts';
import { refuseUninstalled } from '../uninstalled.ts';

export interface PreparedRun {
  readonly config: RunConfig;
  readonly secrets: Secrets | undefined;
  readonly workload: Workload;
  readonly client: Target['clients'][string];
  readonly plan: WorkloadPlan;
  readonly roles: ReturnType<Target['roles']>;
  readonly clientNodes: readonly NodeId[];
  /** Has the fault schedule. */
  readonly header: HistoryHeader;
  /** The final reads. */
  readonly final: Generator | undefined;
  readonly checkers: readonly Checker[];
  readonly random: Random;
  readonly recorder: Recorder;
  /** Reseeds all streams of `random`. */
  fork(salt: number): void;
  readonly seal: SealableRecorder['seal'];
  /** What an online checker has found so far. */
  violation(): string | undefined;
}

/** @throws HarnessError for an unknown name or an invalid option */
export async function prepare(config: RunConfig, secrets: Secrets | undefined): Promise<PreparedRun> {
  const { target, scenario, settings, script, seed, registries } = config;
  refuseUninstalled(target);
  await target.download?.(settings, { signal: config.signal });
  const workload = lookUp(registries.workloads, scenario.workload, 'workload');
  refuseUnknownNemeses(config);
  const client = lookUp(target.clients, scenario.workload, `client of ${target.name} for the workload`);
  if (typeof client !== 'function') throw notAFunction(target.name, scenario.workload, client);
  const programCommand: readonly string[] | undefined = Reflect.get(client, 'programCommand');
  if (config.world === 'sim' && programCommand !== undefined) {
    throw new SimulationRefusal(
      `The \`clientProgram\` of \`${target.name}\` runs on this host, and cannot reach a simulated service.`,
      'Give it a `container`, or add `-w docker`.',
    );
  }

  const roles = target.roles(scenario.nodes ?? target.defaultNodes);
  const { random, fork } = createForkingRandom(seed);
  const plan: WorkloadPlan = {
    duration: script?.duration ?? scenario.duration,
    rate: scenario.rate,
    random: random.split('plan'),
    nodes: Object.keys(roles),
    roles,
    options: scenario.workloadOptions ?? {},
    needsUniqueValues: !(config.boundaries ?? allowsBoundaries(config)),
    checksLosses: checksLosses(config),
    keepsFirstWrite: scenario.steps?.pacesWorkload === true,
  };
  const clientNodes = plan.nodes.filter((node) => target.clientRole === undefined || roles[node] === target.clientRole);
  if (script === undefined) refuseMissingActions(target.name, client, workload, plan);
  const header = await prepareHeader(config, workload, plan);

  const checkers = checkersOf(config, workload, plan.options);
  if (secrets !== undefined) {
    learnArguments(secrets, programCommand ?? []);
    learnSecrets(secrets, header, registries.privateVariables ?? []);
  }
  const online = createOnlineChecker(createRecorder(header, config.sink), config.stopEarly === true ? checkers : []);
  const { recorder, seal } = createSealableRecorder(withDistinctTimes(online.recorder));
  const final =
    script === undefined || script.finalReads === true
      ? workload.final?.({ ...plan, nodes: clientNodes, soFar: recorder.soFar })
      : playScript(script, 'final');
  const { violation } = online;
  return {
    config,
    secrets,
    workload,
    client,
    plan,
    roles,
    clientNodes,
    header,
    final,
    checkers,
    random,
    recorder,
    fork,
    seal,
    violation,
  };
}

/** The search reads the nodes after each round, so only a test under load depends on its final reads. */
const checksLosses = ({ scenario }: RunConfig): boolean =>
  scenario.steps === undefined && scenario.checkers.some(({ readAgain }) => readAgain !== undefined);

function refuseUnknownNemeses({ target, scenario, schedule, registries }: RunConfig): void {
  const names = schedule?.map(({ nemesis }) => nemesis) ?? scenario.faults.flatMap(nemesesOf);
  const hasHooks = isSystem(target) || scenario.steps !== undefined;
  for (const name of names) {
    // The run itself provides the nemesis that calls hooks.
    if (name === hookFault && hasHooks) continue;
    lookUp(registries.nemeses, name, 'nemesis');
  }
}

/** Clients may pass on any variable of our own environment. */
function learnSecrets(secrets: Secrets, header: HistoryHeader, ofConfig: readonly string[]): void {
  const { target, nodes, images = [], secrets: listed = [], unrecorded = [] } = header;
  // An error about a mount must name its path.
  const passed = ofConfig.filter((name) => !/^\.{0,2}\//.test(process.env[name] ?? ''));
  const doubtful = [...unrecorded, ...passed].filter((name) => mayHavePassword(process.env[name] ?? ''));
  learnVariables(secrets, process.env, [...listed, ...doubtful]);
  // A tag may be a commit hash, which looks like a token.
  const tags = images.flatMap(({ name }) => name.split(':'));
  for (const name of [target, ...nodes, ...nodes.map(serviceOf), ...tags]) secrets.exempt(name);
}

/** A scenario's own checkers may rely on unique values, unless its target has a fault model. */
const allowsBoundaries = ({ target, scenario }: RunConfig): boolean =>
  target.faultModel !== undefined ||
  scenario.checkers.every(({ name }) => name === 'crashes' || name === 'split-brain');

const notAFunction = (target: string, workload: string, client: unknown): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `The client of \`${target}\` for the workload \`${workload}\` must be a function, but has type ${typeof client}.`,
    hint: 'Use a function that takes a `Connection` and returns a client: `(connection) => ({ invoke, close })`.',
  });

function lookUp<T>(registry: Readonly<Record<string, T>>, name: string, kind: string): T {
  const found = Object.hasOwn(registry, name) ? registry[name] : undefined;
  if (found !== undefined) return found;
  throw new HarnessError({
    code: 'bad-usage',
    message: `There is no ${kind} \`${name}\`.`,
    hint: `Available: ${Object.keys(registry).sort().join(', ')}.`,
  });
}

/** Performs one run in any world: from a scenario, target settings and a seed to a history and its verdicts. */

import { nemesesOf } from '../core/faults/fault-plan.ts';
import { serviceOf } from '../core/faults/topology.ts';
import { whyNoTraffic } from '../core/faults/traffic.ts';
import { withDistinctTimes } from '../core/history/distinct-times.ts';
import { createRecorder } from '../core/history/history.ts';
import { faultPairsOf } from '../core/matrix/fault-coverage.ts';
import { isApplication } from '../core/measure/application.ts';
import { gapsOf } from '../core/measure/coverage.ts';
import { successShare } from '../core/measure/serving.ts';
import { namingOutages } from '../core/model/closed-address.ts';
import { type RunResult, validityOf } from '../core/model/finding.ts';
import { runsWith } from '../core/model/revision.ts';
import { hookFault } from '../core/model/steps.ts';
import type { Client, Connection, Workload, WorkloadPlan } from '../core/model/target.ts';
import { isSystem } from '../core/model/target-kinds.ts';
import type { History, HistoryHeader, NodeId } from '../core/model/types.ts';
import { type Checker, unknown, type Verdict } from '../core/model/verdict.ts';
import type { World } from '../core/model/world.ts';
import { maskedRun } from '../core/secrets/masked-run.ts';
import { unmasked } from '../core/secrets/records.ts';
import { createSecrets, type Secrets } from '../core/secrets/secrets.ts';
import { checkedPart } from '../core/test/points.ts';
import { defined } from '../core/util/defined.ts';
import { errorMessage, HarnessError } from '../core/util/errors.ts';
import { createForkingRandom } from '../core/util/random.ts';
import { learnVariables } from '../core/util/secrets.ts';
import { createSimWorld } from '../sim/world.ts';
import { crashesOf, crashVerdicts } from './crashes.ts';
import { prepareHeader } from './header.ts';
import { interpret } from './interpreter.ts';
import type { LoadShape } from './load.ts';
import { refuseMissingActions } from './missing-actions.ts';
import { createOnlineChecker } from './online-checker.ts';
import { checkRecovery, checksRecovery, type StoppedLoad } from './recovery/final-check.ts';
import { recoveryPlanOf } from './recovery/phase.ts';
import { createSealableRecorder } from './recovery/sealable-recorder.ts';
import { checkersOf, type RunConfig, type WorldFactory } from './run-config.ts';
import { createSaboteur } from './sabotage.ts';
import { playScript } from './script.ts';
import { drive } from './sequence/drive.ts';
import { refuseUninstalled } from './uninstalled.ts';
import { whyTooLittle } from './vacuity/too-little.ts';
import {
  refuseUnknownRoute,
  refuseUnreachable,
  servingVerdicts,
  vacuityOf,
  whyNoFault,
  withCoverage,
  withSubstitutions,
  withUnknownHosts,
} from './vacuity/vacuity.ts';
import { drawVaried } from './varied.ts';

export type { RunConfig, WorldFactory };

/** A run with its history. */
export type FullRunResult = RunResult & { readonly history: History; readonly interrupted: boolean };

/**
 * Runs a target once and checks the history. Secrets are masked in the result.
 *
 * @throws HarnessError for an unknown name or an invalid option. Any other error is a bug.
 */
export async function runOnce(config: RunConfig): Promise<FullRunResult> {
  const drawn = config.script === undefined ? drawVaried(config) : config;
  // Only real programs are given secrets.
  if (!isSystem(config.target) && config.world !== 'process') return execute(drawn);
  const secrets = createSecrets();
  return maskedRun(secrets, config, (sink) => execute({ ...drawn, ...defined({ sink }) }, secrets));
}

async function execute(config: RunConfig, secrets?: Secrets): Promise<FullRunResult> {
  const { target, scenario, settings, script, seed, registries } = config;
  const startedAt = performance.now();
  refuseUninstalled(target);
  await target.download?.(settings, { signal: config.signal });
  const workload = lookUp(registries.workloads, scenario.workload, 'workload');
  const nemesisNames = config.schedule?.map(({ nemesis }) => nemesis) ?? scenario.faults.flatMap(nemesesOf);
  for (const nemesis of nemesisNames)
    if (nemesis !== hookFault || (!isSystem(target) && !scenario.steps)) lookUp(registries.nemeses, nemesis, 'nemesis');
  const client = lookUp(target.clients, scenario.workload, `client of ${target.name} for the workload`);
  if (typeof client !== 'function') throw notAFunction(target.name, scenario.workload, client);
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
  };
  const clientNodes = plan.nodes.filter((node) => target.clientRole === undefined || roles[node] === target.clientRole);
  if (script === undefined) refuseMissingActions(target.name, client, workload, plan);
  const header = await prepareHeader(config, workload, plan);
  const checkers = checkersOf(config, workload, plan.options);
  if (secrets !== undefined) learnSecrets(secrets, header);
  const online = createOnlineChecker(createRecorder(header, config.sink), config.stopEarly === true ? checkers : []);
  const { recorder, seal } = createSealableRecorder(withDistinctTimes(online.recorder));
  const final =
    script === undefined || script.finalReads === true
      ? workload.final?.({ ...plan, nodes: clientNodes, soFar: recorder.soFar })
      : playScript(script, 'final');
  const createWorld = config.createWorld ?? (await worldFactoryOf(config));
  const world = await createWorld({
    target,
    variant: settings,
    roles,
    seed,
    recorder,
    messages: config.messages ?? false,
    ...defined({ fork: config.fork, signal: config.signal, logs: config.logs, stalls: header.stalls }),
    ...defined({ rules: scenario.rules, secrets, laterNemeses: scenario.steps?.nemeses }),
  });
  const sabotage = config.test?.sabotage;
  const saboteur = sabotage && createSaboteur(sabotage, workload, { random: random.split('sabotage'), recorder });
  const openClient = (connection: Connection): Client =>
    runsWith('namedOutages', header) ? namingOutages(client(connection, settings)) : client(connection, settings);
  if (config.fork !== undefined) {
    const { at, salt } = config.fork;
    world.at(at, () => fork(salt));
  }
  let fingerprint: ReturnType<typeof fingerprintOf> | undefined;
  const afterFinalReads = (load: StoppedLoad): Promise<void> => {
    // Like the history, the hash and the marks end with the final reads.
    fingerprint = fingerprintOf(world);
    const { backgroundWork = [] } = target;
    return checkRecovery({ world, recorder, seal, load, backgroundWork, routedBy: workload.routedBy });
  };
  try {
    const {
      history,
      inconclusiveReasons: doubts,
      interrupted,
      stoppedAt,
      isExhausted = false,
    } = await (config.driver === undefined ? interpret : drive.bind(undefined, config.driver, secrets?.mask ?? String))(
      {
        world,
        recorder,
        random,
        concurrency: header.concurrency,
        clientNodes,
        ...(script === undefined ? defined({ shape: shapeOf(workload, plan), steps: scenario.steps }) : {}),
        generator:
          script === undefined
            ? workload.generator({ ...plan, soFar: recorder.soFar })
            : playScript(secrets ? unmasked(script, secrets) : script, 'main'),
        duration: plan.duration,
        settle: scenario.settle,
        ...(config.stopEarly === true ? { violation: online.violation } : {}),
        observeEvery: scenario.observeEvery,
        schedule: header.schedule,
        nemeses: registries.nemeses,
        open: (connection) =>
          saboteur?.client(openClient(connection), connection, () => openClient(connection)) ?? openClient(connection),
        ...defined({ final, finalTimeout: workload.finalTimeout, liveness: scenario.liveness, signal: config.signal }),
        ...defined({ recoverWithin: header.load?.recoverWithin, failover: header.load?.failover }),
        ...defined({ recovery: recoveryPlanOf(config, header) }),
        ...(checksRecovery(config) ? { afterFinalReads } : {}),
      },
    );
    const { hash, trail } = fingerprint ?? fingerprintOf(world);
    config.marked?.(trail);
    // Checking can be slow and needs no live system, so the world is closed first. The history is valid even if that fails.
    const cleanupErrors = await world.close().then(
      () => [],
      (error: unknown) => [`cleanup failed (${errorMessage(error)}); run \`pitchpole doctor --clean\``],
    );
    if (isSystem(target)) refuseUnreachable(history);
    if (script === undefined) refuseUnknownRoute(workload, history);
    const decisive = config.driver === undefined ? history : checkedPart(history);
    const checked = checkHistory(decisive, checkers, config);
    const problems = [...doubts, ...crashesOf(decisive, scenario), ...cleanupErrors];
    const { noFault, gaps } = untestedIn(history, config, clientNodes);
    const endedEarly = interrupted || stoppedAt !== undefined;
    const tooLittle = noFault ?? (endedEarly ? undefined : whyTooLittle(config, { history, ...checked, isExhausted }));
    const vacuous =
      problems.length + gaps.length === 0 ? vacuityOf(checked.verdicts, tooLittle, isApplication(history)) : undefined;
    const warnings = [...problems, ...gaps, ...(tooLittle === undefined ? [] : [tooLittle])];
    return {
      seed,
      variant: settings,
      ...checked,
      valid: validityOf(checked.verdicts, warnings),
      operations: history.operations.length,
      faults: history.faults.filter(({ skipped }) => skipped === undefined).length,
      doubts: warnings,
      ...defined({ vacuous, stoppedAt, hash, sabotaged: saboteur?.count(), served: successShare(history) }),
      ...(trail.length === 0 ? {} : { marks: [...new Set(trail)].sort() }),
      ...(world.kind === 'sim' && !isSystem(target) ? { faultPairs: faultPairsOf(history, roles) } : {}),
      milliseconds: performance.now() - startedAt,
      history,
      interrupted,
    };
  } finally {
    await world.close();
  }
}

/** Clients may pass on any variable of our own environment. */
function learnSecrets(secrets: Secrets, header: HistoryHeader): void {
  const { target, nodes, images = [], secrets: listed } = header;
  learnVariables(secrets, process.env, listed);
  // A tag may be a commit hash, which looks like a token.
  const tags = images.flatMap(({ name }) => name.split(':'));
  for (const name of [target, ...nodes, ...nodes.map(serviceOf), ...tags]) secrets.exempt(name);
}

/** A scenario's own checkers may rely on unique values, unless its target has a fault model. */
const allowsBoundaries = ({ target, scenario }: RunConfig): boolean =>
  target.faultModel !== undefined ||
  scenario.checkers.every(({ name }) => name === 'crashes' || name === 'split-brain');

const fingerprintOf = (world: World) => ({ hash: world.hash?.(), trail: world.marks?.().slice() ?? [] });

/** Why no fault had an effect, and what else the run failed to test. */
function untestedIn(history: History, config: RunConfig, clientNodes: readonly NodeId[]) {
  const { target, scenario, script, schedule = scenario.faults } = config;
  // In a script, the load faults are already part of the operations.
  const expectsFaults = script === undefined && schedule.length > 0;
  const isReal = isSystem(target);
  return {
    noFault: expectsFaults ? (whyNoFault(history) ?? whyNoTraffic(history, { isSystem: isReal })) : undefined,
    gaps: scenario.checkCoverage === true && script === undefined ? gapsOf(history, clientNodes) : [],
  };
}

/** What load faults need to know about the workload. */
const shapeOf = ({ keys }: Workload, plan: WorkloadPlan): LoadShape => ({
  rate: plan.rate,
  ...(keys === undefined ? {} : { keys: { count: keys.count(plan), of: keys.of } }),
});

/** The worlds of real programs are imported on demand: they have many dependencies, which most runs do not need. */
async function worldFactoryOf({ world, target, registries: { nemeses } }: RunConfig): Promise<WorldFactory> {
  if (world === 'sim') {
    return !isSystem(target) ? createSimWorld : (await import('../sim/services/world.ts')).createServiceWorld;
  }
  const [{ createDockerWorld }, { needsDedicatedDisks }] = await Promise.all([
    import('../docker/world.ts'),
    import('../docker/faults/capabilities.ts'),
  ]);
  return (options) => createDockerWorld({ ...options, powerCuttable: needsDedicatedDisks(options, nemeses) });
}

/** Runs the checkers and the signal. A checker that throws is inconclusive, but a mistake in an invariant is an error. */
function checkHistory(
  history: History,
  checkers: readonly Checker[],
  { target, scenario, test, driver }: RunConfig,
): Pick<RunResult, 'verdicts' | 'anomalies' | 'signal'> {
  let mistake: HarnessError | undefined;
  const verdicts = [
    // A driver says by itself why it has sent nothing.
    ...(driver !== undefined && history.operations.length === 0
      ? crashVerdicts(history, scenario)
      : servingVerdicts(history, isSystem(target), scenario)),
    ...checkers.map((checker): Verdict => {
      try {
        return checker.check(history);
      } catch (error) {
        if (error instanceof HarnessError && isApplication(history)) mistake ??= error;
        return unknown(checker.name, `the checker threw: ${errorMessage(error)}`);
      }
    }),
  ];
  const names = new Set(verdicts.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)));
  if (mistake !== undefined && names.size === 0) throw mistake;
  const signal = test?.signal?.fires(history);
  const all = scenario.checkCoverage === true ? withCoverage(verdicts, history) : verdicts;
  return {
    verdicts: withSubstitutions(withUnknownHosts(all, history), history),
    anomalies: [...names].sort(),
    ...defined({ signal }),
  };
}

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

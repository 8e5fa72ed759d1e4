/** Sends the operations of a run and injects its faults, up to the check that the system has recovered. */

import { nothing } from '../../core/generators/generators.ts';
import type { RunResult } from '../../core/model/finding.ts';
import { namingOutages } from '../../core/model/stack/closed-address.ts';
import { followingDiscovery } from '../../core/model/stack/discovery.ts';
import type { Client, Connection, Workload, WorkloadPlan } from '../../core/model/target.ts';
import type { WorldKind } from '../../core/model/types.ts';
import type { World } from '../../core/model/world.ts';
import { unmasked } from '../../core/secrets/records.ts';
import { defined } from '../../core/util/defined.ts';
import { createSaboteur } from '../clients/sabotage.ts';
import type { Interpreted, InterpreterOptions } from '../interpreter.ts';
import { interpret } from '../interpreter.ts';
import type { LoadShape } from '../load.ts';
import { checkRecovery, checksRecovery, type StoppedLoad } from '../recovery/final-check.ts';
import { recoveryPlanOf } from '../recovery/phase.ts';
import { playScript } from '../script.ts';
import { drive } from '../sequence/drive.ts';
import { skipsIdleTime } from '../steps/idle-time.ts';
import type { PreparedRun } from './prepare.ts';

/** What tells one simulated execution from another. */
interface Fingerprint {
  readonly hash: RunResult['hash'];
  /** The marks that the nodes have reached, in order. */
  readonly trail: readonly string[];
}

export interface PerformedRun extends Interpreted, Fingerprint {
  readonly world: WorldKind;
  /** How many results the clients have falsified. */
  readonly sabotaged: number | undefined;
}

export async function perform(run: PreparedRun, world: World): Promise<PerformedRun> {
  const { config, secrets, workload, recorder, seal, fork } = run;
  const { target, driver } = config;
  const clients = clientsOf(run);
  if (config.fork !== undefined) {
    const { at, salt } = config.fork;
    world.at(at, () => fork(salt));
  }
  let fingerprint: Fingerprint | undefined;
  const afterFinalReads = (load: StoppedLoad): Promise<void> => {
    // Like the history, the hash and the marks end with the final reads.
    fingerprint = fingerprintOf(world);
    const { backgroundWork = [] } = target;
    const mayStayDown = config.scenario.steps?.mayStayDown?.(recorder.soFar()) ?? [];
    return checkRecovery({ world, recorder, seal, load, backgroundWork, mayStayDown, routedBy: workload.routedBy });
  };
  const options: InterpreterOptions = {
    ...optionsOf(run),
    world,
    open: clients.open,
    ...(checksRecovery(config) ? { afterFinalReads } : {}),
  };
  const mask = secrets?.mask ?? String;
  const interpreted = driver === undefined ? await interpret(options) : await drive(driver, mask, options);
  fingerprint ??= fingerprintOf(world);
  config.marked?.(fingerprint.trail);
  return { ...interpreted, ...fingerprint, world: world.kind, sabotaged: clients.countSabotaged() };
}

interface Clients {
  open(connection: Connection): Client;
  countSabotaged(): number | undefined;
}

function clientsOf({ config, workload, client, header, random, recorder }: PreparedRun): Clients {
  const { scenario, settings, test } = config;
  const features = { skipsIdleTime: skipsIdleTime(scenario, header) };
  // The clients of the other tests have always been free to call a server of the host.
  const reach = scenario.steps?.pacesWorkload ? 'own-containers' : 'anywhere';
  function open(connection: Connection): Client {
    const opened = followingDiscovery(client, reach)({ ...connection, ...features }, settings);
    return namingOutages(opened);
  }
  const sabotage = test?.sabotage;
  const saboteur = sabotage && createSaboteur(sabotage, workload, { random: random.split('sabotage'), recorder });
  return {
    open: (connection) => saboteur?.client(open(connection), connection, () => open(connection)) ?? open(connection),
    countSabotaged: () => saboteur?.count(),
  };
}

function optionsOf(run: PreparedRun): Omit<InterpreterOptions, 'world' | 'open'> {
  const { config, workload, plan, clientNodes, header, final, random, recorder, violation } = run;
  const { scenario, registries, signal, stopEarly } = config;
  return {
    recorder,
    random,
    concurrency: header.concurrency,
    clientNodes,
    ...loadOf(run),
    duration: plan.duration,
    settle: scenario.settle,
    observeEvery: scenario.observeEvery,
    skipsIdleTime: skipsIdleTime(scenario, header),
    schedule: header.schedule,
    nemeses: registries.nemeses,
    ...defined({
      violation: stopEarly === true ? violation : undefined,
      final,
      finalTimeout: workload.finalTimeout,
      liveness: scenario.liveness,
      signal,
      recoverWithin: header.load?.recoverWithin,
      failover: header.load?.failover,
      recovery: recoveryPlanOf(config),
    }),
  };
}

/** A script already has the operations that steps and load faults would add. */
function loadOf(run: PreparedRun): Pick<InterpreterOptions, 'generator' | 'shape' | 'steps' | 'paced'> {
  const { config, secrets, workload, plan, recorder, checkers } = run;
  const { script, scenario } = config;
  if (script !== undefined) return { generator: playScript(secrets ? unmasked(script, secrets) : script, 'main') };
  const { steps } = scenario;
  const generator = workload.generator({ ...plan, soFar: recorder.soFar });
  if (steps?.pacesWorkload) return { steps, generator: nothing, paced: { definition: workload, checkers, generator } };
  return { shape: shapeOf(workload, plan), generator, ...defined({ steps }) };
}

/** What load faults need to know about the workload. */
const shapeOf = ({ keys }: Workload, plan: WorkloadPlan): LoadShape => ({
  rate: plan.rate,
  ...(keys === undefined ? {} : { keys: { count: keys.count(plan), of: keys.of } }),
});

const fingerprintOf = (world: World): Fingerprint => ({ hash: world.hash?.(), trail: world.marks?.().slice() ?? [] });

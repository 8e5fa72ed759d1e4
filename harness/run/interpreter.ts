/**
 * Drives one run through its phases: the load with its faults, healing, settling, the final reads, and the recovery phase.
 *
 * It is a state machine of callbacks rather than an async function. Simulated time advances only between scheduled
 * actions, so code that merely awaits would fall behind.
 */

import type { Nemesis } from '../core/faults/cluster.ts';
import type { Generator } from '../core/generators/generator.ts';
import type { Recorder } from '../core/history/history.ts';
import type { Steps } from '../core/model/steps.ts';
import type { Client, Connection } from '../core/model/target.ts';
import type { History, Nanos, NodeId, ScheduledFault } from '../core/model/types.ts';
import type { World } from '../core/model/world.ts';
import { defined } from '../core/util/defined.ts';
import type { Random } from '../core/util/random.ts';
import { createClientPool } from './clients/client-pool.ts';
import { createFaultInjector, type FaultInjector } from './fault-injector.ts';
import { runFinalReads } from './final-reads.ts';
import { createLoad, type LoadShape } from './load.ts';
import { observe, onMalfunction, onViolation } from './polls.ts';
import { quorumCore } from './quorum-core.ts';
import type { StoppedLoad } from './recovery/final-check.ts';
import { playRecovery, type RecoveryPlan } from './recovery/phase.ts';
import { playInSequence } from './sequence/sequencer.ts';
import { controlsOf } from './steps/controls.ts';
import { createHookNemesis } from './steps/hooks.ts';
import { pace, type WorkloadToPace } from './steps/paced-workload.ts';
import { playSteps } from './steps/play-steps.ts';

export interface Interpreted {
  readonly history: History;
  /** Reasons why the run is inconclusive although it finished. */
  readonly inconclusiveReasons: readonly string[];
  /** See `RunResult`. */
  readonly doubtsOfHost?: number;
  readonly interrupted: boolean;
  /** When the load was stopped early because a violation was found. */
  readonly stoppedAt?: Nanos;
  /** The generator ran out of operations before the load ended. */
  readonly isExhausted?: boolean;
}

export interface InterpreterOptions {
  readonly world: World;
  readonly recorder: Recorder;
  readonly random: Random;
  readonly concurrency: number;
  readonly clientNodes?: readonly NodeId[];
  /** Required by load faults, which are skipped without it. */
  readonly shape?: LoadShape;
  /** See `Scenario.failover`. */
  readonly failover?: boolean;
  /** See `Scenario.recoverWithin`. */
  readonly recoverWithin?: Nanos;
  /** The load. It ends at `duration`, and so does every fault, unless `recoverWithin` delays them. */
  readonly generator: Generator;
  readonly duration: Nanos;
  /** The pause between the last heal and the final reads. */
  readonly settle: Nanos;
  readonly final?: Generator;
  /** See `Workload.finalTimeout`. */
  readonly finalTimeout?: Nanos;
  /** Adds the recovery phase after the final reads. */
  readonly recovery?: RecoveryPlan;
  readonly observeEvery: Nanos;
  readonly schedule: readonly ScheduledFault[];
  /** Replace the schedule, and decide when the load ends. */
  readonly steps?: Steps;
  /** The workload, if the steps pace it. `generator` then has no operations. */
  readonly paced?: WorkloadToPace;
  /** See `StepControls.skipsIdleTime`. */
  readonly skipsIdleTime?: boolean;
  readonly nemeses: Readonly<Record<string, Nemesis>>;
  /** See `Scenario.liveness`. */
  readonly liveness?: { readonly within: Nanos };
  open(connection: Connection): Client;
  /** Polled during the load. Once it returns a violation, the load stops and the final reads are skipped. */
  violation?(): string | undefined;
  /** Runs after the final reads, while the clients are still open. Not called if the run ended early. */
  afterFinalReads?(load: StoppedLoad): Promise<void>;
  /** Aborting it stops the load, heals all faults and finishes the history. */
  readonly signal?: AbortSignal;
}

/** The fault number of the liveness phase. Scheduled faults have non-negative numbers. */
const livenessFault = -1;
const livenessHealDelay: Nanos = 1_000_000;

/** Schedules an action, unless the run has finished by then. */
export type Scheduler = (time: Nanos, action: () => void) => void;

/** @throws any error from a generator, a nemesis or a client, after all faults have been healed */
export async function interpret(options: InterpreterOptions): Promise<Interpreted> {
  const { world, recorder, signal, random, concurrency, shape, open } = options;
  const { cluster } = world;
  const start = world.now();
  const doubts: Doubt[] = [];
  const doubt = (reason: string, isOfHost = false): void => void doubts.push({ reason, isOfHost });
  let phase: 'main' | 'liveness' | 'healing' | 'final' = 'main';
  let finished = false;
  let interrupted = false;
  let isExhausted = false;
  let hasGivenUp = false;
  let isAbandoned = false;
  let stoppedAt: Nanos | undefined;
  let failure: { readonly error: unknown } | undefined;

  const failed = (error: unknown): void => {
    failure ??= { error };
    interrupt();
  };
  const at = createScheduler(world, () => finished, failed);

  const { clientNodes = cluster.nodes, failover = false, recoverWithin, schedule, duration, liveness, steps } = options;
  const pool = createClientPool({ world, recorder, concurrency, clientNodes, failover, random, open, failed });
  const hooks = createHookNemesis(world, pool.direct, recorder, clientNodes);
  const nemeses = { [hooks.name]: hooks, ...options.nemeses, [quorumCore.name]: quorumCore };
  const load = createLoad({ cluster, control: pool.control, clients: concurrency, shape });
  const faultInjector = createFaultInjector({ cluster, load, recorder, random, nemeses, failed });
  const isOver = (): boolean => phase !== 'main';
  const isLoadRunning = (): boolean => phase === 'main' || phase === 'liveness';
  const threw = (error: unknown): void => at(world.now(), () => failed(error));
  const parts = { ...options, clientNodes, hooks, injector: faultInjector, clients: pool.direct };

  const endLoad = (): void => {
    if (!isLoadRunning()) return;
    phase = 'healing';
    pool.stop();
    faultInjector.healAll().then(
      () => {
        if (interrupted || isAbandoned || stoppedAt !== undefined) return finish();
        phase = 'final';
        at(world.now() + options.settle, () => runFinalReads(options, pool, at, recover));
      },
      (error: unknown) => {
        failure ??= { error };
        finish();
      },
    );
  };
  const recover = (inconclusiveReason?: string): void => {
    if (inconclusiveReason !== undefined) doubt(inconclusiveReason);
    if (options.recovery === undefined) {
      finish();
      return;
    }
    pool.stop();
    const controls = controlsOf({ ...parts, nemeses: [], phase: 'final', isOver: () => finished });
    playRecovery(options.recovery, controls).then((outcome) => {
      hasGivenUp ||= outcome.result !== 'recovered';
      if (outcome.result === 'unknown') doubt(`no proof of recovery: ${outcome.because}`, outcome.mayBeStall);
      at(world.now(), finish);
    }, threw);
  };
  const finish = (): void => {
    finished = true;
    pool.stop();
  };
  const interrupt = (): void => {
    interrupted = true;
    endEarly();
  };
  const endEarly = (): void => {
    if (isLoadRunning()) endLoad();
    else if (phase !== 'healing') finish();
  };
  // The world checks for completion only after an action, so an abort must be scheduled as one.
  const abort = (): void => {
    interrupted ||= finished;
    doubt(`interrupted after ${((world.now() - start) / 1e9).toFixed(1)} s`);
    at(world.now(), interrupt);
  };

  onViolation(options, at, isLoadRunning, () => {
    stoppedAt = world.now();
    endLoad();
  });
  onMalfunction(options, at, () => {
    isAbandoned = true;
    endEarly();
  });

  observe(options, at, () => finished, failed);
  const endMainPhase = (): void => {
    if (phase === 'main' && liveness === undefined) endLoad();
    if (phase !== 'main' || liveness === undefined) return;
    phase = 'liveness';
    keepOnlyQuorum(faultInjector, { at: duration, lasts: liveness.within }, world.now(), at);
    at(world.now() + liveness.within, endLoad);
  };
  if (steps !== undefined) {
    const controls = controlsOf({ ...parts, nemeses: steps.nemeses, phase: 'main', isOver });
    const workload = options.paced && pace(options.paced, controls, pool);
    playSteps(steps, { ...controls, ...defined({ workload }) }).then(() => at(world.now(), endMainPhase), threw);
  } else if (recoverWithin === undefined) {
    injectOnTime(schedule, faultInjector, (time, action) => at(start + time, action), isOver);
    at(start + duration, endMainPhase);
  } else {
    const sequence = { cluster, clientNodes, recoverWithin, schedule, duration, random, isOver, soFar: recorder.soFar };
    playInSequence({ ...sequence, stopLoad: () => pool.stop(), injector: faultInjector }).then((problem) => {
      // In real time, only a service is given `recoverWithin` a second time, to tell a slow one from a broken one.
      hasGivenUp = problem !== undefined && world.kind !== 'sim' && options.recovery === undefined;
      if (problem !== undefined) doubt(problem);
      at(world.now(), problem === undefined ? endMainPhase : endLoad);
    }, threw);
  }
  // Faults without a load test little, so the load is extended only while its generator has operations.
  const onExhausted = (): void => {
    isExhausted = true;
    if (recoverWithin !== undefined && steps === undefined) at(Math.max(world.now(), start + duration), endMainPhase);
  };
  const startLoad = (): void => {
    if (isLoadRunning()) pool.play(options.generator, 'main', onExhausted);
  };
  // The clients of simulated programs have a network only inside an action.
  if (cluster.simulatesPrograms) at(start, startLoad);
  else startLoad();
  signal?.addEventListener('abort', abort);
  try {
    if (signal?.aborted === true) abort();
    await world.run(() => finished);
    const saturation = pool.saturation();
    if (saturation !== undefined) doubt(saturation);
    if (!interrupted && !isAbandoned && !hasGivenUp && stoppedAt === undefined && failure === undefined) {
      const doubtHost = (reason: string): void => doubt(reason, true);
      await options.afterFinalReads?.({ pool, isAborted: () => interrupted, doubtHost });
    }
  } finally {
    signal?.removeEventListener('abort', abort);
    finish();
    pool.close();
  }
  if (failure !== undefined) throw failure.error;
  const history = recorder.end(world.now());
  return { history, ...reasonsOf(faultInjector, doubts), interrupted, isExhausted, ...defined({ stoppedAt }) };
}

interface Doubt {
  readonly reason: string;
  /** A busy host or its engine could explain it. */
  readonly isOfHost: boolean;
}

function reasonsOf(
  injector: FaultInjector,
  doubts: readonly Doubt[],
): Pick<Interpreted, 'inconclusiveReasons' | 'doubtsOfHost'> {
  return {
    inconclusiveReasons: [...injector.doubts, ...doubts.map(({ reason }) => reason)],
    doubtsOfHost: doubts.filter(({ isOfHost }) => isOfHost).length,
  };
}

/** Replaces all active faults with the one of the liveness phase. */
function keepOnlyQuorum(
  injector: FaultInjector,
  times: Pick<ScheduledFault, 'at' | 'lasts'>,
  now: Nanos,
  at: Scheduler,
): void {
  injector.inject({ nemesis: quorumCore.name, options: {}, ...times }, livenessFault);
  // Heal the other faults only after this one is in place, so that a node that must stay down is not restarted.
  at(now + livenessHealDelay, () => injector.endOthers(livenessFault));
}

/** Outside the simulator an action runs in a timer callback, where an exception would be uncaught. */
const createScheduler =
  (world: World, isFinished: () => boolean, failed: (error: unknown) => void): Scheduler =>
  (time, action) =>
    world.at(time, () => {
      if (isFinished()) return;
      try {
        action();
      } catch (error) {
        failed(error);
      }
    });

function injectOnTime(
  schedule: readonly ScheduledFault[],
  injector: FaultInjector,
  at: Scheduler,
  isOver: () => boolean,
): void {
  schedule.forEach((fault, number) => {
    at(fault.at, () => {
      if (!isOver()) at(fault.at + fault.lasts, injector.inject(fault, fault.stream ?? number).end);
    });
  });
}

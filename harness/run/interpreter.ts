/**
 * Drives one run through its phases: the load with its faults, healing, settling, and the final reads.
 *
 * It is a state machine of callbacks rather than an async function. Simulated time advances only between scheduled
 * actions, so code that merely awaits would fall behind.
 */

import type { Nemesis } from '../core/faults/cluster.ts';
import type { Generator } from '../core/generators/generator.ts';
import { nothing } from '../core/generators/generators.ts';
import type { Recorder } from '../core/history/history.ts';
import { formatDuration } from '../core/measure/format.ts';
import { responsivenessOf } from '../core/measure/outcomes.ts';
import type { Client, Connection } from '../core/model/target.ts';
import type { History, Nanos, NodeId, ScheduledFault } from '../core/model/types.ts';
import type { World } from '../core/model/world.ts';
import { defined } from '../core/util/defined.ts';
import type { Random } from '../core/util/random.ts';
import { type ClientPool, createClientPool } from './client-pool.ts';
import { createFaultInjector, type FaultInjector } from './fault-injector.ts';
import { createLoad, type LoadShape } from './load.ts';
import { quorumCore } from './quorum-core.ts';
import type { StoppedLoad } from './recovery/final-check.ts';
import { playInSequence } from './sequence/sequencer.ts';

export interface Interpreted {
  readonly history: History;
  /** Reasons why the run is inconclusive although it finished. */
  readonly inconclusiveReasons: readonly string[];
  readonly interrupted: boolean;
  /** When the load was stopped early because a violation was found. */
  readonly stoppedAt?: Nanos;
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
  readonly observeEvery: Nanos;
  readonly schedule: readonly ScheduledFault[];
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

/** The final reads are cut off after this time, so that an unresponsive target cannot block the run. */
const finalReadsLimit: Nanos = 60_000_000_000;
/** They are extended in steps of this length for as long as each step has a success. */
const finalReadsExtension: Nanos = 10_000_000_000;
/** How long a run of programs waits for open operations at its end. It exceeds the timeouts of Maelstrom's clients. */
const drainLimit: Nanos = 10_000_000_000;
const pollInterval: Nanos = 50_000_000;

/** The fault number of the liveness phase. Scheduled faults have non-negative numbers. */
const livenessFault = -1;
const livenessHealDelay: Nanos = 1_000_000;

/** Schedules an action, unless the run has finished by then. */
type Scheduler = (time: Nanos, action: () => void) => void;

/** @throws any error from a generator, a nemesis or a client, after all faults have been healed */
export async function interpret(options: InterpreterOptions): Promise<Interpreted> {
  const { world, recorder, signal, random, concurrency, shape, open } = options;
  const { cluster } = world;
  const start = world.now();
  const doubts: string[] = [];
  let phase: 'main' | 'liveness' | 'healing' | 'final' = 'main';
  let finished = false;
  let interrupted = false;
  let stoppedAt: Nanos | undefined;
  let failure: { readonly error: unknown } | undefined;

  const failed = (error: unknown): void => {
    failure ??= { error };
    interrupt();
  };
  // Outside the simulator an action runs in a timer callback, where an exception would be uncaught.
  const at: Scheduler = (time, action) =>
    world.at(time, () => {
      if (finished) return;
      try {
        action();
      } catch (error) {
        failed(error);
      }
    });

  const { clientNodes = cluster.nodes, failover = false, recoverWithin, schedule, duration, liveness } = options;
  const pool = createClientPool({ world, recorder, concurrency, clientNodes, failover, random, open, failed });
  const nemeses = { ...options.nemeses, [quorumCore.name]: quorumCore };
  const load = createLoad({ cluster, control: pool.control, clients: concurrency, shape });
  const faultInjector = createFaultInjector({ cluster, load, recorder, random, nemeses, failed });
  const isOver = (): boolean => phase !== 'main';
  const isLoadRunning = (): boolean => phase === 'main' || phase === 'liveness';

  const endLoad = (): void => {
    if (!isLoadRunning()) return;
    phase = 'healing';
    pool.stop();
    faultInjector.healAll().then(
      () => {
        if (interrupted || stoppedAt !== undefined) return finish();
        phase = 'final';
        at(world.now() + options.settle, () => runFinalReads(options, pool, at, finish));
      },
      (error: unknown) => {
        failure ??= { error };
        finish();
      },
    );
  };
  const finish = (inconclusiveReason?: string): void => {
    if (inconclusiveReason !== undefined) doubts.push(inconclusiveReason);
    finished = true;
    pool.stop();
  };
  const interrupt = (): void => {
    interrupted = true;
    if (isLoadRunning()) endLoad();
    else if (phase !== 'healing') finish();
  };
  // The world checks for completion only after an action, so an abort must be scheduled as one.
  const abort = (): void => {
    interrupted ||= finished;
    doubts.push(`interrupted after ${((world.now() - start) / 1e9).toFixed(1)} s`);
    at(world.now(), interrupt);
  };

  const stopOnViolation = (): void => {
    if (!isLoadRunning()) return;
    if (options.violation?.() !== undefined) stoppedAt = world.now();
    if (stoppedAt === undefined) at(world.now() + pollInterval, stopOnViolation);
    else endLoad();
  };
  if (options.violation !== undefined) at(start + pollInterval, stopOnViolation);

  observe(options, at, () => finished);
  const endMainPhase = (): void => {
    if (phase === 'main' && liveness === undefined) endLoad();
    if (phase !== 'main' || liveness === undefined) return;
    phase = 'liveness';
    faultInjector.inject(
      { nemesis: quorumCore.name, options: {}, at: duration, lasts: liveness.within },
      livenessFault,
    );
    // Heal the other faults only after this one is in place, so that a node that must stay down is not restarted.
    at(world.now() + livenessHealDelay, () => faultInjector.endOthers(livenessFault));
    at(world.now() + liveness.within, endLoad);
  };
  if (recoverWithin === undefined) {
    injectOnTime(schedule, faultInjector, (time, action) => at(start + time, action), isOver);
    at(start + duration, endMainPhase);
  } else {
    const sequence = { cluster, clientNodes, recoverWithin, schedule, duration, random, isOver, soFar: recorder.soFar };
    playInSequence({ ...sequence, injector: faultInjector }).then(
      (problem) => {
        if (problem !== undefined) doubts.push(problem);
        at(world.now(), problem === undefined ? endMainPhase : endLoad);
      },
      (error: unknown) => at(world.now(), () => failed(error)),
    );
  }
  // Faults without a load test little, so the load is extended only while its generator has operations.
  const onExhausted = (): void => at(Math.max(world.now(), start + duration), endMainPhase);
  const startLoad = (): void => {
    if (isLoadRunning()) pool.play(options.generator, 'main', recoverWithin === undefined ? undefined : onExhausted);
  };
  // The clients of simulated programs have a network only inside an action.
  if (cluster.simulatesPrograms) at(start, startLoad);
  else startLoad();
  signal?.addEventListener('abort', abort);
  try {
    if (signal?.aborted === true) abort();
    await world.run(() => finished);
    const saturation = pool.saturation();
    if (saturation !== undefined) doubts.push(saturation);
    if (!interrupted && stoppedAt === undefined && failure === undefined) {
      await options.afterFinalReads?.({ resume: () => pool.resume(), isAborted: () => interrupted });
    }
  } finally {
    signal?.removeEventListener('abort', abort);
    finish();
    pool.close();
  }
  if (failure !== undefined) throw failure.error;
  const history = recorder.end(world.now());
  return { history, inconclusiveReasons: [...faultInjector.doubts, ...doubts], interrupted, ...defined({ stoppedAt }) };
}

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

/** Runs the final reads and then calls `finish`, with a reason if they had to be cut off. */
function runFinalReads(
  { world, recorder, duration, recoverWithin, final = nothing, finalTimeout = 0 }: InterpreterOptions,
  pool: ClientPool,
  at: Scheduler,
  finish: (inconclusiveReason?: string) => void,
): void {
  const start = world.now();
  let done = false;
  // A request that a program dropped must end as a timeout. Otherwise it would look like one that the harness cut off.
  const drain = (deadline: Nanos): void => {
    const { header, operations } = recorder.soFar();
    const mustWait = header.world === 'process' && operations.some(({ returnedAt }) => returnedAt === undefined);
    if (mustWait && world.now() < deadline) at(world.now() + pollInterval, () => drain(deadline));
    else finish();
  };
  const limit = finalReadsLimit + finalTimeout;
  // Reading back what the load wrote takes at most about as long as the load, once per node.
  const hardLimit = limit + world.cluster.nodes.length * (recoverWithin === undefined ? duration : start);
  const cutOff = (): void => {
    if (done) return;
    const now = world.now();
    const isProgressing = now - responsivenessOf(recorder.soFar().operations).lastSuccessAt < finalReadsExtension;
    if (isProgressing && now - start < hardLimit) at(now + finalReadsExtension, cutOff);
    else finish(`the final reads did not finish within ${formatDuration(now - start)}`);
  };
  pool.abandon();
  pool.play(final, 'final', () => {
    done = true;
    drain(world.now() + drainLimit);
  });
  if (!done) at(start + limit, cutOff);
}

/** Samples every node's state at an interval. A node that has not responded yet is skipped, and does not delay the others. */
function observe(
  { world, recorder, observeEvery }: InterpreterOptions,
  at: Scheduler,
  isFinished: () => boolean,
): void {
  const { cluster } = world;
  const pending = new Set<NodeId>();
  const inspect = async (node: NodeId): Promise<void> => {
    if (pending.has(node)) return;
    pending.add(node);
    try {
      const state = await cluster.inspect(node);
      if (state !== undefined && !isFinished()) recorder.observe({ at: world.now(), node, ...state });
    } catch {
      // An unreachable node leaves a gap in the observations. The checkers decide whether that matters.
    } finally {
      pending.delete(node);
    }
  };
  const inspectAll = (): void => {
    for (const node of cluster.nodes) void inspect(node);
    at(world.now() + observeEvery, inspectAll);
  };
  if (observeEvery > 0) at(world.now() + observeEvery, inspectAll);
}

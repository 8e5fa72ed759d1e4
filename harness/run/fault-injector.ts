/**
 * Injects and heals faults, and records each with its evidence.
 *
 * Healing does not depend on the nemesis: everything it injected is healed in reverse order, even if the injection threw or
 * the run is interrupted. An injection or heal without evidence makes the run inconclusive.
 */

import type { ActiveFault, Capability, Cluster, FaultContext, Heal, Nemesis } from '../core/faults/cluster.ts';
import type { Load, LoadAbility } from '../core/faults/load.ts';
import type { Recorder } from '../core/history/history.ts';
import { exitGracePeriod, fatalNeeds, isReversible } from '../core/measure/deaths.ts';
import type { Evidence, Fault, FaultShape, Nanos, NodeId, ScheduledFault } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import type { Random } from '../core/util/random.ts';

export interface RunningFault {
  /** Resolves when the fault is in place, or when it has been skipped. */
  readonly injected: Promise<void>;
  /** Ends the fault and starts the healing. */
  end(): void;
  /** Has the nemesis give up what it still waits for. If the fault is injected after all, it lasts until `end`. */
  stopWaiting(): void;
  readonly healed: Promise<void>;
  isHealed(): boolean;
  whySkipped(): string | undefined;
  /** The nemesis and what it did, such as `kill (killed n1)`. */
  label(): string;
}

export interface FaultInjector {
  /** Injects the fault now. */
  inject(fault: ScheduledFault, number: number): RunningFault;
  /**
   * Ends and heals all faults except the one with this number. Until that one ends too, nodes that crash as a late effect of
   * an earlier fault are restarted.
   */
  endOthers(number: number): void;
  /** Ends all faults. Resolves when all are healed, or after one minute. */
  healAll(): Promise<void>;
  /** Injections and heals without evidence. Each makes the run inconclusive. */
  readonly doubts: readonly string[];
}

export interface FaultInjectorOptions {
  readonly cluster: Cluster;
  readonly load: Load;
  readonly recorder: Recorder;
  readonly random: Random;
  readonly nemeses: Readonly<Record<string, Nemesis>>;
  /** Receives errors that only an invalid option or a bug can cause. */
  failed(error: unknown): void;
}

/** The time limit for healing all faults, on the world's clock. */
const healLimit: Nanos = 60_000_000_000;
const pollEvery: Nanos = 500_000_000;
/** How often crashed nodes are restarted during the liveness phase. */
const restartEvery: Nanos = 100_000_000;
/** A looping nemesis may heal hundreds of times. Only this many successes are recorded, but every failure is. */
const maxEvidence = 20;

export function createFaultInjector(options: FaultInjectorOptions): FaultInjector {
  const { cluster } = options;
  const doubts: string[] = [];
  const open = new Map<number, { readonly name: string; readonly healed: Promise<void>; end(): void }>();
  const mayCrashLate = new Set<NodeId>();
  let closing = false;
  /** A node that was paused or blocked on its disk during the heal may crash afterwards on an error that was injected earlier. */
  const restartCrashed = async (): Promise<void> => {
    const restarted = mayCrashLate.size === 0 ? undefined : await cluster.restart([...mayCrashLate]).catch(failure);
    if (restarted?.took === false) doubts.push(`crashed nodes could not be restarted: ${restarted.how}`);
  };
  const restartLate = async (): Promise<void> => {
    if (mayCrashLate.size === 0) return;
    await cluster.sleep(exitGracePeriod);
    if (!closing) await restartCrashed();
  };
  return {
    doubts,
    inject(fault, number) {
      let over = false;
      let isLate = false;
      const stopWaiting = (): void => {
        isLate = true;
      };
      let resolveEnded: () => void = () => {};
      const ended = new Promise<void>((resolve) => {
        resolveEnded = resolve;
      });
      const end = (): void => {
        if (over) return;
        over = true;
        // Go through the cluster, so that the simulator runs the waiting code before it advances time.
        void cluster.sleep(0).then(resolveEnded);
      };
      const course: Course = {
        over: () => over || isLate,
        isLoadOver: () => closing,
        ended,
        onInjected() {},
        label: () => fault.nemesis,
      };
      const injected = new Promise<void>((resolve) => {
        course.onInjected = resolve;
      });
      const healed = injectAndHeal(options, fault, number, course, doubts, mayCrashLate).then(() => {
        open.delete(number);
        void restartLate();
      });
      open.set(number, { name: fault.nemesis, healed, end });
      const [label, whySkipped] = [() => course.label(), () => course.skipped];
      return { injected, end, stopWaiting, healed, isHealed: () => !open.has(number), label, whySkipped };
    },
    endOthers(number) {
      for (const [other, { end }] of open) if (other !== number) end();
      void (async () => {
        while (open.has(number)) {
          await cluster.sleep(restartEvery);
          if (open.size === 1) await restartCrashed();
        }
      })();
    },
    async healAll() {
      closing = true;
      for (const { end } of open.values()) end();
      const all = Promise.all([...open.values()].map(({ healed }) => healed));
      // The sleep also makes the simulator resume this function when no fault is open.
      await cluster.sleep(0);
      const limit = cluster.now() + healLimit;
      // Sleep in short steps: in Docker, one long sleep would keep the process alive after the run.
      while (open.size > 0 && cluster.now() < limit) await Promise.race([all, cluster.sleep(pollEvery)]);
      for (const { name } of open.values()) doubts.push(`${name} could not be healed within ${healLimit / 1e9} s`);
      await restartCrashed();
    },
  };
}

/** Connects a fault to its `RunningFault`. */
interface Course {
  over(): boolean;
  isLoadOver(): boolean;
  readonly ended: Promise<void>;
  skipped?: string | undefined;
  onInjected(): void;
  label(): string;
}

/** Takes one fault from injection to heal. Never rejects. */
async function injectAndHeal(
  { cluster, load, recorder, random, nemeses, failed }: FaultInjectorOptions,
  fault: ScheduledFault,
  number: number,
  course: Course,
  doubts: string[],
  mayCrashLate: Set<NodeId>,
): Promise<void> {
  const { nemesis: name, options } = fault;
  const nemesis = nemeses[name] as Nemesis;
  const injected: Evidence[] = [];
  const healed: Evidence[] = [];
  const unhealed = new Set<ActiveFault>();
  const targets: { nodes: NodeId[]; what: string[] } = { nodes: [], what: [] };
  let from: Nanos | undefined;
  let confirmedAt: Nanos | undefined;
  let skipped: string | undefined;
  let lacked: Fault['lacked'];
  let shape: FaultShape | undefined;
  let trap: Fault['trap'];
  let id: number | undefined;

  const label = (): string => `${name}${targets.what.length > 0 ? ` (${targets.what.join('; ')})` : ''}`;
  course.label = label;
  const addEvidence = (evidence: Evidence, list: Evidence[], problem: string): void => {
    if (!evidence.took && evidence.nothingToDo !== true) doubts.push(`${label()} ${problem}: ${evidence.how}`);
    if (!evidence.took || list.length < maxEvidence) list.push(evidence);
  };
  const heal = async (active: ActiveFault): Promise<Evidence> => {
    const effect = active.effect?.();
    if (effect !== undefined) addEvidence(effect, healed, 'did not take effect');
    const evidence = await active.heal().catch(failure);
    addEvidence(evidence, healed, 'did not heal');
    return evidence;
  };
  const context: FaultContext = {
    cluster,
    load,
    random: random.split(`nemesis:${number}`),
    over: course.over,
    isLoadOver: course.isLoadOver,
    record(nodes, what, given) {
      // A fault that changes its shape has no single one.
      shape = targets.what.length === 0 ? given : undefined;
      from ??= cluster.now();
      targets.nodes.push(...nodes.filter((node) => !targets.nodes.includes(node)));
      targets.what.push(what);
    },
    recordTrap(site) {
      trap = { setAt: startedAt, ...defined({ site }) };
    },
    soFar: recorder.soFar,
    async inflict(pending) {
      const inflicted = await pending.catch((error: unknown) => {
        addEvidence(failure(error), injected, 'did not take effect');
        throw error;
      });
      if (cluster.world === 'docker' && inflicted.evidence.took) confirmedAt = cluster.now();
      // After the fault is recorded, later injections of a loop are recorded only if they fail.
      if (id === undefined || !inflicted.evidence.took) {
        addEvidence(inflicted.evidence, id === undefined ? injected : healed, 'did not take effect');
      }
      let healing: Promise<Evidence> | undefined;
      const active: ActiveFault = {
        evidence: inflicted.evidence,
        heal() {
          healing ??= heal(inflicted);
          unhealed.delete(active);
          return healing;
        },
      };
      unhealed.add(active);
      return active;
    },
    skip(reason, lack) {
      if (skipped === undefined) [skipped, lacked] = [reason, lack];
    },
  };

  await cluster.sleep(0);
  skipped = whyUnsupported(nemesis, cluster, load);
  const startedAt = cluster.now();
  let healOwn: Heal | undefined;
  if (skipped === undefined) {
    try {
      healOwn = await nemesis.inject(context, options);
    } catch (error) {
      if (error instanceof HarnessError) failed(error);
      else if (injected.every(({ took }) => took)) addEvidence(failure(error), injected, 'threw an error');
    }
  }
  course.onInjected();
  const idle =
    healOwn === undefined && injected.length > 0 && injected.every(({ nothingToDo }) => nothingToDo === true);
  if (idle) skipped = injected.map(({ how }) => how).join('; ');
  else if (targets.what.length > 0 || injected.length > 0) skipped = undefined;
  course.skipped = skipped;
  const mayKill = fatalNeeds(nemesis.needs);
  id = recorder.fault({
    nemesis: name,
    options,
    nodes: targets.nodes,
    what: targets.what.join('; '),
    ...shape,
    ...(mayKill.length === 0 ? {} : { mayKill }),
    from: from ?? startedAt,
    struck: [...injected],
    ...defined({ skipped, lacked: skipped === undefined || idle ? undefined : lacked, trap, confirmedAt }),
  });
  if (skipped !== undefined) {
    for (const active of [...unhealed].reverse()) await active.heal();
    return;
  }
  await course.ended;
  try {
    await healOwn?.();
  } catch (error) {
    addEvidence(failure(error), healed, 'threw an error');
  }
  for (const active of [...unhealed].reverse()) await active.heal();
  const until = cluster.now();
  if (isReversible(mayKill)) {
    for (const node of targets.nodes) mayCrashLate.add(node);
    const restarted = await cluster.restart(targets.nodes).catch(failure);
    if (restarted !== undefined) addEvidence(restarted, healed, 'did not heal');
  }
  // The heal is dated before the restart, so that a crash after the restart is not attributed to this fault.
  recorder.heal(id, until, healed);
}

function whyUnsupported({ needs, actsOnStubs }: Nemesis, cluster: Cluster, load: Load): string | undefined {
  if (actsOnStubs && cluster.stubs !== undefined) return undefined;
  const reasons = new Map<Capability | LoadAbility, string>([...cluster.cannot, ...load.cannot]);
  const supported = new Set<Capability | LoadAbility>([...cluster.can.keys(), ...load.can.keys()]);
  const missing = needs.filter((need) => !supported.has(need));
  if (missing.length === 0) return undefined;
  return missing.map((need) => `cannot ${need} here: ${reasons.get(need) ?? 'not supported in this world'}`).join('; ');
}

const failure = (error: unknown): Evidence => ({
  took: false,
  how: error instanceof Error ? error.message : String(error),
});

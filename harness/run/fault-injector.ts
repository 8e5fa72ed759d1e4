/**
 * Carries faults from the fault to the heal, and writes down what was done and by which evidence.
 *
 * Healing does not depend on the nemesis. Whatever it inflicted is healed in reverse order, though the
 * hit threw, though the run is being interrupted; and what could not be proven is a doubt on the whole run.
 */

import type { ActiveFault, Capability, Cluster, FaultContext, Heal, Nemesis } from '../core/faults/cluster.ts';
import { injectionOf } from '../core/faults/cluster.ts';
import type { Load, LoadAbility } from '../core/faults/load.ts';
import type { Recorder } from '../core/history/history.ts';
import { aftermath, deadlyAmong, isLifted } from '../core/measure/deaths.ts';
import type { Evidence, Nanos, NodeId, ScheduledFault } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import type { Random } from '../core/util/random.ts';

export interface FaultInjector {
  /** Hits now. The fault lasts until it is ended. Returns what ends it: from then on it is healed. */
  inject(fault: ScheduledFault, number: number): () => void;
  /**
   * Ends all faults but the one with this number; they are healed on the way. Until that one ends too, nodes that die of what they
   * had been told under a fault of before are started again.
   */
  endOthers(number: number): void;
  /** Ends all faults; resolves when all are healed, or given up after a minute. */
  healAll(): Promise<void>;
  /** Why the run cannot be trusted: faults and heals without evidence. */
  readonly doubts: readonly string[];
}

export interface FaultInjectorOptions {
  readonly cluster: Cluster;
  readonly load: Load;
  readonly recorder: Recorder;
  readonly random: Random;
  readonly nemeses: Readonly<Record<string, Nemesis>>;
  /** Told of what only wrong options or a bug can cause. */
  failed(error: unknown): void;
}

/** How long all healing together may take, in the world's time. */
const healLimit: Nanos = 60_000_000_000;
const pollEvery: Nanos = 500_000_000;
/** How soon a node that has died is started again, where nothing may stand in its way any more. */
const restartEvery: Nanos = 100_000_000;
/** A loop can heal hundreds of times: so many good proofs are kept, and every bad one. */
const proofsKept = 20;

export function createFaultInjector(options: FaultInjectorOptions): FaultInjector {
  const { cluster } = options;
  const doubts: string[] = [];
  const open = new Map<number, { readonly name: string; readonly healed: Promise<void>; end(): void }>();
  const wounded = new Set<NodeId>();
  let closing = false;
  /** A node that stood still, or waited for its disk, while that was healed dies only afterwards of what it had been told before. */
  const restartHit = async (): Promise<void> => {
    const restarted = wounded.size === 0 ? undefined : await cluster.restart([...wounded]).catch(failure);
    if (restarted?.took === false) doubts.push(`who had died could not be started again: ${restarted.how}`);
  };
  const restartLate = async (): Promise<void> => {
    if (wounded.size === 0) return;
    await cluster.sleep(aftermath);
    if (!closing) await restartHit();
  };
  return {
    doubts,
    inject(fault, number) {
      let over = false;
      let tellEnd: () => void = () => {};
      const ended = new Promise<void>((resolve) => {
        tellEnd = resolve;
      });
      const end = (): void => {
        if (over) return;
        over = true;
        // By way of the cluster: only then does the simulator let those who await it run before time goes on.
        void cluster.sleep(0).then(tellEnd);
      };
      const healed = carry(options, fault, number, { over: () => over, ended }, doubts, wounded).then(() => {
        open.delete(number);
        void restartLate();
      });
      open.set(number, { name: fault.nemesis, healed, end });
      return end;
    },
    endOthers(number) {
      for (const [other, { end }] of open) if (other !== number) end();
      void (async () => {
        while (open.has(number)) {
          await cluster.sleep(restartEvery);
          if (open.size === 1) await restartHit();
        }
      })();
    },
    async healAll() {
      closing = true;
      for (const { end } of open.values()) end();
      const all = Promise.all([...open.values()].map(({ healed }) => healed));
      // The sleep also gives the simulator a reason to let this go on where nothing is open.
      await cluster.sleep(0);
      const limit = cluster.now() + healLimit;
      // Short sleeps, because in containers the longest one would keep the process alive after all is done.
      while (open.size > 0 && cluster.now() < limit) await Promise.race([all, cluster.sleep(pollEvery)]);
      for (const { name } of open.values()) doubts.push(`${name} could not be healed within ${healLimit / 1e9} s`);
      await restartHit();
    },
  };
}

interface End {
  over(): boolean;
  readonly ended: Promise<void>;
}

/** One fault, from hit to heal. Never rejects. */
async function carry(
  { cluster, load, recorder, random, nemeses, failed }: FaultInjectorOptions,
  fault: ScheduledFault,
  number: number,
  end: End,
  doubts: string[],
  wounded: Set<NodeId>,
): Promise<void> {
  const { nemesis: name, options } = fault;
  const nemesis = nemeses[name] as Nemesis;
  const hit: Evidence[] = [];
  const healed: Evidence[] = [];
  const standing = new Set<ActiveFault>();
  const aimed: { nodes: NodeId[]; what: string[] } = { nodes: [], what: [] };
  let from: Nanos | undefined;
  let skipped: string | undefined;
  let id: number | undefined;

  const label = (): string => `${name}${aimed.what.length > 0 ? ` (${aimed.what.join('; ')})` : ''}`;
  const keep = (evidence: Evidence, list: Evidence[], doubt: string): void => {
    if (!evidence.took && evidence.nothingToDo !== true) doubts.push(`${label()} ${doubt}: ${evidence.how}`);
    if (!evidence.took || list.length < proofsKept) list.push(evidence);
  };
  const heal = async (active: ActiveFault): Promise<Evidence> => {
    const effect = active.effect?.();
    if (effect !== undefined) keep(effect, healed, 'did not take effect');
    const evidence = await active.heal().catch(failure);
    keep(evidence, healed, 'did not heal');
    return evidence;
  };
  const context: FaultContext = {
    cluster,
    load,
    random: random.split(`nemesis:${number}`),
    over: end.over,
    record(nodes, what) {
      from ??= cluster.now();
      aimed.nodes.push(...nodes.filter((node) => !aimed.nodes.includes(node)));
      aimed.what.push(what);
    },
    async inflict(pending) {
      const landed = await pending.catch((error: unknown) => {
        keep(failure(error), hit, 'did not take effect');
        throw error;
      });
      // Once the fault is on record, a later fault of a loop is only told where it failed.
      if (id === undefined || !landed.evidence.took) {
        keep(landed.evidence, id === undefined ? hit : healed, 'did not take effect');
      }
      let healing: Promise<Evidence> | undefined;
      const active: ActiveFault = {
        evidence: landed.evidence,
        heal() {
          healing ??= heal(landed);
          standing.delete(active);
          return healing;
        },
      };
      standing.add(active);
      return active;
    },
    skip(reason) {
      skipped ??= reason;
    },
  };

  await cluster.sleep(0);
  const reasons = new Map<Capability | LoadAbility, string>([...cluster.cannot, ...load.cannot]);
  const able = new Set<Capability | LoadAbility>([...cluster.can.keys(), ...load.can.keys()]);
  const missing = nemesis.needs.filter((need) => !able.has(need));
  if (missing.length > 0) {
    skipped = missing
      .map((need) => `cannot ${need} here: ${reasons.get(need) ?? 'this world has no means'}`)
      .join('; ');
  }
  const began = cluster.now();
  let healOwn: Heal | undefined;
  if (skipped === undefined) {
    try {
      healOwn = await injectionOf(nemesis)(context, options);
    } catch (error) {
      if (error instanceof HarnessError) failed(error);
      else if (hit.every(({ took }) => took)) keep(failure(error), hit, 'broke off');
    }
  }
  const idle = healOwn === undefined && hit.length > 0 && hit.every(({ nothingToDo }) => nothingToDo === true);
  if (idle) skipped = hit.map(({ how }) => how).join('; ');
  else if (aimed.what.length > 0 || hit.length > 0) skipped = undefined;
  const mayKill = deadlyAmong(nemesis.needs);
  id = recorder.fault({
    nemesis: name,
    options,
    nodes: aimed.nodes,
    what: aimed.what.join('; '),
    ...(mayKill.length === 0 ? {} : { mayKill }),
    from: from ?? began,
    struck: [...hit],
    ...defined({ skipped }),
  });
  if (skipped !== undefined) {
    for (const active of [...standing].reverse()) await active.heal();
    return;
  }
  await end.ended;
  try {
    await healOwn?.();
  } catch (error) {
    keep(failure(error), healed, 'broke off');
  }
  for (const active of [...standing].reverse()) await active.heal();
  const until = cluster.now();
  if (isLifted(mayKill)) {
    for (const node of aimed.nodes) wounded.add(node);
    const restarted = await cluster.restart(aimed.nodes).catch(failure);
    if (restarted !== undefined) keep(restarted, healed, 'did not heal');
  }
  // What a node dies of that was started again is not excused by what was healed before.
  recorder.heal(id, until, healed);
}

const failure = (error: unknown): Evidence => ({
  took: false,
  how: error instanceof Error ? error.message : String(error),
});

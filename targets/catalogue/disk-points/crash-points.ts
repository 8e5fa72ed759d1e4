/**
 * Crash-point testing. One run records all disk operations, and a power cut at each of them is then tried in a run of its own.
 * ALICE does this for one machine (Pillai et al. 2014), and PACE for correlated crashes (Alagappan et al. 2016).
 *
 * A crash is expressed as a fault plan: a `crash-point` fault shortly before the operation. So it can be replayed, and a
 * shrunk run does not depend on the number of earlier operations.
 */

import type { CrashMoment, DiskOperation } from '#harness/core/faults/cluster';
import type { FaultRule } from '#harness/core/model/target';
import type { Nanos, NodeId } from '#harness/core/model/types';
import type { Validity } from '#harness/core/model/verdict';
import { defined } from '#harness/core/util/defined';
import type { TaskBase } from '#harness/loop/workers/task';
import type { WorldFactory } from '#harness/run/run';
import type { SeenDiskOperation } from '#harness/worlds/sim/options';
import { createSimWorld } from '#harness/worlds/sim/world';
import type { Pool } from '../tasks.ts';
import type { PlanOutcome } from './fault-plans.ts';

/** A disk operation, and a fault to inject at it. */
export interface DiskPoint {
  readonly node: NodeId;
  readonly operation: DiskOperation;
  readonly file: string;
  readonly moment: string;
  readonly at: Nanos;
  /** Added to the run's fault plan. */
  readonly fault: { readonly at: Nanos; readonly of: FaultRule };
}

export interface CrashPointOfRun extends DiskPoint {
  readonly moment: CrashMoment;
}

export interface CrashPointOptions {
  /** The duration of the load. No fault is injected later. */
  readonly duration: Nanos;
  /** Only the node that performs the operation loses power. Otherwise all nodes do. */
  readonly alone: boolean;
}

/** Atomic operations have no `midway`. For a sync, `before` is the same as `midway`. */
const moments: Readonly<Record<DiskOperation, readonly CrashMoment[]>> = {
  append: ['before', 'midway', 'after'],
  write: ['before', 'midway', 'after'],
  truncate: ['before', 'after'],
  rename: ['before', 'after'],
  remove: ['before', 'after'],
  sync: ['midway', 'after'],
  'sync-directory': ['midway', 'after'],
};

/** The duration of the power cut. */
const downtime: Nanos = 300_000_000;

/**
 * All crash points of a run, in order.
 *
 * @param run performs the run once, in the given world
 */
export async function crashPointsOf(
  run: (createWorld: WorldFactory) => Promise<unknown>,
  { duration, alone }: CrashPointOptions,
): Promise<readonly CrashPointOfRun[]> {
  const seen: SeenDiskOperation[] = [];
  await run((options) => createSimWorld({ ...options, diskOperation: (operation) => void seen.push(operation) }));
  const counted = new Map<NodeId | undefined, SeenDiskOperation[]>();
  return seen
    .filter(({ at }) => at < duration)
    .flatMap((recorded) => {
      const target = alone ? recorded.node : undefined;
      const before = counted.get(target) ?? [];
      counted.set(target, before);
      before.push(recorded);
      const { at, operation } = shortlyBefore(before);
      return moments[recorded.operation].map((moment) => {
        const options = { target: target ?? 'all', operation, moment };
        return { ...recorded, moment, fault: { at, of: { nemesis: 'crash-point', lasts: downtime, options } } };
      });
    });
}

/**
 * A time shortly before the last operation, and that operation's position counted from then. Simultaneous operations can be
 * distinguished only by counting.
 */
function shortlyBefore(operations: readonly SeenDiskOperation[]): { at: Nanos; operation: number } {
  const timeOf = (index: number): Nanos => operations[index]?.at ?? -2;
  let first = operations.length - 1;
  while (first > 0 && timeOf(first) - timeOf(first - 1) < 2) first--;
  const at = Math.floor((timeOf(first - 1) + timeOf(first)) / 2);
  return { at: Math.max(0, at), operation: operations.length - first };
}

/** Groups similar operations by ignoring numbers in file names: `log-00000007` becomes `log-*`. */
export const kindOf = ({ operation, file }: Pick<DiskPoint, 'operation' | 'file'>): string =>
  `${operation}${file === '' ? '' : ` ${file.replace(/\d+/g, '*')}`}`;

/** Picks at most `limit` evenly spaced items. */
export const evenly = <T>(all: readonly T[], limit: number): readonly T[] =>
  all.length <= limit
    ? all
    : Array.from({ length: limit }, (_, index) => all[Math.floor((index * all.length) / limit)] as T);

/** The result of the run with this fault. */
export interface TriedPoint {
  readonly point: DiskPoint;
  readonly valid: Validity;
  readonly anomalies: readonly string[];
  /** The reason, if the run is inconclusive. */
  readonly because?: string;
}

export interface TryOptions {
  readonly base: TaskBase;
  readonly seed: number;
  readonly signal: AbortSignal;
  /** Called after each batch. */
  progress(done: number): void;
}

/** Large enough to make messaging cheap, small enough to keep the progress display moving. */
const batchSize = 10;

/** Tries every point. After an interruption, returns the finished ones. Rethrows an error of a run. */
export async function tryPoints(
  pool: Pool,
  points: readonly DiskPoint[],
  { base, seed, signal, progress }: TryOptions,
): Promise<readonly TriedPoint[]> {
  const tried: (readonly TriedPoint[])[] = [];
  const faultPlan = base.overrides.faultPlan ?? [];
  let next = 0;
  let done = 0;
  const pull = async (): Promise<void> => {
    while (next < points.length && !signal.aborted) {
      const from = next;
      next += batchSize;
      const batch = points.slice(from, next);
      const plans = batch.map(({ fault }) => [...faultPlan, fault]);
      const result = await pool.run({ kind: 'fault-plans', ...base, seed, plans }).catch((error: unknown) => {
        if (signal.aborted) return undefined;
        throw error;
      });
      if (result === undefined) return;
      if (result.kind !== 'fault-plans')
        throw new Error(result.kind === 'crash' ? result.message : `unexpected result: ${result.kind}`);
      tried[from] = result.runs.map((run, index) => resultOf(batch[index] as DiskPoint, run));
      done += batch.length;
      progress(done);
    }
  };
  await Promise.all(Array.from({ length: pool.width }, pull));
  return tried.flat();
}

function resultOf(point: DiskPoint, { valid, anomalies, doubts, skipped }: PlanOutcome): TriedPoint {
  const missed = skipped.find(({ nemesis }) => nemesis === point.fault.of.nemesis);
  // A run whose fault was skipped proves nothing.
  if (missed !== undefined && valid !== 'invalid')
    return { point, valid: 'unknown', anomalies, because: `${missed.nemesis}: ${missed.because}` };
  const [because] = doubts;
  return { point, valid, anomalies, ...defined({ because }) };
}

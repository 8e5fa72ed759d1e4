/**
 * Every moment of a run at which the power may fail: its disks' operations are counted in one run, and each point is then
 * tried in a run of its own (as ALICE does for one machine, Pillai et al. 2014, and PACE for several that fail together,
 * Alagappan et al. 2016).
 *
 * A crash is told as fault plan, a `crash-point` shortly before its moment. So a person can replay it, and
 * what is shrunk of it does not hang on the number of all operations before.
 */

import type { CrashMoment, DiskOperation } from '../../core/faults/cluster.ts';
import type { FaultRule } from '../../core/model/target.ts';
import type { Nanos, NodeId } from '../../core/model/types.ts';
import type { Validity } from '../../core/model/verdict.ts';
import { defined } from '../../core/util/defined.ts';
import type { WorldFactory } from '../../run/run.ts';
import type { VariantName } from '../../run/run-config.ts';
import type { SeenDiskOperation } from '../../sim/options.ts';
import { createSimWorld } from '../../sim/world.ts';
import type { PlanOutcome } from '../search/fault-plans.ts';
import type { Pool } from '../workers/pool.ts';
import type { TaskBase } from '../workers/task.ts';

/** A moment in the life of a disk at which something befalls it. */
export interface DiskPoint {
  readonly node: NodeId;
  readonly operation: DiskOperation;
  readonly file: string;
  readonly moment: string;
  readonly at: Nanos;
  /** Makes it happen, beside the fault plan that was there in the first place. */
  readonly fault: { readonly at: Nanos; readonly of: FaultRule };
}

export interface CrashPointOfRun extends DiskPoint {
  readonly moment: CrashMoment;
}

export interface CrashPointOptions {
  /** The length of the load: no fault hits later. */
  readonly duration: Nanos;
  /** Only the node whose operation it is loses its power; else all of them at once. */
  readonly alone: boolean;
}

/** What is done at once and as a whole has no middle; a sync that has not begun is one that is not done. */
const moments: Readonly<Record<DiskOperation, readonly CrashMoment[]>> = {
  append: ['before', 'midway', 'after'],
  write: ['before', 'midway', 'after'],
  truncate: ['before', 'after'],
  rename: ['before', 'after'],
  remove: ['before', 'after'],
  sync: ['midway', 'after'],
  'sync-directory': ['midway', 'after'],
};

/** How long the machines stay dark. */
const dark: Nanos = 300_000_000;

/**
 * All crash points of a run, in their order.
 *
 * @param run makes the run once, in the world that it is given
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
    .flatMap((one) => {
      const target = alone ? one.node : undefined;
      const before = counted.get(target) ?? [];
      counted.set(target, before);
      before.push(one);
      const { at, operation } = shortlyBefore(before);
      return moments[one.operation].map((moment) => {
        const options = { target: target ?? 'all', operation, moment };
        return { ...one, moment, fault: { at, of: { nemesis: 'crash-point', lasts: dark, options } } };
      });
    });
}

/** A moment after which the last of these operations is one of the next: of those at the same time nobody can tell before. */
function shortlyBefore(operations: readonly SeenDiskOperation[]): { at: Nanos; operation: number } {
  const timeOf = (place: number): Nanos => operations[place]?.at ?? -2;
  let first = operations.length - 1;
  while (first > 0 && timeOf(first) - timeOf(first - 1) < 2) first--;
  const at = Math.floor((timeOf(first - 1) + timeOf(first)) / 2);
  return { at: Math.max(0, at), operation: operations.length - first };
}

/** Operations of one kind on files of one kind: `log-00000007` is a `log-*`. */
export const kindOf = ({ operation, file }: Pick<DiskPoint, 'operation' | 'file'>): string =>
  `${operation}${file === '' ? '' : ` ${file.replace(/\d+/g, '*')}`}`;

/** At most so many, evenly over all. */
export const evenly = <T>(all: readonly T[], most: number): readonly T[] =>
  all.length <= most
    ? all
    : Array.from({ length: most }, (_, index) => all[Math.floor((index * all.length) / most)] as T);

/** What came of a run in which it happened. */
export interface TriedPoint {
  readonly point: DiskPoint;
  readonly valid: Validity;
  readonly anomalies: readonly string[];
  /** Why it is unknown, where it is. */
  readonly because?: string;
}

export interface TryOptions {
  readonly base: TaskBase;
  readonly twin: VariantName;
  readonly seed: number;
  readonly signal: AbortSignal;
  /** Told how many are done. */
  progress(done: number): void;
}

/** Long enough that messages cost nothing, short enough that the progress moves. */
const batch = 10;

/** Tries all of them; those that were done where it is interrupted. @throws what a run threw */
export async function tryPoints(
  pool: Pool,
  points: readonly DiskPoint[],
  { base, twin, seed, signal, progress }: TryOptions,
): Promise<readonly TriedPoint[]> {
  const tried: (readonly TriedPoint[])[] = [];
  const { weather = [] } = base.overrides;
  let next = 0;
  let done = 0;
  const pull = async (): Promise<void> => {
    while (next < points.length && !signal.aborted) {
      const from = next;
      next += batch;
      const some = points.slice(from, next);
      const plans = some.map(({ fault }) => [...weather, fault]);
      const result = await pool.run({ kind: 'fault-plans', ...base, twin, seed, plans }).catch((error: unknown) => {
        if (signal.aborted) return undefined;
        throw error;
      });
      if (result === undefined) return;
      if (result.kind !== 'fault-plans')
        throw new Error(result.kind === 'crash' ? result.message : 'another task was done');
      tried[from] = result.runs.map((run, index) => judged(some[index] as DiskPoint, run));
      done += some.length;
      progress(done);
    }
  };
  await Promise.all(Array.from({ length: pool.width }, pull));
  return tried.flat();
}

function judged(point: DiskPoint, { valid, anomalies, doubts, skipped }: PlanOutcome): TriedPoint {
  const missed = skipped.find((why) => why.startsWith(`${point.fault.of.nemesis}: `));
  // What was not hit has survived nothing.
  if (missed !== undefined && valid !== 'invalid') return { point, valid: 'unknown', anomalies, because: missed };
  const [because] = doubts;
  return { point, valid, anomalies, ...defined({ because }) };
}

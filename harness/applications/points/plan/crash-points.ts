/** Turns the calls of an action into crash points: a fault at a call, and the window that it opens. */

import { isBoundary } from '#harness/core/calls/transactions';
import type { CallFault } from '#harness/core/faults/cluster';
import { serviceOf } from '#harness/core/faults/topology';
import type { Call, Nanos, NodeId } from '#harness/core/model/types';
import type { PointInfo } from '#harness/core/test/points';
import { groupsOf } from '#harness/core/util/groups';
import { type Batch, batchesOf, mayLast, mayWrite, namesOf, numberedLabel, precedes } from '../calls/batches.ts';
import { hasCall, narrowed, regularCalls, type Sample } from '../calls/samples.ts';
import { type NumberedCall, startOf } from '../calls/traffic.ts';
import type { CallSite } from '../calls/trap.ts';
import { windowsOf } from './windows.ts';

export interface CrashPoint extends PointInfo {
  /** The service that makes the call. */
  readonly caller: string;
  readonly fault: CallFault;
  /** It is tried only if it is named: it is merged, it is another name of a point, or its call is a job's. */
  readonly isRedundant: boolean;
  /** Another point opens the same window, as a `kill-before` of the next call does for a `kill-after`. */
  readonly isMerged: boolean;
  /** Lower ranks are tried first. */
  readonly rank: number;
  /** The call or its transaction names the request. */
  readonly hasKey: boolean;
  /** The calls as they were recorded, and the request that caused them. */
  readonly examples: readonly Call[];
  readonly sample: Sample;
  /** Only some requests cause the call. */
  readonly isRare: boolean;
  readonly site: CallSite;
}

/**
 * The points of an action, in the order of its calls.
 *
 * @param branches further requests, each with its regular calls and with rare ones that get points too
 */
export function pointsOf(
  action: string,
  samples: readonly Sample[],
  branches: readonly Sample[] = [],
): readonly CrashPoint[] {
  const regular = regularCalls(samples);
  const own = samples.map((sample) => narrowed(sample, ({ name }) => regular.has(name)));
  const origin = {
    action,
    concurrent: concurrentIn(own),
    isRare: (call: NumberedCall) => !isBoundary(call) && !samples.every((sample) => hasCall(sample, call.name)),
  };
  const pointsIn = (some: readonly Sample[]) => some.flatMap((sample) => pointsOfSample(sample, origin));
  const points = new Map<string, CrashPoint>();
  for (const point of [...pointsIn(own), ...pointsIn(branches).filter(({ isRare }) => isRare)]) {
    const known = points.get(point.id);
    if (known === undefined || (known.isRedundant && !point.isRedundant)) points.set(point.id, point);
  }
  // A pipeline that begins or ends with a lookalike can also be named by its other calls.
  for (const point of pointsIn(own.map((sample) => narrowed(sample, ({ isLookalike }) => !isLookalike)))) {
    if (!points.has(point.id)) points.set(point.id, { ...point, isRedundant: true, isMerged: false });
  }
  return [...points.values()];
}

interface Origin {
  readonly action: string;
  /** The services that do several things at once. */
  readonly concurrent: ReadonlySet<string>;
  isRare(call: NumberedCall): boolean;
}

function pointsOfSample(sample: Sample, { action, concurrent, isRare: isRareCall }: Origin): readonly CrashPoint[] {
  const { calls } = sample;
  const { writeOf, idOf, textOf } = namesOf(calls, (call) => isRareCall(call) && mayWrite(call));
  const isRare = (batch: Batch): boolean => batch.some((call) => isRareCall(writeOf(call) ?? call));
  const all = batchesOf(calls);
  return all.flatMap((batch) => {
    const [{ from, transaction }] = batch;
    const caller = serviceOf(from);
    const batches = all.filter(([first]) => first.from === from);
    const timeline = {
      batches,
      answers: answersOf(from, sample),
      isConcurrent: concurrent.has(caller),
      isRare,
      textOf,
    };
    const hasKey = calls.some(
      (call) => call.hasKey && (batch.includes(call) || (transaction && call.transaction === transaction)),
    );
    return windowsOf(batch, timeline).flatMap(({ fault, call, text, rank, isMerged }): readonly CrashPoint[] => {
      const prefix = `${action}/${caller}/${fault}/${serviceOf(call.to)}:`;
      const point = {
        id: prefix + idOf(call),
        action,
        caller,
        fault,
        call: `${caller} → ${textOf(batch)}`,
        window: `${caller} ${text}`,
        isRedundant: isMerged,
        isMerged,
        rank,
        hasKey,
        examples: batch,
        sample,
        isRare: isRare(batch),
        // The key is the surer mark of a transaction, unless only some requests make the write.
        site: { call, calls, fault, write: hasKey && !isRare(batch) ? undefined : writeOf(call) },
      };
      // A commit also answers to its number, as in `COMMIT#2`.
      const byNumber = { ...point, id: prefix + numberedLabel(call).join(''), isRedundant: true, isMerged: false };
      return byNumber.id === point.id ? [point] : [point, byNumber];
    });
  });
}

/** When the node answered the client or another service. */
function answersOf(node: NodeId, { calls, answeredAt }: Sample): readonly Nanos[] {
  const answers = calls.filter(({ to }) => to === node).map((call) => call.answeredAt ?? 0);
  return node === calls[0]?.from ? [...answers, answeredAt] : answers;
}

/** The services whose calls overlap, or whose effects and answers come in different orders. */
function concurrentIn(samples: readonly Sample[]): ReadonlySet<string> {
  const isCommon = ([{ name }]: Batch): boolean => samples.every((sample) => hasCall(sample, name));
  const timelines = samples.flatMap((sample) =>
    groupsOf(batchesOf(sample.calls), ([{ from }]) => from).map((batches) => {
      const [[{ from }]] = batches;
      const answered = (at: Nanos): number => answersOf(from, sample).filter((answer) => answer < at).length;
      const effects = batches.filter((batch) => mayLast(batch) && isCommon(batch));
      return {
        service: serviceOf(from),
        overlaps: batches.slice(1).some((batch, index) => !precedes(batches[index] as Batch, batch)),
        order: effects.map(([first]) => `${first.name} ${answered(startOf(first))}`).join(),
      };
    }),
  );
  const isConcurrent = (same: typeof timelines) => same.some((one) => one.overlaps || one.order !== same[0]?.order);
  return new Set(
    groupsOf(timelines, ({ service }) => service).flatMap((same) => (isConcurrent(same) ? same[0].service : [])),
  );
}

/** What an action does when nothing goes wrong. */
export interface ActionProfile {
  readonly points: readonly CrashPoint[];
  /** The calls that every request makes. */
  readonly expected: readonly NumberedCall[];
  /** From the request to its last call. */
  readonly duration: Nanos;
  /** A request that causes no call for this long has finished, or is waiting for a timeout. */
  readonly quiet: Nanos;
  readonly slowestCall: Nanos;
}

/**
 * Builds a checker for problems that persist while no fault is active.
 *
 * One late message or slow fsync delays everything that waits for it, so single samples prove nothing. Time is cut into
 * slices that are longer than any such delay, and five bad slices in a row are a failure.
 *
 * The check runs only in the simulator, which records every stall, and only under the load that its limits were set for.
 */

import { formatDuration } from '../../harness/core/measure/format.ts';
import { type Interval, isDisturbed } from '../../harness/core/measure/phases.ts';
import { onlyAsPlanned } from '../../harness/core/model/as-planned.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, valid } from '../../harness/core/model/verdict.ts';
import { stallsOf } from './stalls.ts';

export interface FaultFreeOptions {
  /** Grace period after the start of the run, a heal or a restart after a crash, in ms. Default: 1,000. */
  readonly recoveryMs?: number;
  /** Nemeses whose faults the target must hide from its clients. Default: none. */
  readonly despite?: readonly string[];
}

export interface Sample extends Interval {
  readonly operation?: number;
  /** A clause that describes what is wrong, or undefined if the sample is good. */
  readonly problem: string | undefined;
}

export interface Requirement {
  readonly anomaly: string;
  /** A slice is bad if more than this share of its samples are. */
  readonly tolerated: number;
  samples(history: History): readonly Sample[];
}

const sliceLength: Nanos = 200_000_000;
const minBadSlices = 5;

export const faultFreeChecker = (
  name: string,
  options: FaultFreeOptions,
  ...requirements: readonly Requirement[]
): Checker =>
  onlyAsPlanned({
    name,
    check(history) {
      if (history.header.world !== 'sim') return abstained(name, 'it runs only in the simulator');
      const isFaultFree = faultFreeFilter(history, options);
      const sampled = requirements.map((requirement) => ({
        requirement,
        slices: slicesOf(requirement.samples(history).filter(isFaultFree)),
      }));
      if (sampled.every(({ slices }) => slices.length < minBadSlices)) {
        const why = `less than ${formatDuration(minBadSlices * sliceLength)} without faults`;
        const anomalies = requirements.map(({ anomaly }) => anomaly);
        return abstained(name, why, anomalies);
      }
      const anomalies = sampled.flatMap(({ requirement, slices }) => persistentProblem(slices, requirement));
      const [first] = anomalies;
      if (first === undefined) return valid(name, 'no problem persisted while no fault was active');
      return invalid(name, anomalies, first.because);
    },
  });

function faultFreeFilter(history: History, options: FaultFreeOptions): (sample: Sample) => boolean {
  const { recoveryMs = 1000, despite = [] } = options;
  const after = recoveryMs * 1e6;
  // A stall counts twice, because the node then has a backlog to work off.
  const stalls = stallsOf(history).map(({ from, to }) => ({ from, to: to + (to - from) }));
  const crashes = history.events.flatMap(({ at, node, kind }): Interval[] => {
    if (kind !== 'crashed') return [];
    const restart = history.events.find((other) => other.node === node && other.kind === 'started' && other.at >= at);
    return [{ from: at, to: (restart?.at ?? history.endedAt) + after }];
  });
  const pauses = [...stalls, ...crashes];
  return (sample) =>
    sample.from >= after &&
    !isDisturbed(history, sample, { after, besides: despite }) &&
    !isMostlyWithin(sample, pauses);
}

/** A short stall does not explain a long wait. */
function isMostlyWithin(sample: Interval, intervals: readonly Interval[]): boolean {
  let overlap = 0;
  for (const { from, to } of intervals) {
    overlap += Math.max(0, Math.min(to, sample.to + 1) - Math.max(from, sample.from));
  }
  return 2 * overlap > sample.to - sample.from;
}

/** The non-empty slices, in time order. */
function slicesOf(samples: readonly Sample[]): Sample[][] {
  const slices: Sample[][] = [];
  for (const sample of samples) {
    const index = Math.floor(sample.from / sliceLength);
    slices[index] ??= [];
    slices[index].push(sample);
  }
  return Object.values(slices);
}

function persistentProblem(slices: readonly Sample[][], { anomaly, tolerated }: Requirement): Anomaly[] {
  let streak: Sample[] = [];
  for (const samples of slices) {
    const bad = samples.filter(({ problem }) => problem !== undefined);
    streak = bad.length > tolerated * samples.length ? [...streak, ...bad.slice(0, 1)] : [];
    const [first] = streak;
    if (first === undefined || streak.length < minBadSlices) continue;
    const because = `At ${formatDuration(first.from)}, ${first.problem}. This persisted while no fault was active.`;
    return [{ name: anomaly, because, operations: streak.flatMap(({ operation }) => operation ?? []), at: first.from }];
  }
  return [];
}

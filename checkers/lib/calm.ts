/**
 * Trouble that lasts, and that no fault explains. One late message or slow sync spoils all that waits for it, so single cases prove
 * nothing: time is cut into slices that are longer than any such delay, and it takes five bad ones in a row.
 *
 * Only the simulator knows of everything that holds a node up, and limits are for a pattern's own load: elsewhere nothing is judged.
 */

import type { Stretch } from '../../harness/core/measure/series.ts';
import { isDisturbed } from '../../harness/core/measure/series.ts';
import { onlyAsPlanned } from '../../harness/core/model/as-planned.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import { stallNote } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, valid } from '../../harness/core/model/verdict.ts';

export interface CalmOptions {
  /** For so long after the start, a fault or a node's death nothing is asked (1000). */
  readonly recoveryMs?: number;
  /** Nemeses whose faults the target has to hide from its clients. */
  readonly despite?: readonly string[];
}

export interface Sample extends Stretch {
  readonly operation?: number;
  /** What is wrong with it, as part of a sentence. */
  readonly trouble: string | undefined;
}

export interface Demand {
  readonly anomaly: string;
  /** A slice is bad where more than this share of its samples are. */
  readonly tolerated: number;
  samples(history: History): readonly Sample[];
}

const slice: Nanos = 200_000_000;
const inARow = 5;

export const inCalm = (name: string, options: CalmOptions, ...demands: readonly Demand[]): Checker =>
  onlyAsPlanned({
    name,
    check(history) {
      if (history.header.world !== 'sim') return abstained(name, 'judged in the simulator only');
      const isCalm = calmOf(history, options);
      const judged = demands.map((demand) => ({ demand, slices: sliced(demand.samples(history).filter(isCalm)) }));
      if (judged.every(({ slices }) => slices.length < inARow)) return abstained(name, 'not judged: too little calm');
      const anomalies = judged.flatMap(({ demand, slices }) => lasting(slices, demand));
      const [first] = anomalies;
      return first === undefined ? valid(name, 'no trouble lasted in calm') : invalid(name, anomalies, first.because);
    },
  });

function calmOf(history: History, { recoveryMs = 1000, despite = [] }: CalmOptions): (sample: Sample) => boolean {
  const after = recoveryMs * 1e6;
  const held = history.events.flatMap(({ at, node, kind, name, data }): Stretch[] => {
    // What has piled up in a stall takes its time too.
    if (name === stallNote) return [{ from: at, to: at + 2e6 * (data as { readonly ms: number }).ms }];
    if (kind !== 'crashed') return [];
    const back = history.events.find((other) => other.node === node && other.kind === 'started' && other.at >= at);
    return [{ from: at, to: (back?.at ?? history.endedAt) + after }];
  });
  return (sample) =>
    sample.from >= after && !isDisturbed(history, sample, { after, besides: despite }) && !isMostlyWithin(sample, held);
}

/** A short stall is no excuse for a long wait. */
function isMostlyWithin(sample: Stretch, stretches: readonly Stretch[]): boolean {
  let within = 0;
  for (const { from, to } of stretches)
    within += Math.max(0, Math.min(to, sample.to + 1) - Math.max(from, sample.from));
  return 2 * within > sample.to - sample.from;
}

/** In the order of time, without the empty ones. */
function sliced(samples: readonly Sample[]): Sample[][] {
  const slices: Sample[][] = [];
  for (const sample of samples) {
    const place = Math.floor(sample.from / slice);
    slices[place] ??= [];
    slices[place].push(sample);
  }
  return Object.values(slices);
}

function lasting(slices: readonly Sample[][], { anomaly, tolerated }: Demand): Anomaly[] {
  let row: Sample[] = [];
  for (const samples of slices) {
    const bad = samples.filter(({ trouble }) => trouble !== undefined);
    row = bad.length > tolerated * samples.length ? [...row, ...bad.slice(0, 1)] : [];
    const [first] = row;
    if (first === undefined || row.length < inARow) continue;
    const because = `After ${Math.round(first.from / 1e6)} ms ${first.trouble}. It went on like that, and no fault excuses it.`;
    return [{ name: anomaly, because, operations: row.flatMap(({ operation }) => operation ?? []), at: first.from }];
  }
  return [];
}

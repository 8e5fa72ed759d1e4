/** How a run went for its clients, small enough to keep without its history. A page plots it. */

import { latencyOf, percentile } from '../measure/latency.ts';
import { succeeded } from '../measure/outcomes.ts';
import { injectedFaults } from '../measure/phases.ts';
import { hookFault } from '../model/steps.ts';
import type { History, Nanos } from '../model/types.ts';
import { groupBy } from '../util/groups.ts';
import type { Access, CostView } from './model.ts';

export interface Course {
  /** Reads only if the run has no writes. */
  readonly access: Access;
  /** Of each of the slices. */
  readonly sliceLength: Nanos;
  readonly slices: readonly Slice[];
  readonly faults: readonly { readonly from: Nanos; readonly until: Nanos; readonly what: string }[];
}

/** The requests that ended in it. */
export type Slice = readonly [succeeded: number, failed: number, p99: Nanos];

/** A page plots those with the longest outages. */
export const plottedTrials = 3;

const slices = 120;
const maxFaults = 150;

export function courseOf(history: History, { accessOf }: CostView): Course {
  const { operations, endedAt } = history;
  const access = operations.some((operation) => accessOf(operation) === 'write') ? 'write' : 'read';
  const sliceLength = Math.ceil((endedAt + 1) / slices);
  const bySlice = groupBy(
    operations.filter((operation) => accessOf(operation) === access),
    ({ returnedAt = endedAt }) => Math.floor(returnedAt / sliceLength),
  );
  const faults = injectedFaults(history).filter(({ nemesis }) => nemesis !== hookFault);
  return {
    access,
    sliceLength,
    slices: Array.from({ length: slices }, (_, position): Slice => {
      const all = bySlice.get(position) ?? [];
      const successes = all.filter(succeeded);
      return [successes.length, all.length - successes.length, percentile(successes.map(latencyOf), 0.99) ?? 0];
    }),
    faults: faults.slice(0, maxFaults).map(({ from, until = endedAt, what }) => ({ from, until, what })),
  };
}

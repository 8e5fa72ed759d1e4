/** The calls of requests without faults, and those that several requests have in common. */

import { isBoundary, withTheirTransactions } from '#harness/core/calls/transactions';
import type { Json, Nanos } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { mayWrite } from './batches.ts';
import { type NumberedCall, numbered } from './traffic.ts';

/** One request without faults. */
export interface Sample {
  readonly input: Json;
  /** When the recording of its calls ended. */
  readonly endedAt: Nanos;
  readonly sentAt: Nanos;
  readonly answeredAt: Nanos;
  readonly calls: readonly NumberedCall[];
}

/**
 * The names of the calls that belong to the action: those that mention the key, the writes of most samples, and the reads of all.
 * The others are jobs, cache misses, or the setup of a connection.
 */
export function regularCalls(samples: readonly Sample[]): ReadonlySet<string> {
  const all = samples.flatMap(({ calls }) => calls);
  const isRegular = (same: readonly NumberedCall[]): boolean =>
    same.some(({ hasKey }) => hasKey) || same.length > (same.some(mayWrite) ? samples.length / 2 : samples.length - 1);
  return new Set(groupsOf(all, ({ name }) => name).flatMap((same) => (isRegular(same) ? same[0].name : [])));
}

export const hasCall = ({ calls }: Sample, name: string): boolean => calls.some((call) => call.name === name);

/** The sample with only some of its statements. Commits are numbered anew, without those of the other transactions. */
export function narrowed<One extends Pick<Sample, 'calls'>>(sample: One, isKept: (call: NumberedCall) => boolean): One {
  const kept = withTheirTransactions(sample.calls, isKept);
  return { ...sample, calls: numbered(kept).map((call, index) => (isBoundary(call) ? call : (kept[index] ?? call))) };
}

/** Those of the last run that every run made. The others are cache misses, jobs, or the set-up of a connection. */
export const commonCalls = (runs: readonly (readonly NumberedCall[])[]): readonly NumberedCall[] =>
  narrowed({ calls: runs.at(-1) ?? [] }, (call) => runs.every((calls) => calls.some(({ name }) => name === call.name)))
    .calls;

/** Tells the failures of a search apart by their anomalies, and crashes by their explanations. One mistake often shows under several names. */

import type { KnownViolation } from '../model/types.ts';
import type { Anomaly, Verdict } from '../model/verdict.ts';
import { relatedTo } from '../test/anomalies.ts';
import { mostRelevant } from '../test/known.ts';
import { defined } from '../util/defined.ts';
import { groupsOf } from '../util/groups.ts';

export interface FailureName {
  readonly anomaly: string;
  /** See `Anomaly.signature`. */
  readonly signature?: string;
}

const timeOf = ({ at }: Anomaly): number => at ?? Number.MAX_VALUE;

/** Timing decides whether a crash is `node-crashed` or `no-recovery`. */
export const keyOfFailure = ({ anomaly, signature }: FailureName): string => signature ?? anomaly;

/** Names the distinct failures of a run, the earliest first. Known ones count only if there is no other. */
export function failuresIn(verdicts: readonly Verdict[], known?: readonly KnownViolation[]): FailureName[] {
  const all = verdicts.flatMap(({ anomalies }) => anomalies).sort((a, b) => timeOf(a) - timeOf(b));
  const anomalies = mostRelevant(all, known);
  const names = anomalies.map(({ name }) => name);
  const crashes = anomalies.filter(({ name }) => name === 'node-crashed');
  // A node that has crashed often stays down.
  const followsCrash = ({ name, signature }: Anomaly): boolean =>
    name === 'no-recovery' && crashes.some((crash) => signature === undefined || signature === crash.signature);
  const failures = anomalies
    .filter((anomaly) => !followsCrash(anomaly))
    .map(({ name, signature }): FailureName => {
      const cause = signature === undefined ? relatedTo(name).find((other) => names.includes(other)) : undefined;
      return { anomaly: cause ?? name, ...defined({ signature }) };
    });
  return groupsOf(failures, keyOfFailure).map(([first]) => first);
}

/**
 * Whether an anomaly reproduces a failure. A related name counts, because timing decides which one appears. Only a lost
 * write reproduces `lost-write`, and only the same explanation a crash.
 */
export function showsFailure({ name, signature }: Anomaly, failure: FailureName): boolean {
  if (failure.signature !== undefined) return signature === failure.signature;
  return failure.anomaly === 'lost-write' ? name === failure.anomaly : relatedTo(failure.anomaly).includes(name);
}

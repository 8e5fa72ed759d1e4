/** Finds the baseline that is nearest to a try, and says who can see what differs. */

import type { Nanos } from '#harness/core/model/types';
import type { Baseline, Execution, FlowPoint } from '../model.ts';
import type { WrongAnswer } from './answers.ts';
import { type Difference, hasCheckpoint, isVisible } from './rules.ts';

export interface Compared {
  readonly baseline: Baseline;
  readonly runs: readonly Execution[];
  readonly differences: readonly Difference[];
}

/** Extends the comparison with the nearest baseline. */
export interface Assessment extends Compared {
  /** `hidden`: only a store differs. `answers`: only who was told of success. `healed`: the retry repaired it. */
  readonly kind: 'same' | 'hidden' | 'answers' | 'healed' | 'visible';
  readonly tried: Execution;
  readonly all: readonly Compared[];
  readonly wrongAnswer?: WrongAnswer | undefined;
  /** How long a read was given to show the new value. */
  readonly staleFor?: Nanos | undefined;
}

/** The baselines in which both requests of a race are sent. */
export const serialOrdersOf = ({ baselines }: FlowPoint): readonly Baseline[] =>
  baselines.filter(({ ifAccepted }) => ifAccepted === undefined);

export const baselinesFor = ({ baselines }: FlowPoint, { accepted }: Execution): readonly Baseline[] =>
  baselines.filter(({ ifAccepted = accepted }) => ifAccepted.join() === accepted.join());

export const hasSameAnswers = (tried: Execution, runs: readonly Execution[]): boolean =>
  runs.some(({ accepted }) => accepted.join() === tried.accepted.join());

export function assessmentOf(tried: Execution, all: readonly Compared[]): Assessment {
  const fitting = all.filter(({ runs }) => hasSameAnswers(tried, runs));
  const visibleIn = ({ differences }: Compared): readonly Difference[] => differences.filter(isVisible);
  const pool = (fitting.length > 0 ? fitting : all).toSorted(
    (a, b) => visibleIn(a).length - visibleIn(b).length || a.differences.length - b.differences.length,
  );
  const nearest = { ...(pool[0] as Compared), tried, all };
  if (nearest.differences.length === 0) return { ...nearest, kind: fitting.length > 0 ? 'same' : 'answers' };
  if (visibleIn(nearest).length === 0) return { ...nearest, kind: 'hidden' };
  const isRetried = hasCheckpoint(tried, 'retry') && tried.operations.at(-1)?.completion.type === 'ok';
  const healed = pool.find((compared) => visibleIn(compared).every(({ checkpoint }) => checkpoint === 'at once'));
  return isRetried && healed !== undefined
    ? { ...nearest, ...healed, kind: 'healed' }
    : { ...nearest, kind: 'visible' };
}

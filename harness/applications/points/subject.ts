/** What `races` and `all-or-nothing` are run on: written flows, or a recorded suite. */

import { serviceOf } from '../../core/faults/topology.ts';
import { stepIdOf } from '../../core/model/flow-step.ts';
import type { Executor } from './execute/executor.ts';
import type { Baselines } from './learn/baselines.ts';
import type { PairContext } from './learn/pairs.ts';
import type { FlowPoint, StepProfile } from './model.ts';
import { faultPoints, repeatPoint } from './plan/all-or-nothing.ts';
import type { Account } from './report/account.ts';

export type Points = Promise<readonly FlowPoint[]>;

/**
 * When the likeliest point of each task is tried, and when its others are. Lower numbers come first, over both tests. The search for
 * a limit may use up seeded data, so it comes last.
 */
export const phases = {
  pairs: { first: 0, others: 1 },
  faults: { first: 0, others: 3 },
  variants: { first: 2, others: 3 },
  restarts: { first: 4, others: 5 },
  limits: { first: 6, others: 6 },
} as const;

/** Under a budget, a difference that no read shows waits until then, because its confirmation takes many requests. */
export const priorityOfHidden = 1.5;

export type Phase = keyof typeof phases;

/** Plans the points of one pair or step when its turn comes, which may take requests. */
export interface Task {
  readonly phase: Phase;
  plan(): Points;
  /** Whether it is known to have nothing to plan. */
  isDone?(): boolean;
}

export interface Subject {
  readonly baselines: Baselines;
  readonly races: readonly Task[];
  readonly faults: readonly Task[];
  /** The reasons why a pass would prove too little. */
  doubts(): readonly string[];
  /** The statements that reads make too, by `statementOf`. */
  readonly routine: ReadonlySet<string>;
  /** The steps that have been learned so far. */
  steps(): readonly StepProfile[];
  /** The ID that a point of an earlier run has now. */
  currentId(id: string): string;
  /** @param planned the points of the test that asks */
  account(planned: readonly FlowPoint[]): Account;
}

/** Returns whether the selection may have a point of a step, and one whose ID ends like this. */
export function wantedBy({
  named = [],
  actions,
}: {
  readonly named?: readonly string[];
  readonly actions?: readonly string[] | undefined;
}): PairContext['isWanted'] {
  return (action, ending = '') => {
    const step = stepIdOf(action);
    const fits = (id: string): boolean =>
      id.startsWith(`${step}/`) && (id.endsWith(ending) || ending.endsWith(id.slice(step.length)));
    return actions?.includes(step) !== false && (named.length === 0 || named.some(fits));
  };
}

/** The points of `all-or-nothing` for one step. */
export const stepPoints = ({ isIdempotent, controls }: Executor, profile: StepProfile): readonly FlowPoint[] => [
  ...(isIdempotent(profile.step) ? [repeatPoint(profile)] : []),
  ...faultPoints(profile, controls.cluster.nodes.map(serviceOf)),
];

/** Mixes repeated and boundary inputs into a workload. Fresh values from the middle of a range miss whole classes of bugs. */
import { windowsOf } from '../../harness/core/model/boundaries.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import { numberOption, refuse } from './options.ts';

/** Returns one of `inputs` for a share of the calls, and otherwise undefined. */
export type BoundaryDraw = <Input>(inputs: () => readonly Input[]) => Input | undefined;

/** Reads the option `boundaryShare`. */
export function boundaryShareOf({ options, needsUniqueValues }: WorkloadPlan, usualShare: number): number {
  const fallback = needsUniqueValues === true ? 0 : usualShare;
  const share = numberOption(options, 'boundaryShare', fallback);
  return share <= 1 ? share : refuse('boundaryShare', share, `Give a number from 0 to 1. Default: ${fallback}.`);
}

/** It has a random stream of its own, so the other inputs of a seed do not depend on `boundaryShare`. */
export function boundariesOf(plan: WorkloadPlan, fallbackShare: number): BoundaryDraw {
  const share = boundaryShareOf(plan, fallbackShare);
  const random = plan.random.split('boundaries');
  return (inputs) => {
    const choices = random.chance(share) ? inputs() : [];
    return choices.length === 0 ? undefined : random.pick(choices);
  };
}

/** The durations in the target's settings, in whole milliseconds. */
export const windowsMsOf = ({ soFar }: WorkloadPlan): number[] =>
  windowsOf(soFar?.().header.variant ?? {}).map((window) => Math.ceil(window / 1e6));

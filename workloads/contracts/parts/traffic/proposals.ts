/** The largest value of a run may only reflect its load. As a promise it would fail, because the load grows with the promise. */

import type { StepControls } from '../../../../harness/core/model/steps.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { notesOf } from '../limits.ts';

const overloadNote = 'overload';
type Overload = { readonly promise: string; readonly unlimited: number };

/** @param unlimited the least that this run measures if the service has no such limit */
export function noteOverload({ note, isVaried }: StepControls, promise: string, unlimited: number): void {
  if (isVaried) note(overloadNote, { promise, unlimited } satisfies Overload);
}

/** Lets a `limit` propose its measurement only if the steps have tried to exceed it. */
export const proposedIfReached = (rule: Checker): Checker => ({
  ...rule,
  check(history) {
    const { unpromised = [], ...verdict } = rule.check(history);
    const overload = notesOf<Overload>(history, overloadNote).find(({ promise }) => promise === rule.name);
    const isReached = unpromised.some(({ weakness }) => weakness < (overload?.unlimited ?? 0));
    return isReached ? { ...verdict, unpromised } : verdict;
  },
});

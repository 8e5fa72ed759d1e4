/** The largest value of a run may only reflect its load. As a promise it would fail, because the load grows with the promise. */

import type { StepControls } from '#harness/core/model/steps';
import type { History } from '#harness/core/model/types';
import { notesOf } from './limits.ts';

const overloadNote = 'overload';
type Overload = { readonly promise: string; readonly unlimited: number };

/** @param unlimited the least that this run measures if the service has no such limit */
export function noteOverload({ note }: StepControls, promise: string, unlimited: number): void {
  note(overloadNote, { promise, unlimited } satisfies Overload);
}

/** For `Limit.isReached`: the steps have tried to exceed the value. */
export const heldUnderOverload =
  (promise: string) =>
  (history: History, value: number): boolean =>
    notesOf<Overload>(history, overloadNote).some(
      (overload) => overload.promise === promise && value < overload.unlimited,
    );

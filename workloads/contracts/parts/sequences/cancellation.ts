/**
 * Cancels a limiter's `request`, a cache's `read` or a lock's `acquire`. The history has the usual action with `cancelAfterMs` in its
 * input, so that every rule sees it. Only the client calls another function for it, such as `readAndCancel`.
 */
import { numberIn } from '#checkers/coordination/fields';
import { milliseconds } from '#harness/core/model/define';
import type { Invocation, Nanos, Operation } from '#harness/core/model/types';
import type { Call } from '../definition.ts';
import { timeOf } from '../intervals.ts';
import type { MoveMix } from './draw.ts';

export type Cancellation = { readonly cancelAfterMs: number };

export const cancelTimeOf = ({ input }: Pick<Invocation, 'input'>): number | undefined =>
  numberIn(input, 'cancelAfterMs');

/** Timers tick in milliseconds, and count from the start of a turn of the event loop. */
const earlyTimer = milliseconds(2);

/** Whether a call that took this long can have seen its cancellation. */
export function reachesCancellation(invocation: Invocation, took: Nanos): boolean {
  const afterMs = cancelTimeOf(invocation);
  return afterMs !== undefined && took + earlyTimer >= milliseconds(afterMs);
}

export const mayBeCanceled = (operation: Operation): boolean => reachesCancellation(operation, timeOf(operation));

/** With this much time a call succeeds, which shows that its later errors are no mistake in the config. */
export const lateCancellation = (timeout: Nanos): Cancellation => ({
  cancelAfterMs: Math.floor(timeout / 2 / milliseconds(1)),
});

/** For an operation without an input of its own. As in `callAndCancel`, the function gets the time as its `input`. */
export const cancelingWith = (action: string, call: Call): Call => {
  return (invocation) => {
    const afterMs = cancelTimeOf(invocation);
    return call(afterMs === undefined ? invocation : { ...invocation, action, input: afterMs });
  };
};

const cancelTimesMs = [1, 5, 20, 80, 300];
/** Less is known about a key after a cancellation, so most stretches have none. */
const shares = { ofStretches: 0.2, ofTheirMoves: 0.5 };

/** @param cancel returns a move unchanged if it cannot be canceled */
export const withCancellations =
  <Move>(moveMix: MoveMix<Move>, cancel: (move: Move, cancelAfterMs: number) => Move): MoveMix<Move> =>
  (random) => {
    const nextMove = moveMix(random);
    if (!random.chance(shares.ofStretches)) return nextMove;
    return () => (random.chance(shares.ofTheirMoves) ? cancel(nextMove(), random.pick(cancelTimesMs)) : nextMove());
  };

/** Lets requests pass one at a time, so that each change in a store belongs to one of them. */
import type { Change } from '../../changes/source.ts';

/** Resolves to what has changed in the stores since its last call. */
export type Drain = () => Promise<readonly Change[]>;

/** Resolves when all earlier turns have ended, to the function that ends this one. */
type Turns = () => Promise<() => void>;

export function createTurns(): Turns {
  let last = Promise.resolve();
  return () =>
    new Promise((start) => {
      last = last.then(() => new Promise<void>(start));
    });
}

/** A slow request ends during the turn of another, and an observer cannot be asked twice at once. */
export function oneAtATime(drain: Drain): Drain {
  const takeTurn = createTurns();
  return async () => {
    const endTurn = await takeTurn();
    return drain().finally(endTurn);
  };
}

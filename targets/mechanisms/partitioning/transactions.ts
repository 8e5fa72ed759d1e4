/**
 * What a router does with requests that are about keys of several shards: it reads them as they were at one moment, and changes all of them or
 * none. The first key of a transaction decides: when its lock has become a version, so will the others, whoever comes upon them.
 */
import type { Json } from '../../../harness/core/model/types.ts';
import { field } from '../parts/fields.ts';
import type { RowAction, RowAnswer } from './versions.ts';

export interface Surroundings {
  /** Undefined where the shard has not answered. */
  act(key: string, action: RowAction, done: (answer: RowAnswer | undefined) => void): void;
  /** A moment after all that were given before; undefined where nobody gives one. */
  moment(done: (at: number | undefined) => void): void;
  /** A little later. */
  later(action: () => void): void;
}

/** `lost`: nobody knows whether it was done. */
export type Outcome = { readonly value: Json } | { readonly error: string } | { readonly lost: string };
type Done = (outcome: Outcome) => void;

/** How often it is begun anew, and how often somebody is waited for who has a lock and may have died. */
const attempts = 5;
const waits = 8;
const silent: Outcome = { error: 'a shard has not answered' };

/** @param isCut as they were at one moment; without it each shard tells what it has when it is asked */
export function readAll(
  around: Surroundings,
  keys: readonly string[],
  isCut: boolean,
  done: Done,
  left = attempts,
): void {
  const readAt = (at: number | null): void => {
    const values: Json[] = [];
    let open = keys.length;
    let failed: 'silent' | 'too-old' | undefined;
    for (const [index, key] of keys.entries())
      look(around, key, at, (found) => {
        if (typeof found === 'string') failed = found;
        else values[index] = found.value;
        if (--open > 0) return;
        if (failed === undefined) done({ value: values });
        else if (failed === 'silent' || left === 0) done(silent);
        else readAll(around, keys, isCut, done, left - 1);
      });
  };
  if (!isCut) readAt(null);
  else around.moment((at) => (at === undefined ? done({ error: 'nobody gives a moment' }) : readAt(at)));
}

type Found = { readonly value: Json } | 'silent' | 'too-old';

function look(around: Surroundings, key: string, at: number | null, done: (found: Found) => void, left = waits): void {
  around.act(key, { do: 'look', at }, (answer) => {
    if (answer === undefined) done('silent');
    else if ('value' in answer) done(answer);
    else if (!('locked' in answer)) done('too-old');
    else {
      const { start, primary } = answer.locked;
      around.act(primary, { do: 'outcome', start, force: left === 0 }, (outcome) => {
        const again = (): void => look(around, key, at, done, Math.max(0, left - 1));
        if (outcome === undefined) done('silent');
        else if (!('settledAt' in outcome)) around.later(again);
        else around.act(key, follow(start, outcome.settledAt), again);
      });
    }
  });
}

/** What the first key has decided, for another one. */
const follow = (start: number, settledAt: number | null): RowAction =>
  settledAt === null ? { do: 'outcome', start, force: true } : { do: 'settle', start, at: settledAt };

/**
 * Changes two keys together.
 *
 * @param change makes of what they hold what they are to hold; undefined where that may not be
 */
export function changeBoth(
  around: Surroundings,
  keys: readonly [string, string],
  change: (values: readonly [Json, Json]) => readonly [Json, Json] | undefined,
  done: Done,
  left = attempts,
): void {
  const [first, second] = keys;
  const again = (): void => {
    if (left === 0) done({ error: 'others change the same keys' });
    else around.later(() => changeBoth(around, keys, change, done, left - 1));
  };
  around.moment((start) => {
    if (start === undefined) return done({ error: 'nobody gives a moment' });
    const giveUp = (then: () => void): void => {
      around.act(first, { do: 'outcome', start, force: true }, () => {});
      then();
    };
    const lockBoth = ([one, other]: readonly [Json, Json]): void =>
      around.act(first, { do: 'lock', start, primary: first, value: one }, (locked) => {
        if (!isDone(locked)) return giveUp(again);
        around.act(second, { do: 'lock', start, primary: first, value: other }, (both) =>
          isDone(both) ? settle() : giveUp(again),
        );
      });
    const settle = (): void =>
      around.moment((at) => {
        if (at === undefined) return giveUp(() => done({ error: 'nobody gives a moment' }));
        around.act(first, { do: 'settle', start, at }, (settled) => {
          if (settled === undefined) return done({ lost: 'a shard has not answered' });
          if (!isDone(settled)) return again();
          around.act(second, { do: 'settle', start, at }, () => {});
          done({ value: null });
        });
      });
    look(around, first, start, (one) =>
      look(around, second, start, (other) => {
        if (typeof one === 'string' || typeof other === 'string') return done(silent);
        const changed = change([one.value, other.value]);
        if (changed === undefined) done({ error: 'precondition' });
        else lockBoth(changed);
      }),
    );
  });
}

const isDone = (answer: RowAnswer | undefined): boolean => field(answer ?? null, 'done') === true;

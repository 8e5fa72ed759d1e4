// A fencing token is larger than all earlier ones, so that storage can reject a stale lock holder. An unobserved token
// still uses up an integer, so the next observed token must leave room for it. (Jepsen's model of Hazelcast's
// FencedLock, on which this one is based, does not check that.)
import { defineModel } from '../model.ts';
import { afterRefusable, assumeGranted, isRefused } from './refusal.ts';

/** An operation of `fencedLock`. */
export interface FencedLockInput {
  /** `acquire` blocks until the lock is available. `try-acquire` does not block. */
  readonly action: 'acquire' | 'try-acquire' | 'release';
  readonly owner: string | number;
}

/** Options for `fencedLock`. */
export interface FencedLockOptions {
  /**
   * Whether the holder may acquire the lock again, receiving the same token. A number limits the holds. Default: false.
   */
  readonly reentrant?: boolean | number | undefined;
}

/** The state of `fencedLock`. `holder` is null if the lock is free. */
export interface FencedLockState {
  readonly holder: {
    readonly owner: string | number;
    readonly holds: number;
    /** Whether the holder's token was observed. If so, it equals `highest`. */
    readonly seen: boolean;
  } | null;
  /** The token of the latest acquisition or, if it was not observed, its lowest possible value. */
  readonly highest: number;
}

/**
 * A lock that issues increasing fencing tokens. An acquisition returns its token, an integer.
 *
 * `false` means refused: a `try-acquire` of a held lock, or a release by a non-holder. `true` and `undefined` mean
 * granted with an unobserved token, except that `undefined` from a `try-acquire` may mean either.
 */
export function fencedLock({ reentrant = false }: FencedLockOptions = {}) {
  const maxHolds = reentrant === true ? Number.POSITIVE_INFINITY : reentrant === false ? 1 : reentrant;
  return defineModel<FencedLockState, FencedLockInput, number | boolean>({
    name: 'fenced-lock',
    init: { holder: null, highest: Number.NEGATIVE_INFINITY },
    step(state, { action, owner }, output) {
      const token = typeof output === 'number' ? output : undefined;
      const after = action === 'release' ? released(state, owner) : acquired(state, owner, token, maxHolds);
      return afterRefusable(state, after, output, action === 'try-acquire');
    },
    readOnly: isRefused,
    supposeLost: assumeGranted,
    key: ({ holder, highest }) =>
      `${highest}${holder ? `${holder.seen}${holder.holds}${JSON.stringify(holder.owner)}` : ''}`,
    describeState({ holder, highest }) {
      const last = Number.isFinite(highest) ? `, last token ${highest}` : ', no token issued yet';
      if (holder === null) return `free${last}`;
      return `held by ${holder.owner}${holder.holds > 1 ? ` ${holder.holds} times` : ''}${last}${holder.seen ? '' : ' or higher'}`;
    },
  });
}

function acquired(
  { holder, highest }: FencedLockState,
  owner: string | number,
  token: number | undefined,
  maxHolds: number,
): FencedLockState | undefined {
  if (token !== undefined && !Number.isInteger(token)) return undefined;
  if (holder === null) {
    if (token !== undefined && token <= highest) return undefined;
    // Assuming the lowest possible token allows every continuation that a higher one would.
    return { holder: { owner, holds: 1, seen: token !== undefined }, highest: token ?? highest + 1 };
  }
  if (holder.owner !== owner || holder.holds >= maxHolds) return undefined;
  if (token !== undefined && (holder.seen ? token !== highest : token < highest)) return undefined;
  return {
    holder: { owner, holds: holder.holds + 1, seen: holder.seen || token !== undefined },
    highest: token ?? highest,
  };
}

function released({ holder, highest }: FencedLockState, owner: string | number): FencedLockState | undefined {
  if (holder?.owner !== owner) return undefined;
  return { holder: holder.holds === 1 ? null : { ...holder, holds: holder.holds - 1 }, highest };
}

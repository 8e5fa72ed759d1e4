import { defineModel } from '../model.ts';
import { afterRefusable, assumeGranted, isRefused } from './refusal.ts';

/** An operation of `reentrantLock`. */
export interface ReentrantLockInput {
  /** `acquire` blocks until the lock is available. `try-acquire` does not block. */
  readonly action: 'acquire' | 'try-acquire' | 'release';
  readonly owner: string | number;
}

/** The state of `reentrantLock`: the holder and its hold count, or null if the lock is free. */
export type ReentrantLockState = { readonly owner: string | number; readonly holds: number } | null;

/**
 * A lock that its holder may acquire repeatedly and must release as many times, like Java's ReentrantLock. `mostHolds`
 * limits the hold count, like Hazelcast's `lock-acquire-limit` (default: no limit).
 *
 * The output `false` means refused: a `try-acquire` while another owner holds the lock or beyond the limit, or a
 * release by a non-holder. `true` and `undefined` mean granted, except that `undefined` from a `try-acquire` may mean
 * either.
 */
export function reentrantLock(options: { readonly mostHolds?: number | undefined } = {}) {
  const maxHolds = options.mostHolds ?? Number.POSITIVE_INFINITY;
  return defineModel<ReentrantLockState, ReentrantLockInput, boolean>({
    name: 'reentrant-lock',
    init: null,
    step(state, { action, owner }, output) {
      const after = action === 'release' ? released(state, owner) : acquired(state, owner, maxHolds);
      return afterRefusable(state, after, output, action === 'try-acquire');
    },
    readOnly: isRefused,
    supposeLost: assumeGranted,
    describeState: (state) => (state === null ? 'free' : `held ${state.holds} times by ${state.owner}`),
  });
}

function acquired(state: ReentrantLockState, owner: string | number, maxHolds: number): ReentrantLockState | undefined {
  if (state === null) return maxHolds >= 1 ? { owner, holds: 1 } : undefined;
  return state.owner === owner && state.holds < maxHolds ? { owner, holds: state.holds + 1 } : undefined;
}

function released(state: ReentrantLockState, owner: string | number): ReentrantLockState | undefined {
  if (state?.owner !== owner) return undefined;
  return state.holds === 1 ? null : { owner, holds: state.holds - 1 };
}

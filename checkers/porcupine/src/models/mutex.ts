import { defineModel } from '../model.ts';
import { afterRefusable, assumeGranted, isRefused } from './refusal.ts';

/** An operation of `mutex`. */
export interface MutexInput {
  /** `acquire` blocks until the lock is free. `try-acquire` does not block. */
  readonly action: 'acquire' | 'try-acquire' | 'release';
  readonly owner?: string | number | undefined;
}

/**
 * A lock. With owners, only the holder may release it. Without owners any client may, as in Knossos' mutex. The state
 * is the holder: its `owner`, `''` if it has none, or null if the lock is free.
 *
 * The output `false` means refused: a `try-acquire` of a held lock, or a release by a non-holder. `true` and
 * `undefined` mean granted, except that `undefined` from a `try-acquire` may mean either. Omit operations that failed
 * for any other reason.
 */
export function mutex() {
  return defineModel<string | number | null, MutexInput, boolean>({
    name: 'mutex',
    init: null,
    step(holder, { action, owner = '' }, output) {
      const needed = action === 'release' ? owner : null;
      const after = holder !== needed ? undefined : action === 'release' ? null : owner;
      return afterRefusable(holder, after, output, action === 'try-acquire');
    },
    readOnly: isRefused,
    supposeLost: assumeGranted,
    describeState: (holder) => (holder === null ? 'free' : holder === '' ? 'held' : `held by ${holder}`),
  });
}

import { defineModel } from '../model.ts';
import { canonicalKey } from '../util/key.ts';
import { afterRefusable, assumeGranted, isRefused } from './refusal.ts';

/** An operation of `semaphore`. */
export interface SemaphoreInput {
  /** `acquire` blocks until all requested permits are free. `try-acquire` does not block. */
  readonly action: 'acquire' | 'try-acquire' | 'release';
  /** The number of permits to acquire or release. Default: 1. */
  readonly permits?: number | undefined;
  readonly owner?: string | number | undefined;
}

/** Options for `semaphore`. */
export interface SemaphoreOptions {
  /** The total number of permits. */
  readonly permits: number;
  /**
   * `'held'`: an owner may release only the permits that it holds. `'any'`: as in `java.util.concurrent.Semaphore`,
   * owners are ignored and any release succeeds, even if it creates new permits. Default: `'held'`.
   */
  readonly release?: 'held' | 'any' | undefined;
}

/**
 * A counting semaphore. The state maps each owner's JSON to its number of permits. Operations without an `owner` share
 * the owner `''`.
 *
 * The output `false` means refused: a `try-acquire` of more permits than are free, or a release of more than are held.
 * `true` and `undefined` mean granted, except that `undefined` from a `try-acquire` may mean either.
 */
export function semaphore({ permits: total, release = 'held' }: SemaphoreOptions) {
  return defineModel<Readonly<Record<string, number>>, SemaphoreInput, boolean>({
    name: 'semaphore',
    init: {},
    step(held, { action, permits = 1, owner = '' }, output) {
      const name = canonicalKey(release === 'any' ? '' : owner);
      const owned = held[name] ?? 0;
      const free = total - sum(held);
      const possible = action === 'release' ? release === 'any' || permits <= owned : permits <= free;
      const after = possible
        ? withHeld(held, name, action === 'release' ? owned - permits : owned + permits)
        : undefined;
      return afterRefusable(held, after, output, action === 'try-acquire');
    },
    readOnly: isRefused,
    supposeLost: assumeGranted,
    describeState: (held) => `${total - sum(held)} of ${total} free`,
  });
}

function sum(held: Readonly<Record<string, number>>): number {
  let total = 0;
  for (const name in held) total += held[name] as number;
  return total;
}

/** Omits owners without permits, so that equal states have equal keys. */
function withHeld(held: Readonly<Record<string, number>>, name: string, permits: number) {
  const { [name]: _, ...others } = held;
  return permits === 0 ? others : { ...others, [name]: permits };
}

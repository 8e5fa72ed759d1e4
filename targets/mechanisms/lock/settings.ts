/** Every setting of the lock and of those around it, with the values that make the reference. The last four are its preventions. */
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';

export const reference = {
  /** A lease is never longer, whatever is asked for; and so long does a restarted lock grant nothing. */
  maximumTtlMs: 600,
  /** How long a holder works on a write between its last look at its lease and the write itself. */
  workMs: 60,
  workJitterMs: 60,
  /** Tokens are set aside by so many at a time, so that not every grant waits for the disk. */
  tokensAtATime: 100,

  /** Leases run out by the monotonic clock; without it by the wall clock, which may be set. */
  monotonicLeases: true,
  /** The resource refuses a token that is smaller than one that it has seen; without it, it takes every write. */
  fencing: true,
  /** Leases are granted in the order in which they were asked for; without it the latest comes first. */
  fifo: true,
  /** Who would wait for ever, since others wait for it, is told so at once; without it all of them wait until a lease runs out. */
  detectsDeadlocks: true,
} as const satisfies VariantSettings;

export type Settings = SettingsOf<typeof reference>;

export const settingsOf = (variant: JsonObject): Settings => readSettings(reference, variant);

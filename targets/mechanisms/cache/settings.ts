import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';

/** How it is prevented that all load at once what has expired. `document` is the lock of the document's `get_with_lock`. */
const choices = { refresh: ['lease', 'document', 'none'] } as const;

/** The last five are the preventions, and so is `jitter`. */
export const reference = {
  ttlMs: 1500,
  /** Each value ends earlier by up to this share of its time, so that what came together does not go together. */
  jitter: 0.2,
  /** An expired value is served for so long while one front loads it anew. */
  staleMs: 200,
  /** Who loads a value has so long to bring it; then another may. */
  leaseMs: 500,
  timeoutMs: 300,
  /** Of the store, and of a cache node: each has so many workers. */
  loadMs: 60,
  workers: 8,
  lookupMs: 0.5,
  lookupWorkers: 1,
  /** So many values fit into a cache node. */
  capacity: 10_000,
  /** For so long clients and fronts themselves keep what they were answered: two more tiers. */
  browserMs: 0,
  edgeMs: 0,

  refresh: 'lease',
  /** What was loaded before a write is not stored after it. */
  refusesLateFills: true,
  /** Values end after a time. */
  expires: true,
  /** Who asks a front for a key that it is just looking up gets the same answer. */
  sharesLookups: true,
  /** Where there is no room, a value is stored only if it is asked for more often than the one that would have to go. */
  weighsNewcomers: true,
} as const satisfies VariantSettings;

export type Settings = SettingsOf<typeof reference, typeof choices>;

export const settingsOf = (variant: JsonObject): Settings => readSettings(reference, variant, choices);

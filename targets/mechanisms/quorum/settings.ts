/** Every setting of the quorum store, with the values that make the reference. What stands below the line is a prevention each. */
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { VariantSettings } from '../../../harness/core/model/types.ts';

export const reference = {
  /** The document's N, R and W: how many nodes keep a key, how many are asked for it, and how many have to store it. */
  copies: 5,
  read: 3,
  write: 3,
  /** How long a request waits for its quorum. */
  patienceMs: 800,
  /** A node that has not stored a write for so long is given it later (hinted handoff). */
  hintMs: 60,
  /** How often a node compares what it keeps with another one (anti-entropy). */
  compareMs: 150,

  /** Concurrent writes are kept side by side, as `siblings`, until a client merges them; or only the `latest`, so that a key is a register. */
  conflicts: 'siblings',
  /** What a read has found is stored by a write quorum before it is answered, so that no later read finds less. */
  writesBack: true,
  /** Nodes that a read has found to be behind are given what they lack. */
  repairs: true,
  /** Versions are counted on from the newest that a read quorum knows; without it they are the coordinator's wall clock. */
  countsVersions: true,
  /** Only nodes that keep the key count; without it those who keep a write for another one do too (a sloppy quorum). */
  strict: true,
  /** Writes that are kept for others are on the disk. */
  keepsHints: true,
  /** Nodes compare what they keep, and so find what every other way has missed. */
  compares: true,
  /** A node whose disk is empty answers nobody before it has heard from enough others what it may have stored. */
  recovers: true,
} as const satisfies VariantSettings;

const choices = { conflicts: ['latest', 'siblings'] } as const;

export type Settings = SettingsOf<typeof reference, typeof choices>;

export const settingsOf = (variant: VariantSettings): Settings => readSettings(reference, variant, choices);

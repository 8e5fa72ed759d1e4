/** Every setting of replication, with the values that make the reference. What stands below the line is a prevention each. */
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { VariantSettings } from '../../../harness/core/model/types.ts';

export const reference = {
  /**
   * Who has a write before it is acknowledged. `async`: the primary's disk. `semi-sync`: a majority. `sync`: every replica that may
   * answer reads, so that none of them is ever behind.
   */
  mode: 'semi-sync',
  /** Whom clients read from: the node that they are bound to (`near`), or the `primary`. */
  reads: 'near',
  heartbeatMs: 50,
  /**
   * A primary that no majority has heard for so long leads no more, and nobody votes for another one before. A replica that has not
   * had all of the primary's writes for so long answers no reads.
   */
  leaseMs: 300,
  /** In one message to a replica. */
  batchEntries: 64,

  /** A replica that is too far behind, or behind what this client has seen, does not answer. */
  lagAware: true,
  /** A primary that hears no majority takes no writes; without it, it goes on with those that it hears, if need be alone. */
  fenced: true,
  /** A majority chooses the next primary; without it whoever misses the primary takes its place. */
  elected: true,
  /** Replicas perform writes in the order of the log; without it several workers do, each at its own pace. */
  inOrder: true,
  /** A restarted replica goes on with the first write that it has not performed; without it a few further on. */
  exactPosition: true,
  /** Replicas compare checksums of their tables with the primary's, and one that differs is made anew. */
  comparesTables: true,
} as const satisfies VariantSettings;

const choices = { mode: ['async', 'semi-sync', 'sync'], reads: ['near', 'primary'] } as const;

export type Settings = SettingsOf<typeof reference, typeof choices>;

export const settingsOf = (variant: VariantSettings): Settings => readSettings(reference, variant, choices);

/** The settings of the system that the cascade runs through. The last five are its preventions, in the order of the chain. */

import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { VariantSettings } from '../../../harness/core/model/types.ts';

export const reference = {
  /** A new version is decided so often, with or without writes: its age at the replicas is their lag. */
  versionMs: 250,
  mostLagMs: 3000,
  ttlMs: 500,
  /** What a read costs a replica, and from when on the breaker holds it for slow. */
  readMs: 25,
  slowCallMs: 460,

  /** 2f+1, so that one side of a split has a majority. */
  voters: 3,
  /** A replica that has all that was decided has no lag, however long ago that was. */
  lagsByPosition: true,
  /** The cache is used however far the replicas are behind. */
  keepsCache: true,
  /** A read goes to the replica that has least to do, and not to the one that its key belongs to. */
  spreadsHotKeys: true,
  /** No replica is given more reads than it can answer in time. */
  sheds: true,
} as const;

export type Settings = SettingsOf<typeof reference>;
export const settingsOf = (variant: VariantSettings): Settings => readSettings(reference, variant);

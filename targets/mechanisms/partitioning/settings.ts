/** The settings of the reference. Those from `releasesFirst` on are the preventions. */
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';

export const reference = {
  /** Keys fall into so many slots, and slots are what moves. */
  slots: 64,
  /** Places of each shard on the ring. */
  virtualNodes: 512,
  /** What a request costs a shard, and what a slot that it gives or takes. */
  requestMs: 1,
  copyMs: 30,
  /** How often a shard joins or leaves by itself; 0 is never. */
  resizeEveryMs: 0,
  /** So many requests of a router may wait for answers: at each shard, or at all together. */
  pool: 16,
  /** So many versions of a row are kept: who asks for older ones has to begin anew. */
  keptVersions: 32,
  /** How often each node probes another, so that routers know which shards are down; 0 is never. */
  gossipEveryMs: 0,
  /** A query that takes longer is slow; 0 is never. */
  slowQueryMs: 0,
  /** Who gives a slot away stops serving it before it is copied. */
  releasesFirst: true,
  /** So many slots move at a time, with a pause after each. */
  concurrentMoves: 1,
  moveEveryMs: 60,
  /** Each shard has a pool of its own, so that one which is down takes no other with it. */
  poolPerShard: true,
  /** A query over several shards sees all of them as they were at one moment. */
  consistentCut: true,
  /** A slot that keeps its shard busy gets it for itself. */
  isolatesHotSlots: true,
  /** News of members goes with the probes; without it each change makes a node tell everybody all that it knows. */
  batchesGossip: true,
  /** Keys that a slow query asks several shards for are brought onto one. */
  gathersKeys: true,
  /** `ring`: consistent hashing. `range`: one stretch of the slots for each shard. `modulo`: the document's `ShardMapper`. */
  mapping: 'ring',
} as const satisfies VariantSettings;

const mappings = { mapping: ['ring', 'range', 'modulo'] } as const;

export const settingsOf = (variant: JsonObject) => readSettings(reference, variant, mappings);
export type Settings = SettingsOf<typeof reference, typeof mappings>;

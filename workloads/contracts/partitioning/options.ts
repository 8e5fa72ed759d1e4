/** What a user says about a sharded store. */
import { z } from 'zod';
import type { NodeId } from '#harness/core/model/types';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithHooks, WithSession } from '../parts/client.ts';
import {
  count,
  diskPromises,
  duration,
  durationOrNone,
  flag,
  type Stated,
  survives,
  type WithDisk,
} from '../parts/promises.ts';

/** The promises, operations and hooks of `partitioning`. */
export interface PartitioningOptions extends WithHooks<PartitioningHooks>, WithDisk, Stated<typeof fields> {
  readonly client: PartitioningClient | HttpClient;
}

interface PartitioningClient extends WithSession {
  /** Returns the number under `key`, or null if there is none. A key is eight letters from a to z. Some are random, and others share a prefix and count up. */
  read(call: ContractCall): Promise<number | null | undefined>;
  /** Stores `input` under `key`. */
  write(call: ContractCall<number>): Promise<unknown>;
  /** Removes `key`. It shows a deleted row that a move brings back. */
  delete?(call: ContractCall): Promise<unknown>;
  /** Returns the node that takes the writes to `key` now, whether or not the key exists. */
  owner(call: ContractCall): Promise<NodeId>;
  /** Returns the keys of all shards. It shows a row that a move has doubled. */
  scan?(call: ContractCall): Promise<readonly string[]>;
  /** Subtracts `amount` from the number under the key `from`, and adds it to that under `to`. */
  transfer?(call: ContractCall<{ from: string; to: string; amount: number }>): Promise<unknown>;
  /** Returns the numbers under the two keys `input`, in that order, from one query. */
  balances?(call: ContractCall<readonly [string, string]>): Promise<readonly number[]>;
  /** Returns whether the hook `input` is in the middle of its work, as when some rows are copied. A fault waits for that. Default: a random time. */
  isMidway?(call: ContractCall<'copy' | 'move' | 'join' | 'leave'>): Promise<boolean>;
}

interface PartitioningHooks {
  /** Adds the node `input` as a shard, and resolves when it has its keys. */
  join?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Moves all keys off the node `input`, which has joined before, and resolves when that is done. */
  leave?(call: ContractCall<NodeId>): Promise<unknown>;
  /** The first phase of a `move` that has two: copies the data, while the node `from` still serves it. Return false if it cannot move back. */
  copy?(call: ContractCall<{ readonly from: NodeId; readonly to: NodeId }>): Promise<unknown>;
  /** Moves or splits the slot or range of `key`, and resolves when its traffic has switched. Return false if it cannot move back. */
  move?(call: ContractCall<{ readonly from: NodeId; readonly to: NodeId }>): Promise<unknown>;
}

const fields = {
  /** The number of shards that own keys at the start. */
  shards: count,
  /** What an acknowledged write survives at its owner: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  survives,
  ...diskPromises,
  /** How long a read may miss an acknowledged write, also during a move: `'none'`, or a time. */
  maxStaleness: durationOrNone,
  /** While one shard hangs or is down, a write to another succeeds within this time. The fault lasts three times as long, and at least 4 s. */
  othersServeWithin: duration.optional(),
  /** No shard owns more than this multiple of an even share of random keys, such as 1.3. */
  maxImbalance: z.number().min(1).describe('a number of at least 1, such as 1.3').optional(),
  /** `maxImbalance` also holds for keys that share a prefix and count up, as it does with a hash of the whole key. */
  spreadsSimilarKeys: flag.optional(),
  /** A `join` moves at most this share of the keys, such as 0.3. */
  maxMoved: z.number().min(0.05).lt(1).describe('a share from 0.05 to below 1, such as 0.3').optional(),
  /** A move without faults refuses or delays the writes to a key for at most this time. */
  maxWritePause: duration.optional(),
  /** `scan` has each key once or fails, also during a move and while a shard is down. */
  completeScans: flag.optional(),
  /** A `transfer` that a crash interrupts is completed or undone within this time after the restart. */
  atomicWithin: duration.optional(),
  /** `balances` never shows half of a `transfer`. */
  snapshotReads: flag.optional(),
  /** A running node that owns no keys at the start. `join` adds it. Without that hook, it is the target of `move`. */
  spare: z.string().describe('the name of a node').optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;

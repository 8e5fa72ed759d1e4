/** What a user says about an append-only log. */
import { z } from 'zod';
import type { NodeId } from '#harness/core/model/types';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, MaintenanceHooks, WithHooks, WithSession } from '../parts/client.ts';
import { minorityPromises, type WithReplicas } from '../parts/minority.ts';
import { count, diskPromises, duration, flag, oneOf, type Stated, survives, type WithDisk } from '../parts/promises.ts';

/** The promises, operations and hooks of `log`. */
export interface LogOptions extends WithHooks<LogHooks>, WithDisk, WithReplicas, Stated<typeof fields> {
  readonly client: LogClient | HttpClient;
}

interface LogClient extends WithSession {
  /** Appends the text `input`, and returns its offset. */
  append(call: ContractCall<string>): Promise<number>;
  /** Returns one page of records, from the offset `input` inclusive. If that record has been removed, it may return `'expired'` or get HTTP 410. */
  poll(call: ContractCall<number>): Promise<readonly { offset: number; value: string }[] | 'expired' | null>;
}

interface LogHooks {
  /** Lets the log remove the records before the offset `input`. */
  trim?(call: ContractCall<number>): Promise<unknown>;
  /** Asks `node` to remove the replica `input`, and resolves when that is complete. `generated` calls it during faults, and it may fail. */
  leave?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Asks `node` to add `input` again, which still has its data. It must also succeed if that is a member, because a `leave` may have failed. */
  join?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Administration that changes no value, by name, such as the granting of a permission. `generated` calls each at random, and it may fail. */
  maintain?: MaintenanceHooks[string] | MaintenanceHooks;
}

const fields = {
  /** What an acknowledged record survives on all nodes at once: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  survives,
  /** No acknowledged record is lost if replicas are killed, paused or cut off, even the leader or several at once. Configure it to fail over within 5 s, or give `electionTimeout`. */
  failsOver: flag.optional(),
  /** The longest time for which the nodes wait for a silent one before they go on without it. With `failsOver`, faults are shorter and longer than this. */
  electionTimeout: duration.optional(),
  /** A record that a consumer has read survives as much as an acknowledged one. */
  durableReads: flag.optional(),
  ...diskPromises,
  ...minorityPromises,
  /** A record that was damaged on disk is never served. The log may drop records, answer with an error, or refuse to start. */
  detectsDamage: flag.optional(),
  /** A flipped bit makes the log drop at most this many records without an error. With 0, it takes at least two bits for each dropped record, since they may hit both of its copies. */
  lossPerBitFlip: z.int().nonnegative().describe('a whole number, such as 0 or 1').optional(),
  /** The offset of a record that was lost to damage is not given to another. */
  keepsOffsets: flag.optional(),
  /** A repeated `append` is stored once. Only a repeat has the same `input`, so use that as the message ID or producer ID. */
  deduplicates: oneOf('until-restart', 'across-restarts').optional(),
  /** The log removes old records by itself, but keeps at least this many. Without it, only `trim` may remove any. */
  retains: count.optional(),
  /** A poll for a removed record says so or fails, instead of continuing with a later one. */
  reportsExpiry: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;

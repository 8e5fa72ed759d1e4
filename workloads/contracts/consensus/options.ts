/** What a user says about a replicated store with a leader. */

import { z } from 'zod';
import type { NodeId } from '#harness/core/model/types';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, MaintenanceHooks, WithHooks, WithSession } from '../parts/client.ts';
import { minorityPromises, type WithReplicas } from '../parts/minority.ts';
import { diskPromises, duration, flag, type Stated, survives, type WithDisk } from '../parts/promises.ts';
import type { VersionedValue } from '../parts/rows/versions.ts';
import type { WatchCall } from '../parts/watches/operation.ts';

/** The promises, operations and hooks of `consensus`. */
export interface ConsensusOptions extends WithHooks<ConsensusHooks>, WithDisk, WithReplicas, Stated<typeof fields> {
  readonly client: ConsensusClient | HttpClient;
}

interface ConsensusClient extends WithSession {
  /** Returns the number under `key`, or null if there is none. With `{ value, version }`, such as a revision, all nodes must agree on the version too. */
  read(call: ContractCall): Promise<VersionedValue>;
  /** Stores `input` under `key`. */
  write(call: ContractCall<number>): Promise<unknown>;
  /** Compare-and-set: stores `input[1]` under `key` if that has the number `input[0]`. Returns whether it did. Only `generated` calls it. */
  cas?(call: ContractCall<readonly [expected: number, value: number]>): Promise<boolean>;
  /** Removes `key`, which may not exist. Only `generated` calls it. */
  delete?(call: ContractCall): Promise<unknown>;
  /** Adds `input` to the list under `key`. With `list`, it shows an entry that is applied twice after a restart. */
  append?(call: ContractCall<number>): Promise<unknown>;
  /** Returns the list under `key`, or null if there is none. */
  list?(call: ContractCall): Promise<readonly number[] | null | undefined>;
  /** Watches all keys from the version `input` on, and passes their changes to `emit` until `signal` is aborted. The watch ends when the function does. Only `generated` calls it. */
  watch?(call: WatchCall): Promise<unknown>;
}

interface ConsensusHooks {
  /** Asks the leader to remove the node `input`, which may be the leader itself. Resolves when that is committed, also if the node is no member. */
  leave?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Asks the leader to add the removed node `input` without a vote. `join` then gives it one, and may fail until the node has caught up. Only `generated` calls it. */
  addLearner?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Asks the leader to add the node `input` again. It still has its data, unless the service has `newMember`. */
  join?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Asks the leader to hand over to the node `input`, or to any other. */
  transfer?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Makes `node` take a snapshot and discard the log before it, and resolves when that is done. It is also called at random, and may then fail. */
  snapshot?(call: ContractCall): Promise<unknown>;
  /** Runs maintenance at `node` that changes no value, such as a defragmentation or the granting of a permission. Give one function, or several by name. `generated` calls each at random, and it may fail. */
  maintain?: MaintenanceHooks[string] | MaintenanceHooks;
}

const fields = {
  /** The longest time for which a follower waits for its leader. If it is drawn from 1 s to 2 s, give `'2s'`. */
  electionTimeout: duration,
  /** What an acknowledged write survives on all nodes at once: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  survives,
  ...diskPromises,
  ...minorityPromises,
  /** A write succeeds again within this time after the leader is lost. */
  failoverWithin: duration.optional(),
  /** A leader that is cut off from the majority stops leading within this time. */
  stepDownWithin: duration.optional(),
  /** A healthy leader stays, even when a follower returns from a partition. Raft needs pre-vote for that. */
  stableLeader: flag.optional(),
  /** The leader stays while each packet between the nodes is delayed by up to this time. */
  toleratedDelay: duration.optional(),
  /** Reads stay correct when a wall clock is set back. */
  toleratesClockJumps: flag.optional(),
  /** A repeated `write` is applied once. Only a repeat has the same `key` and `input`, so build the request ID from them. */
  deduplicates: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;

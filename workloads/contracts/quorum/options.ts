/** What a user says about a store with read and write quorums. */

import { z } from 'zod';
import type { NodeId } from '#harness/core/model/types';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, MaintenanceHooks, WithHooks, WithSession } from '../parts/client.ts';
import type { Given } from '../parts/definition.ts';
import { minorityPromises, type WithReplicas } from '../parts/minority.ts';
import {
  count,
  diskPromises,
  duration,
  flag,
  nodeNames,
  oneOf,
  type Stated,
  survives,
  type WithDisk,
} from '../parts/promises.ts';
import type { VersionedValue } from '../parts/rows/versions.ts';
import { nodesNamed } from '../parts/validation.ts';

/** The promises, operations and hooks of `quorum`. */
export interface QuorumOptions extends WithHooks<QuorumHooks>, WithDisk, WithReplicas, Stated<typeof fields> {
  readonly client: QuorumClient | HttpClient;
}

type Value = Promise<VersionedValue>;

interface QuorumClient extends WithSession {
  /** Stores the number `input` under `key`, with `node` as the coordinator. */
  write(call: ContractCall<number>): Promise<unknown>;
  /** Returns the number under `key`, or null. Of several siblings, return the largest. With `{ value, version }`, all nodes must agree on the version too. */
  read(call: ContractCall): Value;
  /** Deletes `key`. */
  delete?(call: ContractCall): Promise<unknown>;
  /** Returns the copy of the storage node `node`, or null, without asking or repairing any other. */
  readCopy?(call: ContractCall): Value;
  /** Adds the number `input` to the set `key`. Write it only if concurrent updates must all be kept, as by merging siblings. */
  add?(call: ContractCall<number>): Promise<unknown>;
  /** Returns the numbers in the set `key`. */
  members?(call: ContractCall): Promise<readonly number[] | null>;
}

interface QuorumHooks {
  /** Runs anti-entropy on the storage node `node`, and returns when it is complete. It is called for each in turn, and also at random, when it may fail. */
  repair?(call: ContractCall): Promise<unknown>;
  /** Asks `node` to remove the storage node `input`, and resolves when that is complete. `generated` calls it during faults, and it may fail. */
  leave?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Asks `node` to add `input` again, which still has its data. It must also succeed if that is a member, because a `leave` may have failed. */
  join?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Administration that changes no value, by name, such as the granting of a permission. `generated` calls each at random, and it may fail. */
  maintain?: MaintenanceHooks[string] | MaintenanceHooks;
}

const fields = {
  /** N: the number of nodes that store each key. */
  replicas: count,
  /** R: the number of nodes that must answer a read. */
  readQuorum: count,
  /** W: the number of nodes that must store a write before it is acknowledged. */
  writeQuorum: count,
  /** `'eventual'`: a read may be stale, as with a sloppy quorum. `'read-after-write'`: it sees every acknowledged write. `'linearizable'`: it also never returns an older value than an earlier read did. */
  consistency: oneOf('eventual', 'read-after-write', 'linearizable'),
  /** What an acknowledged write survives on all nodes at once: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  survives,
  ...diskPromises,
  ...minorityPromises,
  /** After a partition begins, a side with enough replicas serves every key within this time. */
  availableWithin: duration.optional(),
  /** All replicas agree within this time of the last write and the last fault, without the hook `repair`. */
  repairedWithin: duration.optional(),
  /** A later write wins even if the clock of its node is behind. */
  toleratesClockSkew: flag.optional(),
  /** The nodes or services that store data. The others, such as gateways, stay on the clients' side of each partition. Default: all `nodes`. */
  storageNodes: nodeNames.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;

export const storageOf = ({ promises: { storageNodes }, service }: Given<Promises>): readonly string[] =>
  nodesNamed(service, 'storageNodes', storageNodes ?? service.nodes);

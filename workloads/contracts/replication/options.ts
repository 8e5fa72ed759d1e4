/** What a user says about a primary with replicas. */

import { z } from 'zod';
import type { NodeId } from '#harness/core/model/types';
import { majorityAmong, type NodeGroup } from '#harness/core/search/groups';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, MaintenanceHooks, WithHooks, WithSession } from '../parts/client.ts';
import type { Given } from '../parts/definition.ts';
import { diskPromises, duration, durationOrNone, flag, oneOf, type Stated, type WithDisk } from '../parts/promises.ts';
import type { VersionedValue } from '../parts/rows/versions.ts';

/** The promises, operations and hooks of `replication`. */
export interface ReplicationOptions extends WithHooks<ReplicationHooks>, WithDisk, Stated<typeof fields> {
  readonly client: ReplicationClient | HttpClient;
}

interface ReplicationClient extends WithSession {
  /** Returns the number under `key` at `node`, or null if there is none. With `{ value, version }`, all members must agree on the version too. */
  read(call: ContractCall): Promise<VersionedValue>;
  /**
   * Stores `input` under `key` at `node`. Throw if too few replicas confirm it, because its outcome is then unknown. If you store `padding`
   * beside it, the records vary in size, up to 1 MB.
   */
  write(call: ContractCall<number> & { readonly padding?: string }): Promise<unknown>;
  /** Removes `key`. Return false if there was no such row, and the store then commits nothing. */
  delete?(call: ContractCall): Promise<unknown>;
  /** Returns whether the member `node` considers itself the primary. */
  isPrimary(call: ContractCall): Promise<boolean>;
  /** Reads `key` from the member `node` itself, if `read` goes through a gateway or is forwarded. */
  readCopy?(call: ContractCall): Promise<VersionedValue>;
  /** Stores `input` under `key` in another shard, through the gateway `node`. */
  writeElsewhere?(call: ContractCall<number>): Promise<unknown>;
}

interface ReplicationHooks {
  /** The primary is lost: promotes one of the replicas `input`, and makes the others follow it. Some may be behind. */
  promote?(call: ContractCall<readonly NodeId[]>): Promise<unknown>;
  /** Makes the former primary `node` a replica of `input`. */
  rejoin?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Makes the healthy primary `node` hand over to the replica `input` without any loss, and follow it. */
  switchover?(call: ContractCall<NodeId>): Promise<unknown>;
  /** Administration that changes no value and no role, by name, such as a checkpoint. `generated` calls each at any member, and it may fail. */
  maintain?: MaintenanceHooks[string] | MaintenanceHooks;
}

const fields = {
  /** A replica has the primary's data within this time after a write, a restart or the end of a partition. */
  catchUpWithin: duration,
  /** The acknowledged writes that may be lost with a primary, even an isolated one: `'none'`, those of a time such as `'5s'`, or `'unbounded'`. */
  maxLoss: z
    .union([z.literal('unbounded'), durationOrNone])
    .describe("'none', 'unbounded', or a duration with a unit, such as '2s'"),
  /** A replica that is further behind than this refuses reads. `'none'` if every read has every acknowledged write. */
  maxStaleness: durationOrNone.optional(),
  /** A write succeeds again within this time after the primary dies. Without the hook `promote`, the failover is automatic. */
  failoverWithin: duration.optional(),
  /** The longest time for which a silent member is waited for. The faults of `generated` are shorter and longer than this. Default: 1 s. */
  electionTimeout: duration.optional(),
  /** Each node keeps its data through `kill -9`, or also through a power loss. So any of them may crash at any time, also all at once. */
  survives: oneOf('kill', 'power-loss').optional(),
  /** While nothing disturbs the primary, and each of the service's `groups` has its quorum, writes pause for at most this long. */
  maxWritePause: duration.optional(),
  ...diskPromises,
  /** A former primary acknowledges no writes of its own once its successor does. */
  fenced: flag.optional(),
  /** A former primary becomes a replica by itself, and drops the writes that only it has. */
  rejoins: flag.optional(),
  /** A killed primary may be restarted at once, before any failover. */
  toleratesRestart: flag.optional(),
  /** If the members are one shard of several: `writeElsewhere` succeeds within this time, whatever happens to them. */
  othersServeWithin: duration.optional(),
  /** The primary and its replicas, which must store every key. Any other client node is a gateway. Default: the first of the service's `groups`, or its client nodes. */
  members: z
    .array(z.string())
    .min(1)
    .refine((names) => new Set(names).size === names.length)
    .describe("a list of different nodes, such as ['db1', 'db2']")
    .optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;

export const membersOf = ({ promises, service }: Given<Promises>): readonly NodeId[] =>
  promises.members ?? service.groups?.[0]?.nodes ?? service.clientNodes;

export const canReadCopies = (given: Given<Promises>): boolean =>
  given.has('readCopy') || membersOf(given).every((member) => given.service.clientNodes.includes(member));

export const failsOverByItself = ({ promises, has }: Given<Promises>): boolean =>
  promises.failoverWithin !== undefined && !has('promote');

/** Otherwise a fault could leave a former primary that only an operator can bring back. */
export const mayDisturbPrimary = (given: Given<Promises>): boolean =>
  given.promises.rejoins === true || !failsOverByItself(given);

/** Without `groups`, the members are one group, and `others` are the second. */
export function groupsIn(given: Given<Promises>, others: readonly NodeId[] = []): readonly NodeGroup[] {
  const { groups = [] } = given.service;
  if (groups.length > 0) return groups;
  return Object.entries({ members: membersOf(given), others })
    .filter(([, nodes]) => nodes.length > 0)
    .map(([name, nodes]) => ({ name, nodes, quorum: majorityAmong(nodes) }));
}

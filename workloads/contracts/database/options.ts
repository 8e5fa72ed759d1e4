/** What the contract `database` is told: what a team accepts, and how to call the database. */

import { z } from 'zod';
import type { DatabaseLayout } from '#harness/core/model/database';
import { seconds } from '#harness/core/model/define';
import type { Nanos, NodeId } from '#harness/core/model/types';
import type { NodeGroup } from '#harness/core/search/groups';
import { without } from '#harness/core/util/groups';
import type { ContractCall, WithSession } from '../parts/client.ts';
import { duration, durationOrNone, type Stated } from '../parts/promises.ts';

const fields = {
  /** The acknowledged writes that one fault may lose: `'none'`, those of a time such as `'5s'`, or `'any'`. */
  maxLoss: z.union([z.literal('any'), durationOrNone]).describe("'none', 'any', or a duration such as '5s'"),
  /** The longest time without a successful write. It does not run while too many nodes are down. Default: no limit. */
  maxDowntime: duration.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;

export const roles = z.enum(['leader', 'follower']).describe("'leader' or 'follower'");
export type Role = z.output<typeof roles>;

/** What a team accepts. */
export type Accepted = Stated<typeof fields>;

export interface DatabaseOptions extends Accepted {
  readonly client: DatabaseClient;
  readonly hooks: {
    /** Makes the member `node` a primary that needs no other. */
    promote?(call: ContractCall): Promise<unknown>;
  };
}

/** The data is one set of numbers, in a table, a topic or under keys of its own. */
interface DatabaseClient extends WithSession {
  /** Says what the cluster still lacks, or returns null once it is as it should be. */
  findGap(call: ContractCall): Promise<string | null>;
  /** Creates the set unless it exists. */
  prepare(call: ContractCall): Promise<unknown>;
  /** Adds `input` through the member or gateway `node`. */
  add(call: ContractCall<number>): Promise<unknown>;
  /** Returns the set as the leader `node` has it. */
  read(call: ContractCall): Promise<readonly number[]>;
  /** Returns the member's own copy, or null if it is not meant to have one. */
  readCopy(call: ContractCall): Promise<readonly number[] | null>;
  getRole(call: ContractCall): Promise<Role>;
}

/** One database, and what is asked of it. */
export interface Database extends DatabaseLayout, Promises {}

/** The time for everything to work again after the last heal. After a long partition, TCP alone may take most of a minute. */
export const recoveryLimitOf = ({ detectsWithin, maxDowntime = 0 }: Database): Nanos =>
  Math.max(seconds(60), maxDowntime) + 2 * detectsWithin;

/** The members and their coordinators. */
export const serversOf = ({ startOrder }: DatabaseLayout): NodeId[] => startOrder.flat();

export function groupsOf(layout: DatabaseLayout): NodeGroup[] {
  const { members, quorum, coordinators, gateways } = layout;
  const proxies = without(gateways, serversOf(layout));
  return [
    { name: 'members', nodes: members, quorum },
    ...(coordinators === undefined ? [] : [coordinators]),
    ...(proxies.length === 0 ? [] : [{ name: 'proxy', nodes: proxies, quorum: 1 }]),
  ];
}

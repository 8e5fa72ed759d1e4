/** A database of a Compose file, as its tests need to know it. `harness/databases` finds that out, and the contract `database` uses it. */
import type { Advice } from '../costs/advice.ts';
import type { Nanos, NodeId } from './types.ts';

export interface DatabaseLayout extends Behavior {
  /** The nodes that keep the data. */
  readonly members: readonly NodeId[];
  /** The nodes that decide on failovers, if the members do not. */
  readonly coordinators?: Coordinators;
  /** Where an application enters, such as proxies or Sentinels. Empty if it connects to the members. */
  readonly gateways: readonly NodeId[];
  /** The members and coordinators, in the waves in which Compose starts them. */
  readonly startOrder: readonly (readonly NodeId[])[];
  /** Those of them whose data folder can be put on a disk that loses power. */
  readonly withDisks: readonly NodeId[];
  /** Whether the file gives a member a volume for its data. */
  readonly hasVolumes: boolean;
  readonly advice: AdviceByTopic<Omit<Advice, 'on'>>;
}

export interface Behavior {
  /** What it calls the member that orders the writes. Absent if none does, or if a client cannot tell which. */
  readonly leaderName?: 'primary' | 'leader';
  /** Whether an application may send its writes to any member. */
  readonly writesAnywhere: boolean;
  /** Who replaces a lost leader: the database, an operator, or nobody. */
  readonly failover: 'automatic' | 'manual' | 'none';
  /** How many members must be present for it to serve. */
  readonly quorum: number;
  /** The longest time for which it waits for a silent member. */
  readonly detectsWithin: Nanos;
  /** Whether a client can read the copy of one member. */
  readonly hasCopies: boolean;
  /** The application's data that may be kept less safely than that of the tests, as clauses. They make each pass partial. */
  readonly untestedData?: readonly string[];
}

export interface Coordinators extends Pick<Behavior, 'quorum'> {
  /** Such as `etcd` or `Sentinel`. */
  readonly name: string;
  readonly nodes: readonly NodeId[];
}

export interface AdviceByTopic<Item> {
  /** What the crash of a process loses. */
  readonly crash?: readonly Item[];
  /** What only a power loss does. */
  readonly power?: readonly Item[];
  /** What a new leader lacks. */
  readonly replication?: readonly Item[];
  /** What a new container lacks. */
  readonly volume?: readonly Item[];
  /** How long it takes to replace a leader. */
  readonly detection?: readonly Item[];
  /** Why writes wait for a follower that is away. */
  readonly follower?: readonly Item[];
  /** Why a member forgets that it was promoted. */
  readonly promotion?: readonly Item[];
  /** Why writes stop without the coordinators. */
  readonly coordinators?: readonly Item[];
  /** Why the members do not come back, mostly when all were down. */
  readonly coldStart?: readonly Item[];
}

export type Topic = keyof AdviceByTopic<never>;

/**
 * The settings with which a test asks for its containers. With `disks`, the data folders are on disks that can lose power, even if the
 * file has no volume for them. With `recreated`, a new container has only what Compose would give it.
 */
export const containerUses = {
  asWritten: { containers: 'as written' },
  disks: { containers: 'disks' },
  recreated: { containers: 'recreated' },
} as const;

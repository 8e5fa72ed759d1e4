/** What a contract or a workload tells the generator of long histories. */

import { seconds } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { NodeGroup } from '../../harness/core/search/groups.ts';
import type { Tolerance } from '../../harness/core/search/tolerances.ts';
import type { Random } from '../../harness/core/util/random.ts';
import type { RandomHook } from './background.ts';
import type { FaultChoice } from './faults.ts';
import type { Damage } from './moves/parts/damages.ts';
import type { Aim, RestartOfEach } from './witnesses/aims.ts';
import type { Call } from './witnesses/calls.ts';

export interface Generation {
  /** Sends the next operation of a client. Resolves to undefined if there is none now. */
  operate(client: number, route?: Route): Promise<Operation | undefined>;
  /** Whether there will be no further operation. Default: never. */
  isExhausted?(): boolean;
  /** Default: `defaultClients`. */
  readonly clients?: number;
  /** Operations per second over all clients, if the service is that fast. The opening burst is faster. */
  readonly rate: number;
  /** How many operations of the background load start together. Default: one. */
  readonly groupSizes?: readonly number[];
  /** The faults to inject one at a time. Only those under which the promises hold. */
  readonly faults: readonly FaultChoice[];
  /**
   * Whether the promises may allow fewer faults after one of `faults`. If so, other kinds of round are played first.
   */
  readonly hasLastingFaults?: boolean;
  /** Gives `faults` more trials, because only they test some promises, such as the failover time. Default: false. */
  readonly needsSingleFaults?: boolean;
  readonly hooks: readonly RandomHook[];
  /** The action by which the history names a hook. Default: its name. */
  actionOfHook?(name: string): string;
  /** Set if the client has the operation `watch`. */
  readonly watches?: Watches;
  /** The optional operations, of which each must be seen to succeed. Default: none. */
  readonly calls?: readonly Call[];
  /** The promises that one kind of `faults` puts to the test, apart from those about crashes and clocks. Default: none. */
  readonly aims?: readonly Aim[];
  /** Takes the place of a crash of all nodes, if the promises allow none. Default: no aim then needs a restart. */
  readonly restartOfEach?: RestartOfEach | undefined;
  /** Clauses on the promises that were made, but that only the scripted scenarios test. Default: none. */
  readonly remarks?: readonly string[];
  /** How long the service takes to react to a fault, such as an election timeout. Faults are shorter and longer than this. */
  readonly reactsWithin: Nanos;
  /**
   * Waits until the service is back, and reads what the next writes would cover up. No load runs meanwhile. It must not start with
   * new work, which could wake a service that is stuck.
   */
  verify?(): Promise<void>;
  /** Set if the promises also hold while some nodes go on without the others. */
  readonly replicas?: Replicas | undefined;
  /** The brokers and databases that may be killed alone, and stay down for long. */
  readonly backends?: readonly string[];
  /** For crashes at file operations. The scenario must list the nemesis `crash-point`. */
  readonly crashes: Crashes;
  /** `runSearch` takes it from its controls. Default: nothing. */
  readonly tolerates?: readonly Tolerance[];
}

export interface Watches {
  /** The nodes that take the operation. */
  readonly nodes: readonly NodeId[];
  /** Makes a change that is acknowledged, or gives up. */
  write(): Promise<Operation>;
}

/** How the search would like an operation to be sent. */
export interface Route {
  /** Default: the client's own node. */
  readonly node: NodeId | undefined;
  /** See `Invocation.isPatient`. */
  readonly isPatient: boolean;
  /** The random stream to draw the operation from, so that it stays the same when shrinking drops other steps. */
  readonly random: Random;
}

export interface Crashes {
  /** What may crash now: single nodes, and `all` for all at once. */
  targets(): readonly string[];
  /** The nemeses among `survivedCrashes` that may now be injected in the middle of a request. */
  nemeses(): readonly string[];
  /** Leaves out the sites at which a `*.pid` file is still empty. It holds no data, and PostgreSQL leaves an empty one to its operator by design. Default: false. */
  readonly sparesPidFiles?: boolean;
  /** The hooks that may make the target change its files, by name. */
  hooksAt?(target: string): Readonly<Record<string, RandomHook>>;
}

export interface Replicas {
  /** The nodes that may be taken away now, even several at once. */
  nodes(): readonly NodeId[];
  /** The service's groups. The first has these nodes, and the others take the same faults. Default: none. */
  readonly groups?: readonly NodeGroup[];
  /**
   * Whether the promises cover this nemesis at the node, after what the round has done so far. Default: they do.
   *
   * @param isAlone whether it hits no other node at the same time
   */
  allows?(node: NodeId, nemesis: string, isAlone: boolean): boolean;
  /** The nodes that a rolling restart or an upgrade reaches. Default: these, and those of the other groups. */
  rolled?(): readonly NodeId[];
  /** Set if they have a primary. It has the role `leader`. */
  primary?(): NodeId;
  /** The nodes through which clients reach that primary. Default: none. */
  readonly gateways?: readonly NodeId[];
  /** How long another node may take to replace that primary by itself. Default: none does. */
  readonly failsOverWithin?: Nanos | undefined;
  /** The nemeses that may crash them now. They may always be cut off or paused. */
  crashes(): readonly string[];
  /** The nemeses that may damage or erase the files of one of them. Default: none. */
  readonly damages?: readonly Damage[];
  /** Clauses on the faults that were left out, because no promise covers them. */
  readonly unpromised?: readonly string[];
  /** A partition among the single `faults` lasts at least this long under load, so that both sides notice it. Default: 0. */
  readonly shortestPartition?: Nanos;
  /** Whether the replicas elect a leader by majority. */
  readonly electsLeader: boolean;
  /** Sends new writes that these nodes could serve without the others, at most one to each. */
  writeAt(nodes: readonly NodeId[]): readonly Promise<Operation | undefined>[];
  /** Sends one of thousands of writes. Each writer, counted from 0, sends one at a time. Default: there are no such floods. */
  floodAt?(node: NodeId, writer: number): Promise<Operation | undefined>;
  /** Sends one write that takes many file operations. Default: all writes are small. */
  writeLarge?(): Promise<Operation | undefined>;
  /** The longest that the replicas usually need to serve again after a fault. */
  readonly servesWithin: Nanos;
  /** How long to keep trying writes so that the rules can report an outage. Set if a connected majority must serve. */
  readonly provesOutageAfter?: Nanos;
  /** The delay of all links under which a majority must still serve. Default: none. */
  readonly toleratedDelay?: Nanos | undefined;
  /** Whether a second node may be removed while the first is out. Default: false. */
  readonly takesOverlappingChanges?: boolean;
  /** The nodes that take reads. */
  readonly readers: readonly NodeId[];
  /** Reads the write that was acknowledged last. */
  readNewest(reader: NodeId): Promise<Operation>;
  /** Reads at each reader what may have changed after `since`. Resolves to the readers that stopped answering. */
  audit(readers: readonly NodeId[], since: Nanos): Promise<readonly NodeId[]>;
  /** The hooks that may be called at any of them at any time. `transfer`, `leave` and `join` get another node as their input. */
  readonly hooks?: readonly string[];
}

/** The groups after the first. */
export const supportersOf = (replicas: Replicas | undefined): readonly NodeGroup[] => replicas?.groups?.slice(1) ?? [];

/** The nodes of all groups. */
export const searchedNodes = (replicas: Replicas): NodeId[] => [
  ...replicas.nodes(),
  ...supportersOf(replicas).flatMap(({ nodes }) => nodes),
];

/** How long to wait for a node to catch up and serve again. */
export const catchUpTimeout = (reactsWithin: Nanos): Nanos => 10 * reactsWithin + seconds(10);

export const defaultClients = 6;

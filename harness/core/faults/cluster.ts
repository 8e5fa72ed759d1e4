/**
 * The interface between nemeses and the cluster under test. Every injected fault can be healed, and both injecting and
 * healing return evidence that they took effect.
 *
 * The methods are asynchronous in every world. In the simulator, only `sleep` advances virtual time.
 */

import type { ContainerChangeName } from '../model/stack/container.ts';
import type { Stubs } from '../model/stack/stub.ts';
import type {
  Call,
  Evidence,
  Fault,
  FaultShape,
  History,
  Json,
  JsonObject,
  Nanos,
  NodeId,
  WorldKind,
} from '../model/types.ts';
import type { ReadState } from '../search/groups.ts';
import type { Random } from '../util/random.ts';
import type { Activities } from './activity.ts';
import type { ReachedSite, SiteWatch } from './crash-sites.ts';
import type { Capability, FaultSpec } from './faults.ts';
import type { Load, LoadAbility } from './load.ts';

export type * from './faults.ts';

/** The disk operations at which a crash can be injected. Reads change nothing and are not included. */
export const diskOperations = ['append', 'write', 'truncate', 'rename', 'remove', 'sync', 'sync-directory'] as const;
export type DiskOperation = (typeof diskOperations)[number];

/**
 * When the process dies, relative to a disk operation.
 *
 * - `before`: The operation has not started.
 * - `midway`: A write is partly done, or a sync has started but not finished.
 * - `after`: The operation is done, but the process has not been notified.
 */
export const crashMoments = ['before', 'midway', 'after'] as const;
export type CrashMoment = (typeof crashMoments)[number];

/** The disk operation at which `Cluster.trap` crashes its nodes. */
export interface CrashPoint {
  /** Crash at the Nth matching operation after the trap is set. Counted from 1, across all nodes of the trap. */
  readonly operation: number;
  /** When to crash, relative to that operation. */
  readonly moment: CrashMoment;
  /** Only count these kinds of operation. Default: all. */
  readonly kinds?: readonly DiskOperation[];
  /** Only count files whose name matches. The directory has the empty name. Default: all. */
  readonly file?: RegExp;
  /** `kill` kills the process. `power` also loses unsynced data. */
  readonly by: 'kill' | 'power';
  /** With `false`, the power cut loses all unsynced data. Needs `Cluster.simulatesPrograms`. */
  readonly tears?: false;
  /** Only count calls at the crash sites with these names. Needs `Cluster.watchSites`. Default: all. */
  readonly sites?: readonly string[];
  /**
   * Delays the crash until it resolves. Only the thread at the crash point waits meanwhile. Needs `Cluster.watchSites`, and is not
   * called for a synchronous call of a simulated program. Default: crash at once.
   */
  hold?(): Promise<void>;
}

/** An armed crash point. */
export interface Trap {
  /** Resolves when a node is at the crash point. Absent if a crash takes no time. */
  readonly reached?: Promise<ReachedSite>;
  /** Resolves when the nodes crash. Stays pending if they never reach the crash point. */
  readonly sprung: Promise<ActiveFault>;
  /** Whether the crash has begun, so that `sprung` resolves even after `disarm`. Absent if a crash takes no time. */
  isSprung?(): boolean;
  /** Removes the trap and returns the number of operations that it counted. */
  disarm(): number;
}

/**
 * What happens to a call.
 *
 * - `kill-before`: The caller is killed. The callee never receives the request.
 * - `kill-after`: The request takes effect and is answered. The caller is killed before it can act on the reply.
 * - `lose-reply`: The request takes effect, but the caller's connection is reset instead of answered.
 * - `hold`: The request is delayed until the fault is healed. Other connections are not affected.
 */
export const callFaults = ['kill-before', 'kill-after', 'lose-reply', 'hold'] as const;
/** What else can happen to a call to a stub: it answers with that status, and the request takes no effect. */
export const stubFaults = ['answer-503', 'answer-429'] as const;
/** With `cut`, the caller's connection is reset before the request arrives. */
export type CallFault = (typeof callFaults)[number] | (typeof stubFaults)[number] | 'cut';

/**
 * The call at which `Calls.trap` injects a fault. `kill-before`, `cut`, `hold` and `answer-*` count requests. `kill-after` and `lose-reply`
 * count replies, including the reply to a blocking request that was sent before the trap was set. A one-way call counts
 * as its own reply for `kill-after`, and never for `lose-reply`. A push has only a reply.
 */
export interface CallPoint {
  /** The caller: a node, a helper, or a service with replicas. */
  readonly from: string;
  /** The callee: a node, a helper, a service with replicas, or the host of a stub. */
  readonly to: string;
  /** The `label` of the call. */
  readonly label: string;
  /** Inject at the Nth matching call after the trap is set. Counted from 1, across replicas. */
  readonly occurrence: number;
  /** Only count calls whose request has this text, or whose reply has it if replies are counted. */
  readonly contains?: string;
  /** Do not count empty replies, such as those of a poll that found no work. Ignored if requests are counted. */
  readonly skipEmpty?: boolean;
  /** Do not count calls whose request, with or without the words that have digits, is one of these, such as `INCRBY uptime`. */
  readonly except?: readonly string[];
  /** Only count calls on a connection on which such a call has been answered, up to the end of that call's transaction. */
  readonly after?: Pick<CallPoint, 'label' | 'contains' | 'skipEmpty'>;
  readonly fault: CallFault;
  /** With `hold`, withhold the reply instead of the request. */
  readonly holdsReply?: boolean;
}

/** An armed call point. */
export interface CallTrap {
  /**
   * Resolves with the fault and the call that it hit. Healing restarts the caller or releases the request. Stays pending
   * if no call matches.
   */
  readonly sprung: Promise<ActiveFault & { readonly call: Call }>;
  /**
   * Removes the trap. It does not heal the fault. If `isSprung` is true, `sprung` resolves even if it has not yet.
   * `matches` is the number of calls that the trap counted.
   */
  disarm(): Promise<{ readonly matches: number; readonly isSprung: boolean }>;
}

/** The calls between the nodes and helpers of a run. */
export interface Calls {
  /** Passes each call to `listener` soon after it is answered or its connection closes. Returns a function that stops this. */
  watch(listener: (call: Call) => void): () => void;
  /** Resolves once listeners have received every call that has ended, with the calls that still await their reply. */
  flush(): Promise<readonly Call[]>;
  /** Sets a trap. Several may be set at once, such as a `hold` and a `kill-after`. */
  trap(point: CallPoint): Promise<CallTrap>;
}

/** A fault that has been injected and not yet healed. */
export interface ActiveFault {
  /** Whether the injection took effect, and how that was verified. */
  readonly evidence: Evidence;
  /** Evidence that is only available at the end of the fault. Called once, just before `heal`. */
  effect?(): Evidence;
  /** For a `hold` at the receiver: delivers the packets of one link that arrived within `span` of its oldest. */
  release?(from: NodeId, to: NodeId, span: Nanos): Promise<void>;
  /** Undoes the fault and verifies the result. Further calls return the same evidence. */
  heal(): Promise<Evidence>;
}

/** A snapshot of one node, as reported by the node. */
export interface Inspection {
  /** The value of `Node.inspect` or `System.inspect`. */
  readonly state: Json;
  /** Counters and gauges by name. */
  readonly metrics: Readonly<Record<string, number>>;
  /** Set if the node considers itself the leader. */
  readonly leads?: { readonly term: number; readonly termless?: boolean };
}

/** The metric that has the result of `Target.progress`. */
export const progressMetric = 'progress';

/** Gives the nodes of a service with `upgrade` or `newMember` other containers. */
export interface Redeployment {
  readonly changes: readonly ContainerChangeName[];
  readonly toleratesRollback: boolean;
  /** The node must be down. It next starts with exactly these changes, and with its data. Absent if this world cannot do that. */
  apply?(node: NodeId, changes: readonly ContainerChangeName[]): Promise<void>;
  /** Whether the node runs as in its first container: only its mounts may differ, and it has used no file of those. Absent if this world cannot tell. */
  ignoresChanges?(node: NodeId): boolean;
}

/** Replaces containers with new ones that have the same settings, as `docker compose up --force-recreate` does. */
export interface Recreation {
  /** The nodes that the service gives a `dataFolder` or a writable mount. */
  readonly withVolumes: readonly NodeId[];
  /** The node must be down. It next starts with only the files of its image and its volumes. */
  apply(node: NodeId, getsNewAddress: boolean): Promise<void>;
}

/** A process of a node. */
export interface NodeProcess {
  /** Valid until the node starts again. */
  readonly id: number;
  /** As `ps` shows it, in at most 15 bytes. */
  readonly name: string;
  /** Whether its parent runs the same program, as with the backends of PostgreSQL. */
  readonly isWorker: boolean;
}

/** Reads and changes cluster membership, as an operator would. */
export interface Administration {
  /** The current members. A requested join or leave counts as completed. */
  members(): readonly NodeId[];
  /** The members and spares whose membership no active fault has changed. */
  settled(): readonly NodeId[];
  /**
   * Asks the cluster to add or remove a node, and retries until a quorum confirms it or `givenUp` returns true. In
   * either case, healing restores the node's original membership, however long that takes.
   */
  move(node: NodeId, move: 'join' | 'leave', givenUp: () => boolean): Promise<ActiveFault>;
}

/** The system's own traffic from one node or helper to another, since the load began. */
export interface LinkTraffic {
  /** The sender. */
  readonly from: NodeId;
  /** The receiver. */
  readonly to: NodeId;
  /** Packets that carry data or open a connection, even if a fault dropped them. TCP keepalives are not counted. */
  readonly packets: number;
  /** How many of them were TCP. Absent in the simulator, where each message is one packet. */
  readonly tcpPackets?: number;
  /** Whether `from` has been seen to open a connection to `to`. */
  readonly isCaller?: boolean;
}

/** The nodes and helpers of a run, which are known before it starts. */
export type Topology = Pick<Cluster, 'roles' | 'helpers'> & {
  /** The stubs of a service. */
  readonly stubRoutes?: readonly { readonly host: string; readonly routes: readonly string[] }[] | undefined;
};

/** The running system under test, as a nemesis sees it. */
export interface Cluster {
  /** Where the nodes run: `sim`, `docker` or `process`. */
  readonly world: WorldKind;
  /** Set if the simulator runs unmodified programs, which use TCP as they do in containers. */
  readonly simulatesPrograms?: true;
  /** All node IDs, in a fixed order. */
  readonly nodes: readonly NodeId[];
  /** The role of each node, from `Target.roles`. */
  readonly roles: Readonly<Record<NodeId, string>>;
  /** The image that each node started from. Only present for a real system. */
  readonly images?: Readonly<Record<NodeId, string>>;
  /** The helper containers. Only network faults that name them affect them. */
  readonly helpers?: readonly NodeId[];
  /** The faults that this cluster supports, each with a description of how it is injected. */
  readonly can: ReadonlyMap<Capability, string>;
  /** The faults that this cluster does not support, each with the reason. */
  readonly cannot: ReadonlyMap<Capability, string>;
  /** Nanoseconds since the run started. */
  now(): Nanos;
  /** Waits for `duration` nanoseconds, of virtual time in the simulator. */
  sleep(duration: Nanos): Promise<void>;
  /** Asks a node for its state. Resolves to `undefined` if the node is down, paused or does not answer in time. */
  inspect(node: NodeId): Promise<Inspection | undefined>;
  /** Like `inspect`, with another way to read the state. Only present for containers and simulated programs. */
  ask?(node: NodeId, read: ReadState): Promise<Json | undefined>;
  /** Whether a node that lost its data has recovered it. Only present if the target defines `hasCaughtUp`. */
  hasCaughtUp?(node: NodeId): Promise<boolean>;
  /**
   * Injects a fault, which stays active until it is healed. Faults may overlap.
   *
   * @example await context.inflict(cluster.inject({ kind: 'kill', nodes: ['n1'] }));
   */
  inject(fault: FaultSpec): Promise<ActiveFault>;
  /** Counts the packets on each link that has carried any. Resolves to `undefined` if the host cannot count them. */
  links?(): Promise<readonly LinkTraffic[] | undefined>;
  /**
   * Infers the leader from traffic: the node that sent or received nearly all messages. Only present if nodes do not
   * report leadership themselves.
   *
   * @param since Start of the interval to examine, in nanoseconds. Default: 1 s ago.
   * @param except A node whose messages do not count, such as a former leader that still has followers.
   */
  hub?(since?: Nanos, except?: NodeId): NodeId | undefined;
  /**
   * Restarts nodes that crashed on their own, as a supervisor would, unless a fault keeps them down. Resolves to
   * `undefined` if there was nothing to restart.
   */
  restart(nodes: readonly NodeId[]): Promise<Evidence | undefined>;
  /** Crashes all of `nodes` together when their disk activity reaches `point`. */
  trap(nodes: readonly NodeId[], point: CrashPoint): Promise<Trap>;
  /** Starts to count the nodes' calls at each crash site, which slows containers down. Only present for containers and simulated programs. */
  watchSites?(nodes: readonly NodeId[]): Promise<SiteWatch>;
  /**
   * Cuts a node's power during a write, so that only a prefix of the unsynced data in that file survives. Resolves to
   * `undefined` if the node writes nothing for 2 s.
   */
  tearWrite(node: NodeId): Promise<ActiveFault | undefined>;
  /** Syncs the data folders, as the kernel does by itself after about 30 s. Present for containers and simulated programs. */
  syncDisks?(nodes: readonly NodeId[]): Promise<void>;
  /** Reports what the nodes print, write and receive. Absent if the world can see none of that. */
  readonly activities?: Activities;
  /** Watches and intercepts the calls between nodes and helpers. Only present if this run records calls. */
  readonly calls?: Calls;
  /** The stubs of outside providers, with the requests that they have received. Only present if the service has any. */
  readonly stubs?: Stubs;
  /** Lets a simulated search say how much of its time a poll took. Call the result when the poll has its answer. */
  readonly beginPoll?: (name: string) => () => void;
  /** Set if `inspect` gives the metric `progressMetric`. */
  readonly hasProgress?: true;
  /** Only present if the service has `upgrade` or `newMember`. */
  readonly redeployment?: Redeployment;
  /** Only present for a service in containers or simulated programs. */
  readonly recreation?: Recreation;
  /**
   * Lists the processes of a node that have a socket open, the oldest first. That leaves out most shells and init processes.
   * Only present for containers and simulated programs, and empty for a program that the simulator does not run as a Linux process.
   */
  processesOf?(node: NodeId): Promise<readonly NodeProcess[]>;
  /** Membership changes. Only present if `can` has `membership`. */
  readonly administration?: Administration;
  /** The services that nodes call, and the network in between. Only present in the `process` world. */
  readonly services?: { readonly names: readonly string[] } & Pick<Cluster, 'inject'>;
}

/** The first argument of a nemesis's `inject` function. */
export interface FaultContext {
  /** The system under test. */
  readonly cluster: Cluster;
  /** Controls the workload's clients. */
  readonly load: Load;
  /** This fault's own random stream, derived from the seed. */
  readonly random: Random;
  /** Records the affected nodes and a short description in the history. Call it once the nodes are chosen. */
  record(nodes: readonly NodeId[], what: string, shape?: FaultShape): void;
  /**
   * Records the evidence of an injected fault and heals it when the nemesis ends, last fault first. Returns the fault
   * so that it can be healed earlier.
   */
  inflict(active: Promise<ActiveFault>): Promise<ActiveFault>;
  /** Records the fault as skipped, with a reason such as "no leader found". */
  skip(reason: string, lacked?: Fault['lacked']): void;
  /** True once the fault's duration has elapsed or the run is interrupted. Loops must check it. */
  over(): boolean;
  /** True once the load has ended or the run is interrupted. A heal that waits for more work must check it. */
  isLoadOver?(): boolean;
  /** Records that the fault has waited for a crash point, with the name of the site that was reached. */
  recordTrap?(site: string | undefined): void;
  /** The history up to now. */
  soFar?(): History;
}

/** Heals whatever the nemesis injected that is still active. */
export type Heal = () => Promise<void>;

/**
 * Injects a fault. Most nemeses pass their faults to `inflict`, which heals them, and return `undefined`. A nemesis
 * that loops in the background returns its own `Heal`, which runs first.
 */
export type Inject = (context: FaultContext, options: JsonObject) => Promise<Heal | undefined>;

/** The description of a nemesis. */
export interface NemesisFacts {
  /** The name used in fault plans and on the command line. */
  readonly name: string;
  /** Required capabilities. If one is missing, the fault is skipped. */
  readonly needs: readonly (Capability | LoadAbility)[];
  /** In a run with stubs it acts on them, and so needs none of those. Default: false. */
  readonly actsOnStubs?: boolean;
  /** A one-line description for `pitchpole list` and the report. */
  readonly about: string;
  /** The accepted option names. Any other option is rejected before the run. Default: accept all. */
  readonly options?: readonly string[];
  /** Checks a fault's options before the nodes start. Throws a `HarnessError` if, for example, they name an unknown node. */
  validate?(options: JsonObject, topology: Topology): void;
}

/** A named fault injector. */
export interface Nemesis extends NemesisFacts {
  inject: Inject;
}

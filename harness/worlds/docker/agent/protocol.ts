/**
 * The protocol between the controller and the fault agent: one JSON object per line over the agent's stdin and stdout.
 * Every request except `beat` and `relay` gets a reply with the same id. Lines without an id are events.
 */

import type { Disk } from '#harness/core/disks/disk';
import type { StoreDisk } from '#harness/core/disks/traced-store';
import type {
  CallPoint,
  Capability,
  Corruption,
  CrashPoint,
  DiskFault,
  Disturbance,
  DnsFault,
  LinkTraffic,
  NodeProcess,
} from '#harness/core/faults/cluster';
import type { CrashSite, ReachedSite, SiteReport } from '#harness/core/faults/crash-sites';
import type { FileChange, FolderScan } from '#harness/core/model/stack/own-container';
import type { Call, Evidence, Nanos, NodeId } from '#harness/core/model/types';
import type { FileUse } from '#harness/worlds/common/outside-files';
import type { OpenPort } from '../../common/start-up/model.ts';
import type { ExaminedInside } from './examination.ts';

/** If the controller is silent for this long, the agent considers it dead and removes the run. */
export const heartbeatTimeoutMs = 10_000;

/** Where the agent finds the engine. Some engines cannot copy files into a container that has a mount below the link `/var/run`. */
export const agentSocket = '/run/docker.sock';

/** A node's container and its fixed address on the run's private network. */
export interface NodeLocation {
  readonly container: string;
  readonly address: string;
}

/** One-way: what `from` sends never reaches `to`. */
export type Drop = readonly [from: NodeId, to: NodeId];

/** A fault that stays active until it is healed. */
export type Fault =
  | { readonly kind: 'cut'; readonly drops: readonly Drop[] }
  /** Packets on these links are held, and released in order when the fault is healed. */
  | { readonly kind: 'hold'; readonly drops: readonly Drop[]; readonly isAtReceiver?: boolean }
  /** Applies to the packets that `nodes` send to `peers`. */
  | {
      readonly kind: 'disturb';
      readonly nodes: readonly NodeId[];
      readonly peers: readonly NodeId[];
      readonly disturbance: Disturbance;
    }
  | { readonly kind: 'stall'; readonly nodes: readonly NodeId[] }
  | { readonly kind: 'pause'; readonly nodes: readonly NodeId[] }
  | { readonly kind: 'pause-process'; readonly node: NodeId; readonly process: number }
  | (DnsFault & { readonly nodes: readonly NodeId[] })
  /** `watched`: the node cannot be asked for its time, so the agent traces whether it reads the skewed clock. */
  | { readonly kind: 'clock'; readonly node: NodeId; readonly offset: Nanos; readonly watched: boolean }
  | { readonly kind: 'drift'; readonly node: NodeId; readonly ppm: number; readonly watched: boolean }
  | {
      readonly kind: 'disk-fault';
      readonly nodes: readonly NodeId[];
      readonly folder: string;
      readonly disk: DiskFault;
    }
  /** Limits each process to `count` file descriptors. */
  | { readonly kind: 'files'; readonly nodes: readonly NodeId[]; readonly count: number };

/** `inject` and `heal` only change the rules for these. Their evidence comes from `probe`. */
export type ProbedFault = Extract<Fault, { kind: 'cut' | 'hold' | 'disturb' }>;

/** A fault as recorded in the journal, from before it is injected until it is healed. */
export type Lease =
  | Exclude<Fault, { kind: 'drift' }>
  /** `since` is on the host's monotonic clock. */
  | (Extract<Fault, { kind: 'drift' }> & { readonly since: Nanos })
  | { readonly kind: 'disk'; readonly node: NodeId; readonly image: string; readonly device: string };

/** A call point, with the containers that its names stand for. */
export interface TrapRequest {
  readonly point: CallPoint;
  readonly callers: readonly NodeId[];
  readonly callees: readonly NodeId[];
}

/** A crash point, with the data folder of each of its nodes. */
export interface FileTrapRequest {
  readonly trap: number;
  readonly folders: Readonly<Record<NodeId, string>>;
  /** Send the event `fileCall` for each call that has a site. */
  readonly reportsCalls?: true;
  /** Without one, the trap only counts the calls at each site. */
  readonly point?: Omit<CrashPoint, 'by' | 'file' | 'hold'> & {
    readonly file?: Pick<RegExp, 'source' | 'flags'>;
    /** The other threads go on until `hold-files`. */
    readonly holdsOneThread: boolean;
  };
}

export type HeldCall = ReachedSite & { readonly how: string };

/** Requests on the calls between containers. All others need `capture` first. */
export type CallRequest =
  /** Starts capturing the packets on the run's bridge. */
  | { readonly do: 'capture'; readonly bridge: string; readonly addresses: Readonly<Record<NodeId, string>> }
  /** Reports the calls that have ended, and returns `flushed`. */
  | { readonly do: 'flush-calls' }
  | ({ readonly do: 'trap-call'; readonly trap: number } & TrapRequest)
  /** Returns `matches`. What the trap holds stays held. */
  | { readonly do: 'disarm-call'; readonly trap: number }
  /** Delivers what the trap holds, or discards it and resets the connection. Returns evidence. */
  | { readonly do: 'release-call'; readonly trap: number; readonly isReset: boolean };

/** A way out of the run. Each address is an IPv4 address or network. */
export interface Opening {
  readonly from: string;
  readonly to: string;
  /** Default: all. */
  readonly port?: number;
  readonly onlyUdp?: boolean;
}

export interface BoundaryRequest {
  readonly bridge: string;
  /** The first three numbers of the run's addresses. */
  readonly prefix: string;
  readonly openings: readonly Opening[];
}

export interface OutsideRequest {
  readonly bridge: string;
  /** The agent's address on the run's network. */
  readonly address: string;
  /** The names that resolve to it. */
  readonly hosts: readonly string[];
  /** The TCP ports whose connections are relayed. */
  readonly ports: readonly number[];
}

/** The next bytes of a connection to a stub, or its end, in either direction. */
export interface Relayed {
  /** The address and port that the container connected to. */
  readonly to?: string;
  readonly port?: number;
  readonly connection: number;
  /** The caller's address. */
  readonly from?: string;
  /** In Base64. */
  readonly data?: string;
  readonly end?: 'close' | 'reset';
}

/** Requests on a volume or the layer of a container. They do nothing while it is down. */
export type FileRequest = {
  readonly container: string;
  readonly folder: string;
} /** Returns `scan`, with the changes since the last request with the same `scanner`. */ & (
  | { readonly do: 'scan-files'; readonly scanner: string }
  /** Returns `inUse`: the paths that a process in one of the containers `users` has open for writing. */
  | { readonly do: 'files-in-use'; readonly paths: readonly string[]; readonly users: readonly string[] }
  | { readonly do: 'write-files'; readonly changes: readonly FileChange[] }
);

/** What can be asked about a node whose container runs the launcher. The times of a trace are on the agent's clock. */
export interface StoreRequests extends StoreDisk {
  start(): Promise<void>;
  signal(name: NodeJS.Signals): Promise<void>;
  /** Resolves to whether the node listens. */
  awaitPort(port: number, limitMs: number): Promise<boolean>;
  /** Resolves to the exit code, or to undefined if the node still runs. Rejects if its recording has failed. */
  awaitExit(limitMs: number): Promise<number | undefined>;
  /** After an exit: writes a line to both stdout and stderr. */
  print(line: string): Promise<void>;
  /** An archive is in Base64. */
  pack(disk: Disk): Promise<string>;
  unpack(archive: string): Promise<Disk | undefined>;
}

export type AgentRequest =
  | FileRequest
  | CallRequest
  /** Counts the nodes' file operations, and holds all of them from the crash point on. */
  | ({ readonly do: 'trap-file' } & FileTrapRequest)
  | { readonly do: 'hold-files'; readonly trap: number }
  /** Returns `sites`. */
  | { readonly do: 'report-sites'; readonly trap: number }
  /** The node's container is about to be started. */
  | { readonly do: 'starting'; readonly node: NodeId }
  | { readonly do: 'disarm-file'; readonly trap: number }
  /** Returns `files`. */
  | { readonly do: 'launcher-files' }
  | { readonly do: 'open-store'; readonly node: NodeId; readonly folder: string }
  /** Returns `result`. It needs `open-store` first. */
  | { readonly do: 'store'; readonly method: keyof StoreRequests; readonly values: readonly unknown[] }
  /** Fails if the kernel has no XFS. */
  | { readonly do: 'examine-xfs' }
  /** Blocks the containers' connections to anything outside the run. */
  | ({ readonly do: 'boundary' } & BoundaryRequest)
  /** Starts answering name lookups and relaying the connections to stubs. */
  | ({ readonly do: 'outside' } & OutsideRequest)
  /** Also relays the connections to another address. */
  | ({ readonly do: 'listen' } & Pick<OutsideRequest, 'address' | 'ports'>)
  | ({ readonly do: 'relay' } & Relayed)
  /** Fails if this host cannot capture and trap calls. */
  | { readonly do: 'examine-calls' }
  /** The heartbeat, which keeps the agent from cleaning up. It gets no reply. */
  | { readonly do: 'beat' }
  /** Returns `now`. */
  | { readonly do: 'time' }
  /** Returns the host's `Abilities`. */
  | { readonly do: 'examine' }
  /** Replaces the set of nodes. */
  | { readonly do: 'adopt'; readonly nodes: Readonly<Record<NodeId, NodeLocation>> }
  /** Adds the helpers, and starts counting the packets between all containers. */
  | { readonly do: 'watch'; readonly helpers: Readonly<Record<NodeId, NodeLocation>> }
  /** Returns the packet counts since `watch`. */
  | { readonly do: 'links' }
  /** Injects a fault, which also applies to processes that start later. Returns evidence. */
  | { readonly do: 'inject'; readonly lease: number; readonly fault: Fault }
  /** Heals the fault of a lease. Returns evidence. */
  | { readonly do: 'heal'; readonly lease: number }
  /** Sends packets between the nodes after an injection or a heal. Returns evidence. */
  | { readonly do: 'probe'; readonly fault: ProbedFault; readonly isHealed: boolean }
  /** Sends SIGKILL to every process in the node's container and waits for them to exit. */
  | { readonly do: 'kill'; readonly node: NodeId }
  /** Returns `processes`. */
  | { readonly do: 'processes'; readonly node: NodeId }
  /** Sends SIGKILL to one of those, and waits for it to exit. */
  | { readonly do: 'kill-process'; readonly node: NodeId; readonly process: number }
  /** Kills the node and empties the folder. */
  | { readonly do: 'wipe'; readonly node: NodeId; readonly folder: string }
  /** Kills the node and corrupts a file in the folder. */
  | { readonly do: 'corrupt'; readonly node: NodeId; readonly folder: string; readonly corruption: Corruption }
  /** Counts the established TCP connections on the node's port. */
  | { readonly do: 'connections'; readonly node: NodeId; readonly port: number }
  /** Lists the listening ports of a container, also before it is adopted. */
  | { readonly do: 'listeners'; readonly container: string }
  /** Lists the processes and connections of a container, also before it is adopted. */
  | { readonly do: 'examine-container'; readonly container: string }
  /** Resets the nodes' TCP connections to `peers`. Default: all connections. */
  | { readonly do: 'reset'; readonly nodes: readonly NodeId[]; readonly peers?: readonly NodeId[] | undefined }
  /** See `ActiveFault.release`. */
  | { readonly do: 'release-packets'; readonly from: NodeId; readonly to: NodeId; readonly span: Nanos }
  /** Creates a disk that supports power cuts. Returns its device path. */
  | { readonly do: 'disk'; readonly node: NodeId; readonly megabytes: number; readonly files?: number }
  /** Shuts down the file system without flushing, then kills the node. */
  | { readonly do: 'power-cut'; readonly node: NodeId; readonly folder: string }
  /** Waits until the disk can be mounted afresh. Send after `power-cut` or `tear-write`, once the container has exited. */
  | { readonly do: 'await-release'; readonly node: NodeId }
  /** Syncs the node's dedicated disk, if it has one and is running. */
  | { readonly do: 'sync-disk'; readonly node: NodeId; readonly folder: string }
  /** Waits up to 2 s for the node to write to a file. */
  | { readonly do: 'await-write'; readonly node: NodeId; readonly folder: string }
  /** Cuts the power between a write and its sync. */
  | { readonly do: 'tear-write'; readonly node: NodeId; readonly folder: string }
  /** Restores part of the last write. Send after `tear-write` and `await-release`. */
  | { readonly do: 'torn-write'; readonly node: NodeId; readonly folder: string }
  /** Applies the active faults to the new processes of a restarted node. */
  | { readonly do: 'restarted'; readonly node: NodeId }
  /** Reports whether the unsynced canary file was lost in the power cut. */
  | { readonly do: 'power-restored'; readonly node: NodeId; readonly folder: string }
  /** Notes when the nodes have started, to know later which files they have changed. */
  | { readonly do: 'note-starts'; readonly nodes: readonly NodeId[] }
  /** Starts watching the files that a node has changed, apart from those in `ignored`. Send while the node is down. */
  | { readonly do: 'spare-files'; readonly node: NodeId; readonly ignored: readonly string[] }
  /** Returns `used`: those of the watched files that have been read. */
  | { readonly do: 'used-files' }
  /** Sends the event `assertions` for what the container writes. Each start begins with an empty file. */
  | {
      readonly do: 'follow-assertions';
      readonly node: NodeId;
      readonly container: string;
      readonly isBeforeStart: boolean;
    }
  /** Sends those events for all that has been written so far. */
  | { readonly do: 'read-assertions' }
  /** Lets the container send only to these addresses. */
  | { readonly do: 'confine'; readonly container: string; readonly addresses: readonly string[] }
  /** Heals everything, removes the run's resources and exits. */
  | { readonly do: 'finish' };

/** How a fault is injected, or why it cannot be. */
export type Ability = { readonly means: string } | { readonly reason: string };
/** Excludes the faults that the controller injects itself, through the engine or the node. */
export type AbilityName = Exclude<
  Capability,
  'stop' | 'control' | 'membership' | 'cpu' | 'memory' | 'connections' | 'upgrade' | 'lost-answers'
>;
export type Abilities = Readonly<Record<AbilityName, Ability>>;

/** Faults that containers do not support on any host. */
export const impossible = {
  corruption: 'simulator only: TCP checksums would detect the corruption and retransmit',
  redelivery: 'simulator only: TCP discards late copies of a segment',
  'segment-reset': 'simulator only, for unmodified programs: use `reset` with `everyMs` instead',
} as const satisfies Partial<Record<AbilityName, string>>;

/** The times of calls are on the agent's monotonic clock. */
export interface AgentEvent {
  /** Calls that have ended. */
  readonly calls?: readonly Call[];
  readonly sprung?: { readonly trap: number; readonly call: Call };
  /** A trap has counted a file operation. `held` describes it if it is the crash point. */
  readonly fileTrap?: { readonly trap: number; readonly count: number; readonly held?: HeldCall };
  readonly fileCall?: { readonly trap: number; readonly node: NodeId; readonly site: CrashSite };
  /** Why no more calls will be reported. */
  readonly captureEnded?: string;
  readonly relayed?: Relayed;
  /** A container, by its address, has tried to connect to an address and port outside the run. */
  readonly blocked?: { readonly from: string; readonly to: string };
  /** The next text of a container's file of assertions. */
  readonly assertions?: { readonly node: NodeId; readonly text: string; readonly isStart: boolean };
  /** A container, by its address, has looked up a name that does not exist. */
  readonly lookedUp?: { readonly name: string; readonly from: string };
}

export interface UsedFile {
  readonly node: NodeId;
  readonly path: string;
  readonly use: FileUse;
}

export interface AgentReply {
  readonly id: number;
  readonly sites?: SiteReport;
  readonly evidence?: Evidence;
  readonly abilities?: Abilities;
  readonly scan?: FolderScan;
  readonly used?: readonly UsedFile[];
  readonly inUse?: readonly string[];
  readonly device?: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly result?: unknown;
  readonly connections?: number;
  readonly processes?: readonly NodeProcess[];
  readonly listeners?: readonly OpenPort[];
  readonly inside?: ExaminedInside;
  readonly links?: readonly LinkTraffic[] | undefined;
  readonly flushed?: { readonly unanswered: readonly Call[]; readonly missedPackets: number };
  /** The monotonic clock of the engine's host. */
  readonly now?: Nanos;
  /** The number of calls that a trap counted. */
  readonly matches?: number;
  /** The number of resources that `finish` removed. */
  readonly removed?: number;
  readonly error?: string;
}

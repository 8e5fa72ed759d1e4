/**
 * What the controller and the fault agent say to each other: one JSON object a line, over the agent's stdin and stdout.
 * Every request but the heartbeat is answered, in the order asked.
 */
import type { Capability, Corruption, DiskFault, Disturbance } from '../../core/faults/cluster.ts';
import type { Evidence, Nanos, NodeId } from '../../core/model/types.ts';

/** Milliseconds for which the controller may be silent: then the agent takes it for dead, and removes all of the run. */
export const mostSilentMs = 10_000;

/** A node as the agent knows it: its container, and its fixed address on the run's private network. */
export interface NodePlace {
  readonly container: string;
  readonly address: string;
}

/** One-way: what `from` sends never reaches `to`. */
export type Drop = readonly [from: NodeId, to: NodeId];

/** A fault that stands until it is healed. */
export type Fault =
  | { readonly kind: 'cut'; readonly drops: readonly Drop[] }
  /** What it names waits, and goes on in its order when this is healed. */
  | { readonly kind: 'hold'; readonly drops: readonly Drop[] }
  | { readonly kind: 'disturb'; readonly nodes: readonly NodeId[]; readonly disturbance: Disturbance }
  | { readonly kind: 'pause'; readonly nodes: readonly NodeId[] }
  /** `watched`: nobody can ask the node what time it is, so its processes are seen to read the clock, or not. */
  | { readonly kind: 'clock'; readonly node: NodeId; readonly offset: Nanos; readonly watched: boolean }
  | { readonly kind: 'drift'; readonly node: NodeId; readonly ppm: number; readonly watched: boolean }
  | {
      readonly kind: 'disk-fault';
      readonly nodes: readonly NodeId[];
      readonly folder: string;
      readonly disk: DiskFault;
    }
  /** So many file descriptors. */
  | { readonly kind: 'files'; readonly nodes: readonly NodeId[]; readonly count: number };

/** A fault as the journal keeps it, from before it hits until after it is healed. */
export type Lease =
  | Exclude<Fault, { kind: 'drift' }>
  /** `since`: on the monotonic clock of the agent's machine. */
  | (Extract<Fault, { kind: 'drift' }> & { readonly since: Nanos })
  | { readonly kind: 'disk'; readonly node: NodeId; readonly image: string; readonly device: string };

export type AgentRequest =
  /** The controller lives; also what keeps the agent from cleaning up. Never answered. */
  | { readonly do: 'beat' }
  /** What can be done on this machine. Answers with `Abilities`. */
  | { readonly do: 'examine' }
  /** These are the nodes from now on. */
  | { readonly do: 'adopt'; readonly nodes: Readonly<Record<NodeId, NodePlace>> }
  /** Puts the fault in force, also for processes that start later. Answers with evidence. */
  | { readonly do: 'inject'; readonly lease: number; readonly fault: Fault }
  /** Undoes what was done under the lease. Answers with evidence. */
  | { readonly do: 'heal'; readonly lease: number }
  /** kill -9 of everything in the node's container; answers when it is gone. */
  | { readonly do: 'kill'; readonly node: NodeId }
  /** The same, and the folder is empty afterwards. */
  | { readonly do: 'wipe'; readonly node: NodeId; readonly folder: string }
  /** The same, and something in the folder is damaged. */
  | { readonly do: 'corrupt'; readonly node: NodeId; readonly folder: string; readonly corruption: Corruption }
  /** How many TCP connections are established at the node's port. */
  | { readonly do: 'connections'; readonly node: NodeId; readonly port: number }
  /** Where processes in the node's network listen. */
  | { readonly do: 'listeners'; readonly node: NodeId }
  /** Breaks all of the nodes' TCP connections. */
  | { readonly do: 'reset'; readonly nodes: readonly NodeId[] }
  /** Makes a disk whose power can be cut; answers with its device's path. */
  | { readonly do: 'disk'; readonly node: NodeId; readonly megabytes: number; readonly files?: number }
  /** The file system stops where it is, then the processes die. */
  | { readonly do: 'power-cut'; readonly node: NodeId; readonly folder: string }
  /** Waits until the node writes to a file, for two seconds at most. */
  | { readonly do: 'await-write'; readonly node: NodeId; readonly folder: string }
  /** As a power cut, but just after a write and before its sync. */
  | { readonly do: 'tear-write'; readonly node: NodeId; readonly folder: string }
  /** After that, and when the container has ended: a part of what was written last is put back. */
  | { readonly do: 'torn-write'; readonly node: NodeId; readonly folder: string }
  /** The node's container runs again: what stands is put upon its new processes. */
  | { readonly do: 'restarted'; readonly node: NodeId }
  /** After a power cut: did the unsynced canary stay away? */
  | { readonly do: 'power-restored'; readonly node: NodeId; readonly folder: string }
  /** Heal everything, remove everything of the run, end. */
  | { readonly do: 'finish' };

/** Means by which a thing can be done, or the reason why it cannot. */
export type Ability = { readonly means: string } | { readonly reason: string };
/** All but what the controller does by itself, through the engine or the node. */
export type AbilityName = Exclude<
  Capability,
  'stop' | 'control' | 'membership' | 'cpu' | 'memory' | 'connections' | 'upgrade'
>;
export type Abilities = Readonly<Record<AbilityName, Ability>>;

/** What containers cannot do anywhere. */
export const impossible = {
  corruption: 'TCP would notice by its checksums, and repeat: only the simulator alters what arrives',
  'crash-point': 'only the simulator sees each operation of a disk before it is done',
} as const satisfies Partial<Record<AbilityName, string>>;

export interface Listener {
  readonly port: number;
  /** At a loopback address: nobody outside reaches it. */
  readonly local: boolean;
}

export interface AgentReply {
  readonly id: number;
  readonly evidence?: Evidence;
  readonly abilities?: Abilities;
  readonly device?: string;
  readonly connections?: number;
  readonly listeners?: readonly Listener[];
  /** What was removed, by `finish`. */
  readonly removed?: number;
  readonly error?: string;
}

/**
 * Every kind of fault, as data. To add a kind, declare it here, implement it in each world that can support it, and
 * write a nemesis that injects it.
 */

import type { JsonObject, Nanos, NodeId } from '../model/types.ts';
import type { ActiveFault } from './cluster.ts';

/** A fault in the packets that a node sends to other nodes. `share` is a probability per packet, from 0 to 1. */
export type Disturbance =
  /** Delays every packet by `mean` ± `jitter` nanoseconds. */
  | { readonly kind: 'slow'; readonly mean: Nanos; readonly jitter: Nanos }
  /** Drops packets. */
  | { readonly kind: 'loss'; readonly share: number }
  /** Delivers packets twice. */
  | { readonly kind: 'duplication'; readonly share: number }
  /** Delays packets by `by` nanoseconds, so that later ones overtake them. */
  | { readonly kind: 'reordering'; readonly share: number; readonly by: Nanos }
  /** Limits throughput. Excess packets queue up. */
  | { readonly kind: 'bandwidth'; readonly bytesPerSecond: number }
  /** Silently changes a value inside a message. */
  | { readonly kind: 'corruption'; readonly share: number };

/** A disk fault under a running process. `share` is a probability per sync, from 0 to 1. */
export type DiskFault =
  /** Writes fail with ENOSPC. */
  | { readonly kind: 'disk-full' }
  /** Writes fail with EROFS. */
  | { readonly kind: 'disk-read-only' }
  /** Each sync takes `by` nanoseconds longer. With `hangs`, none ends before the heal. */
  | { readonly kind: 'disk-slow'; readonly by: Nanos; readonly metadata?: true; readonly hangs?: true }
  /** Syncs fail with EIO. */
  | { readonly kind: 'disk-error'; readonly share: number }
  /** Syncs report success without making the data durable. */
  | { readonly kind: 'disk-ignores-sync'; readonly share: number };

/** Damage to data that is already on disk. */
export type Corruption =
  /** `bit-flip` flips `bits` bits, in the byte at offset `byte`. Default: random bytes, with `skipsZeros` non-zero ones of one file. */
  (
    | { readonly kind: 'bit-flip'; readonly bits: number; readonly byte?: number; readonly skipsZeros?: true }
    /** Removes `bytes` bytes from the end of a file. */
    | { readonly kind: 'truncate'; readonly bytes: number }
  ) & {
    /** Only damage files whose name matches this regular expression. Default: any file. */
    readonly file?: string;
  };

/** A resource limit on a process. */
export type Limit =
  /** CPU time, as a fraction of one core. */
  | { readonly kind: 'cpu'; readonly share: number }
  /** Memory, in bytes. */
  | { readonly kind: 'memory'; readonly bytes: number }
  /** Open file descriptors. */
  | { readonly kind: 'files'; readonly count: number };

/** A fault in the names that a node looks up. Its own host name is in its `/etc/hosts`. */
export interface DnsFault {
  readonly kind: 'dns';
  /** Each answer comes this many nanoseconds late. Default: each lookup fails at once with a temporary error. */
  readonly delay?: Nanos;
  /** A node that starts meanwhile has no entry of its own in that file. */
  readonly hidesOwnName?: true;
}

/** Maps each node to the nodes whose packets it drops. One-directional, like a grudge in Jepsen. */
export type Grudge = ReadonlyMap<NodeId, readonly NodeId[]>;

interface OnNodes {
  /** The nodes to inject the fault into. */
  readonly nodes: readonly NodeId[];
}

interface ToPeers {
  /** Only affect the traffic to these nodes or helpers. Default: all other nodes, and for resets also clients and helpers. */
  readonly peers?: readonly NodeId[];
}

/** A fault that affects a whole process. */
type ProcessFault =
  /** SIGKILL. Written data is kept. Healing restarts the process. */
  | { readonly kind: 'kill' }
  /** Sends SIGTERM and waits for the process to exit. Healing restarts it. */
  | { readonly kind: 'stop' }
  /** SIGKILL, then deletes all data. Healing restarts the process on an empty disk. */
  | { readonly kind: 'wipe' }
  /** Power loss: unsynced data is lost or torn. With `tears: false`, a simulated program loses all of it. Healing restarts the process. */
  | { readonly kind: 'power'; readonly tears?: false }
  /** SIGSTOP. Healing sends SIGCONT. */
  | { readonly kind: 'pause' }
  /** Resets connections to clients and peers, losing data in flight. There is nothing to heal. */
  | ({ readonly kind: 'reset' } & ToPeers)
  /** Until it is healed, each TCP segment with data to or from the nodes resets its connection with probability `share`. */
  | ({ readonly kind: 'segment-reset'; readonly share: number } & ToPeers)
  /** Drops `share` of what the nodes send to clients. Such a connection stays silent for up to 400 ms, and is then reset. */
  | { readonly kind: 'lost-answers'; readonly share: number }
  /** Holds what other nodes send on the TCP connections that are open now. Healing delivers it, even through a later `cut`. */
  | { readonly kind: 'stall' }
  /** Kills the process and corrupts a file. Healing restarts the process on the corrupted data. */
  | { readonly kind: 'disk-rot'; readonly corruption: Corruption }
  /** Opens `count` idle client connections to each node. Healing closes them. */
  | { readonly kind: 'connections'; readonly count: number }
  /** Restarts the process from `image`, keeping its data. Healing rolls back, unless `isKept` is true. */
  | { readonly kind: 'upgrade'; readonly image: string; readonly isKept: boolean };

/** The argument of `Cluster.inject`. */
export type FaultSpec =
  | (OnNodes & (ProcessFault | (Disturbance & ToPeers) | DiskFault | DnsFault | Limit))
  /** Sends `share` of the nodes' messages again within `within` nanoseconds, even if the receiver has restarted since. */
  | (OnNodes & { readonly kind: 'redelivery'; readonly share: number; readonly within: Nanos })
  /** SIGSTOP for one of `Cluster.processesOf`. Healing sends SIGCONT. */
  | { readonly kind: 'pause-process'; readonly node: NodeId; readonly process: number }
  /** SIGKILL for one of `Cluster.processesOf`. There is nothing to heal. */
  | { readonly kind: 'kill-process'; readonly node: NodeId; readonly process: number }
  /** Drops packets between nodes. Clients are not affected. */
  | { readonly kind: 'cut'; readonly grudge: Grudge }
  /**
   * Queues packets between nodes instead of dropping them. Healing delivers them in order. On containers, the queue is at the sender
   * unless `isAtReceiver`. A sender's kernel merges the messages that wait behind a held packet.
   */
  | { readonly kind: 'hold'; readonly grudge: Grudge; readonly isAtReceiver?: boolean }
  /** Adds `offset` nanoseconds to the node's wall clock. Healing subtracts them. */
  | { readonly kind: 'clock'; readonly node: NodeId; readonly offset: Nanos }
  /** Speeds up the node's wall clock by `ppm` parts per million, or slows it if negative. Healing corrects it. */
  | { readonly kind: 'drift'; readonly node: NodeId; readonly ppm: number }
  /** Sends an operator command to a node. Healing sends `undo`. */
  | { readonly kind: 'control'; readonly node: NodeId; readonly command: JsonObject; readonly undo: JsonObject };

export type FaultKind = FaultSpec['kind'];
export type FaultOf<Kind extends FaultKind> = Extract<FaultSpec, { readonly kind: Kind }>;

/** Something that a nemesis can require of a world: a kind of fault, or one of three compound abilities. */
export type Capability = FaultKind | 'membership' | 'crash-point' | 'torn-write';

/** A world's implementation of each kind of fault that it supports. */
export type FaultTable = { readonly [Kind in FaultKind]?: (fault: FaultOf<Kind>) => Promise<ActiveFault> };

/** Builds `Cluster.inject` from a world's fault table. */
export const injectFrom =
  (table: FaultTable, cannot: ReadonlyMap<Capability, string>) =>
  async (fault: FaultSpec): Promise<ActiveFault> => {
    const inject = table[fault.kind] as ((fault: FaultSpec) => Promise<ActiveFault>) | undefined;
    if (inject === undefined) throw new Error(`cannot inject ${fault.kind} here: ${cannot.get(fault.kind) ?? ''}`);
    return inject(fault);
  };

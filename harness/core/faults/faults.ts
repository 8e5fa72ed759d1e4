/**
 * Every kind of fault, as data: what is done, to whom, and how much of it. A new kind is a line here, its injection in each
 * world that can do it, and a nemesis that says when it happens.
 */

import type { JsonObject, Nanos, NodeId } from '../model/types.ts';
import type { ActiveFault } from './cluster.ts';

/** What befalls packets that a node sends to other nodes. Shares are probabilities, packet by packet. */
export type Disturbance =
  | { readonly kind: 'slow'; readonly mean: Nanos; readonly jitter: Nanos }
  | { readonly kind: 'loss'; readonly share: number }
  | { readonly kind: 'duplication'; readonly share: number }
  /** So many are held back by so much, and overtaken. */
  | { readonly kind: 'reordering'; readonly share: number; readonly by: Nanos }
  | { readonly kind: 'bandwidth'; readonly bytesPerSecond: number }
  /** A value inside the message is changed, and nobody notices but the receiver. */
  | { readonly kind: 'corruption'; readonly share: number };

/** What a disk does to a running process. */
export type DiskFault =
  /** Writes fail with ENOSPC. */
  | { readonly kind: 'disk-full' }
  /** Writes fail with EROFS. */
  | { readonly kind: 'disk-read-only' }
  /** Each sync takes so much longer. */
  | { readonly kind: 'disk-slow'; readonly by: Nanos }
  /** This share of all syncs fails with EIO. */
  | { readonly kind: 'disk-error'; readonly share: number }
  /** This share of all syncs is acknowledged and not done: a write cache that lies. */
  | { readonly kind: 'disk-ignores-sync'; readonly share: number };

/** What happens to bytes that are on the disk already. */
export type Corruption =
  /** `byte`: of this one, counted from the file's beginning. */
  (
    | { readonly kind: 'bit-flip'; readonly bits: number; readonly byte?: number }
    /** So many bytes are missing at the end of a file. */
    | { readonly kind: 'truncate'; readonly bytes: number }
  ) & {
    /** Only files whose names match this regular expression. */
    readonly file?: string;
  };

export type Limit =
  /** Of one core. */
  | { readonly kind: 'cpu'; readonly share: number }
  | { readonly kind: 'memory'; readonly bytes: number }
  /** Open file descriptors. */
  | { readonly kind: 'files'; readonly count: number };

/** For each node, those whose packets it drops: one-way, as Jepsen's grudge. */
export type Grudge = ReadonlyMap<NodeId, readonly NodeId[]>;

interface OnNodes {
  readonly nodes: readonly NodeId[];
}

/** What happens to processes, whole. */
type ProcessFault =
  /** kill -9; written data stays. Healing starts the process again. */
  | { readonly kind: 'kill' }
  /** Asks the processes to end (SIGTERM) and waits until they have. Healing starts them again. */
  | { readonly kind: 'stop' }
  /** kill -9, and the data is gone. Healing starts the process on an empty disk. */
  | { readonly kind: 'wipe' }
  /** The machine goes dark: unsynced data is lost. Healing starts it again. */
  | { readonly kind: 'power' }
  /** SIGSTOP; healing is SIGCONT. */
  | { readonly kind: 'pause' }
  /** Breaks the nodes' connections, to clients and to each other; what was on its way is lost. There is nothing to heal. */
  | { readonly kind: 'reset' }
  /** Kills the processes and damages what is on their disks; healing starts them on what is left. */
  | { readonly kind: 'disk-rot'; readonly corruption: Corruption }
  /** Takes so many of each node's connections for clients, and does nothing with them; healing gives them back. */
  | { readonly kind: 'connections'; readonly count: number }
  /** Stops the processes and starts them from another image, with their data; healing takes them back, unless they stay there. */
  | { readonly kind: 'upgrade'; readonly image: string; readonly isKept: boolean };

export type FaultSpec =
  | (OnNodes & (ProcessFault | Disturbance | DiskFault | Limit))
  /** Drops packets between nodes as the grudge says; clients are not touched. */
  | { readonly kind: 'cut'; readonly grudge: Grudge }
  /** Holds back what a grudge names, as a clogged pipe does; healing lets all of it through, in its order. */
  | { readonly kind: 'hold'; readonly grudge: Grudge }
  /** Adds `offset` to the node's wall clock; healing takes it away again. */
  | { readonly kind: 'clock'; readonly node: NodeId; readonly offset: Nanos }
  /** The node's wall clock runs fast (or slow, where negative) by so many parts per million; healing sets it right. */
  | { readonly kind: 'drift'; readonly node: NodeId; readonly ppm: number }
  /** An operator's command to a node, and the one that takes it back. */
  | { readonly kind: 'control'; readonly node: NodeId; readonly command: JsonObject; readonly undo: JsonObject };

export type FaultKind = FaultSpec['kind'];
export type FaultOf<Kind extends FaultKind> = Extract<FaultSpec, { readonly kind: Kind }>;

/** What a world may or may not be able to do here; a nemesis names its needs. The last three are no single fault. */
export type Capability = FaultKind | 'membership' | 'crash-point' | 'torn-write';

/** How a world injects each kind that it can. */
export type FaultTable = { readonly [Kind in FaultKind]?: (fault: FaultOf<Kind>) => Promise<ActiveFault> };

/** One way in for all kinds: looks the fault up in the world's table. */
export const injectFrom =
  (table: FaultTable, cannot: ReadonlyMap<Capability, string>) =>
  async (fault: FaultSpec): Promise<ActiveFault> => {
    const inject = table[fault.kind] as ((fault: FaultSpec) => Promise<ActiveFault>) | undefined;
    if (inject === undefined) throw new Error(`there is no fault ${fault.kind} here: ${cannot.get(fault.kind) ?? ''}`);
    return inject(fault);
  };

/**
 * What a run needs of a world, be it simulated or real: a clock to schedule by, a cluster to hit, connections for clients.
 */

import type { Cluster } from '../faults/cluster.ts';
import type { Recorder } from '../history/history.ts';
import type { Rules } from './rules.ts';
import type { Connection, Target } from './target.ts';
import type { Nanos, NodeId, VariantSettings, WorldKind } from './types.ts';

export interface World {
  readonly kind: WorldKind;
  readonly cluster: Cluster;
  now(): Nanos;
  /** Runs `action` at `time`, never early. */
  at(time: Nanos, action: () => void): void;
  connection(process: number, node: NodeId): Connection;
  /** Lets time pass until `finished()` holds; it is looked at after every scheduled action and completion. */
  run(finished: () => boolean): Promise<void>;
  /** Fingerprint of everything that happened, as hex; only where the world is deterministic. */
  hash?(): string;
  /** What the nodes marked (`Environment.mark`), each time, in that order; only where marks are kept. */
  marks?(): readonly string[];
  /** Stops all nodes and leaves nothing behind. Idempotent. */
  close(): Promise<void>;
}

export interface Fork {
  readonly at: Nanos;
  readonly salt: number;
}

export interface WorldOptions {
  readonly target: Target;
  readonly variant: VariantSettings;
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly seed: number;
  readonly recorder: Recorder;
  /** Record every message between nodes. */
  readonly messages: boolean;
  /** From this moment on the seed's draws are replaced by others: one of the run's futures. Simulator only. */
  readonly fork?: Fork;
  /** Nodes stand still in the middle of a handler now and then. Simulator only. */
  readonly stalls?: boolean;
  /** Simulator only. */
  readonly rules?: Rules;
  /** Containers only: what node `n1` writes is kept in `<logs>.n1.log`. */
  readonly logs?: string;
  /** Who interrupts the run does not wait for nodes that are still coming up. */
  readonly signal?: AbortSignal;
}

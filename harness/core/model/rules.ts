/**
 * Rules of a protocol, held against every step of every node in the simulator: what it heard, and what it did about it. They convict a
 * wrong step when it is made, where a history shows only the few that come to harm a client.
 */
import type { DiskOperation } from '../faults/cluster.ts';
import type { Violation } from './target.ts';
import type { Json, Nanos, NodeId, VariantSettings } from './types.ts';

export interface DiskCall {
  readonly operation: DiskOperation;
  /** Empty for the directory; of a rename the new name. */
  readonly file: string;
}

export type Cause =
  | { readonly kind: 'start' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly body: Json }
  | { readonly kind: 'request' | 'command'; readonly body: Json }
  | { readonly kind: 'timer'; readonly name: string }
  /** `call` is the very object that stood in the `disk` of an earlier step. */
  | { readonly kind: 'sync'; readonly call: DiskCall; readonly failed: boolean };

/** One handler of a node, from its beginning to its end. One in which the process dies is no step. */
export interface NodeStep {
  readonly node: NodeId;
  /** By the node's monotonic clock. They differ where it stood still in between. */
  readonly from: Nanos;
  readonly to: Nanos;
  readonly cause: Cause;
  readonly sent: readonly { readonly to: NodeId; readonly body: Json }[];
  /** `request` is the very `cause` of this step or of an earlier one. */
  readonly answers: readonly { readonly request: Cause & { readonly body: Json }; readonly body: Json }[];
  readonly disk: readonly DiskCall[];
  /** Those that it has set. */
  readonly timers: readonly { readonly name: string; readonly after: Nanos }[];
  /** What `inspect` shows afterwards: the node's own, so copy what is to be kept. */
  readonly state: Json;
}

/** Made anew for each run. The checker `invariants` reports what is broken. */
export type Rules = (variant: VariantSettings, nodes: readonly NodeId[]) => (step: NodeStep) => Violation | undefined;

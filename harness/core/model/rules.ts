/**
 * Protocol rules, checked against every step of every node in the simulator. They catch an incorrect step when it
 * happens, whereas a history only shows the few that end up affecting a client.
 */
import type { DiskOperation } from '../faults/cluster.ts';
import type { Violation } from './target.ts';
import type { Json, Nanos, NodeId, VariantSettings } from './types.ts';

/** A disk operation that a handler started. */
export interface DiskCall {
  readonly operation: DiskOperation;
  /** The file name: empty for the directory, and the new name for a rename. */
  readonly file: string;
}

/** The event that triggered a handler. */
export type Cause =
  | { readonly kind: 'start' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly body: Json }
  | { readonly kind: 'request' | 'command'; readonly body: Json }
  | { readonly kind: 'timer'; readonly name: string }
  /** `call` is the same object that appeared in `disk` of an earlier step. */
  | { readonly kind: 'sync'; readonly call: DiskCall; readonly failed: boolean };

/** One complete run of a handler. A handler during which the process dies produces no step. */
export interface NodeStep {
  readonly node: NodeId;
  /** Start time on the node's monotonic clock, in nanoseconds. */
  readonly from: Nanos;
  /** End time on the same clock. Later than `from` if the process stalled. */
  readonly to: Nanos;
  readonly cause: Cause;
  /** The messages that the handler sent. */
  readonly sent: readonly { readonly to: NodeId; readonly body: Json }[];
  /** The replies to clients. `request` is the same object as the `cause` of this step or an earlier one. */
  readonly answers: readonly { readonly request: Cause & { readonly body: Json }; readonly body: Json }[];
  /** The disk operations that the handler started. */
  readonly disk: readonly DiskCall[];
  /** The timers that the handler set, with their delays in nanoseconds. */
  readonly timers: readonly { readonly name: string; readonly after: Nanos }[];
  /** The result of `inspect` after the handler. The node may reuse this object, so copy what you keep. */
  readonly state: Json;
}

/** Creates the rule check for one run. The `invariants` checker reports the violations. */
export type Rules = (variant: VariantSettings, nodes: readonly NodeId[]) => (step: NodeStep) => Violation | undefined;

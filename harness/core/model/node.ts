/**
 * The interface between node code and its world. The same node runs in the simulator and in a container, so it must use
 * only its `Environment`, never real clocks, timers, sockets, files or randomness.
 *
 * All handlers are synchronous, so behavior cannot depend on the order of microtasks.
 */
import type { Random } from '../util/random.ts';
import type { Json, Nanos, NodeId, VariantSettings } from './types.ts';

/** Creates a node each time its process starts. Only state that was written to `disk` survives a restart. */
export type NodeFactory = (environment: Environment, variant: VariantSettings) => Node;

/** The event handlers of one process. A handler that throws crashes the node. */
export interface Node {
  /** Called once when the process starts. Recover from disk and set timers here. */
  start(): void;
  /** Handles a message from another node. Do not modify `body`: it is shared with the sender and may be frozen. */
  onMessage(from: NodeId, body: Json): void;
  /** Handles a client request. Call `reply` at most once, now or later. Without a reply, the client times out. */
  onRequest(body: Json, reply: (body: Json) => void): void;
  /**
   * Returns the state that the harness may observe, such as role, term and sizes. The harness only reads the result,
   * and only until the next handler runs, so the same object may be reused.
   */
  inspect(): Json;
  /**
   * A faster `inspect` for the target's invariants, which are checked after every handler. Returns `undefined` if
   * nothing that they read has changed since the last call. Default: `inspect`.
   */
  inspectChanged?(): Json | undefined;
  /** Handles an operator command, such as setting a failure rate. Returns the settings now in effect. */
  control?(body: Json): Json;
}

/** Everything that a node may use to interact with the outside. */
export interface Environment {
  /** This node's ID. */
  readonly self: NodeId;
  /** All nodes of the cluster, including this one, in a fixed order. */
  readonly nodes: readonly NodeId[];
  /** The role of each node, such as `replica`, `caller` or `dependency`. */
  readonly roles: Readonly<Record<NodeId, string>>;
  /** This node's wall clock and monotonic clock. */
  readonly clock: Clock;
  /** Named one-shot timers. */
  readonly timers: Timers;
  /** Sends messages to other nodes. */
  readonly network: Network;
  /** This node's files. */
  readonly disk: Disk;
  /** This node's random stream, derived from the seed. */
  readonly random: Random;
  /** Counters and gauges, sampled into the history. */
  readonly metrics: Metrics;
  /** Records an event in the history, for example `note('leader', { term: 4 })`. */
  note(name: string, data: Json): void;
  /** Marks a code path as reached, for example `mark('a follower truncated its log')`. See `Target.marks`. */
  mark(name: string): void;
}

export interface Clock {
  /** The wall clock: nanoseconds since the run started, plus this node's clock error. Can jump in either direction. */
  now(): Nanos;
  /** The monotonic clock, in nanoseconds. It never jumps but may drift. Only differences are meaningful. */
  monotonic(): Nanos;
}

/** Maximum concurrent client connections per node. Real systems have their own limits. */
export const mostConnections = 256;

export interface Timers {
  /** Runs `handler` once, `after` nanoseconds from now on the monotonic clock. Replaces a timer with the same name. */
  set(name: string, after: Nanos, handler: () => void): void;
  /** Cancels the timer with this name, if there is one. */
  cancel(name: string): void;
}

export interface Network {
  /**
   * Sends a message, which may be lost, delayed, duplicated or reordered. Only the `corrupt` nemesis alters it. A
   * message to the node itself is delivered after the current handler returns.
   */
  send(to: NodeId, body: Json): void;
}

/**
 * A flat directory of files. Writes are visible to reads immediately, and survive a killed process because the
 * operating system has them. Only synced data is sure to survive a power loss: each unsynced 512-byte sector is kept,
 * lost or torn independently.
 */
export interface Disk {
  /** Returns a copy of the whole file, or `undefined` if it does not exist. */
  read(file: string): Uint8Array | undefined;
  /** Appends to a file, creating it if necessary. */
  append(file: string, bytes: Uint8Array): void;
  /** Writes at a byte offset, extending the file if necessary. A gap reads as zeros. */
  write(file: string, offset: number, bytes: Uint8Array): void;
  /** Sets the length of a file, in bytes. */
  truncate(file: string, length: number): void;
  /** Renames a file atomically. Durable after `syncDirectory`. */
  rename(from: string, to: string): void;
  /** Deletes a file. Durable after `syncDirectory`. */
  remove(file: string): void;
  /** Returns all file names, sorted. */
  list(): readonly string[];
  /**
   * Makes all earlier writes to the file durable, then calls `done` in a later handler.
   *
   * If `done` receives an error, the data must be written again. It remains readable, even after a process restart, and
   * a second sync succeeds without making it durable.
   */
  sync(file: string, done: (error?: Error) => void): void;
  /** Like `sync`, for file creations, renames and deletions. */
  syncDirectory(done: (error?: Error) => void): void;
}

/** A node's metrics. In containers, they are exported in the Prometheus text format. */
export interface Metrics {
  /** Increments a counter. Default for `by`: 1. */
  add(name: string, by?: number): void;
  /** Sets a gauge. */
  set(name: string, value: number): void;
}

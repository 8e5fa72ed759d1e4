/**
 * The border between node code and the world. The same node runs in the simulator and in a container, so it may touch
 * nothing but its `Environment`: no real clock, timer, socket, file or randomness.
 *
 * Everything is a synchronous handler: the world calls, the node acts and returns. Nothing is awaited, so nothing can
 * depend on the order of microtasks.
 */
import type { Random } from '../util/random.ts';
import type { Json, Nanos, NodeId, VariantSettings } from './types.ts';

/** A factory, because a crash throws the object away: what a node must remember goes through `disk` and `sync`. */
export type NodeFactory = (environment: Environment, variant: VariantSettings) => Node;

export interface Node {
  /** Called once, when the process has started; reads the disk and arms the timers. */
  start(): void;
  /** A message from another node. Neither side may change it: many are frozen, and throw. */
  onMessage(from: NodeId, body: Json): void;
  /** A client's request. `reply` may be called later, once; never calling it leaves the client to its timeout. */
  onRequest(body: Json, reply: (body: Json) => void): void;
  /**
   * What the harness may see: role, term, sizes. Read-only, and looked at before the next handler only: it may be the
   * same object each time, filled anew.
   */
  inspect(): Json;
  /**
   * The same for the target's invariants, which are looked at after every handler: undefined where nothing that they read has changed
   * since they were last shown it. Without it they are shown what `inspect` says.
   */
  inspectChanged?(): Json | undefined;
  /** An operator's command, such as a dependency's failure rate. Returns what is now in effect. */
  control?(body: Json): Json;
}

export interface Environment {
  readonly self: NodeId;
  /** All nodes of the cluster, this one included, in a fixed order. */
  readonly nodes: readonly NodeId[];
  /** What each node is for, as the target named it (`replica`, `caller`, `dependency`). */
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly network: Network;
  readonly disk: Disk;
  readonly random: Random;
  readonly metrics: Metrics;
  /** Puts an event into the history, such as `note('leader', { term: 4 })`. */
  note(name: string, data: Json): void;
  /** Says that the run came by here (`a follower truncated its log`): the simulator counts for a suite what was never reached. */
  mark(name: string): void;
}

export interface Clock {
  /** Wall clock: nanoseconds since the run began, plus whatever this node's clock is off by. May jump, even backwards. */
  now(): Nanos;
  /** Never jumps; its rate may drift. Only differences mean anything. */
  monotonic(): Nanos;
}

/** So many connections of clients a node of ours takes at a time; more are refused. A real system has a limit of its own. */
export const mostConnections = 256;

export interface Timers {
  /** Runs `handler` once, `after` nanoseconds from now on the monotonic clock. Setting a name again replaces it. */
  set(name: string, after: Nanos, handler: () => void): void;
  cancel(name: string): void;
}

export interface Network {
  /**
   * Sends and forgets. May be lost, delayed, doubled or overtaken; never altered. A message to oneself is delivered like
   * any other, after this handler has returned.
   */
  send(to: NodeId, body: Json): void;
}

/**
 * Files of bytes. Reads see every earlier write of this process at once; what survives a power failure is only what
 * was synced. A process that is killed keeps its writes (the operating system has them), a machine that loses power
 * does not: unsynced sectors (512 bytes) survive, vanish or are torn one by one.
 */
export interface Disk {
  /** The whole file, or undefined where there is none. A copy: changing it changes nothing. */
  read(file: string): Uint8Array | undefined;
  /** Adds at the end; creates the file where there is none. */
  append(file: string, bytes: Uint8Array): void;
  /** Overwrites from `offset` on; may lengthen the file (a gap reads as zeros). */
  write(file: string, offset: number, bytes: Uint8Array): void;
  truncate(file: string, length: number): void;
  /** Atomic for readers; durable after `syncDirectory`. */
  rename(from: string, to: string): void;
  remove(file: string): void;
  /** Names of all files, sorted. */
  list(): readonly string[];
  /**
   * `done` runs in a later handler, when all earlier writes to this file are durable, or with an error when they are not. After an
   * error a second sync does not make them durable, although it succeeds: they have to be written again. That holds for the next
   * process too, which still reads them.
   */
  sync(file: string, done: (error?: Error) => void): void;
  /** The same for creations, renames and removals. */
  syncDirectory(done: (error?: Error) => void): void;
}

/** Named as in the document's "Monitoring Metrics" lists; exported as Prometheus text in containers. */
export interface Metrics {
  /** Adds to a counter (by 1 where nothing is said). */
  add(name: string, by?: number): void;
  /** Sets a gauge. */
  set(name: string, value: number): void;
}

/** A world is the backend that a run executes in. It provides a clock, a cluster and client connections. */

import type { TracedStore } from '../disks/traced-store.ts';
import type { Cluster } from '../faults/cluster.ts';
import type { Recorder } from '../history/history.ts';
import type { Secrets } from '../secrets/secrets.ts';
import type { Stop } from '../trace/inside.ts';
import type { Rules } from './rules.ts';
import type { Connection, Target } from './target.ts';
import type { Nanos, NodeId, VariantSettings, WorldKind } from './types.ts';

export interface World {
  readonly kind: WorldKind;
  readonly cluster: Cluster;
  /** Only with `WorldOptions.tracesStore`. */
  readonly tracedStore?: TracedStore;
  /** Nanoseconds since the run started. */
  now(): Nanos;
  /** Runs `action` at `time` or later, never earlier. */
  at(time: Nanos, action: () => void): void;
  /** Opens a connection for a client process that is bound to `node`. */
  connection(process: number, node: NodeId): Connection;
  /** Runs until `finished()` returns true. It is checked after every scheduled action and completion. */
  run(finished: () => boolean): Promise<void>;
  /** A hex hash of all events so far. Deterministic worlds only. */
  hash?(): string;
  /** The number of events that simulated programs have run so far. */
  programEvents?(): number;
  /** Every call of `Environment.mark`, in order. Only in worlds that record marks. */
  marks?(): readonly string[];
  /** Stops all nodes and releases all resources. Idempotent. */
  close(): Promise<void>;
}

/** Reseeds all random streams with `salt` at time `at`, to explore an alternative continuation of a run. */
export interface Fork {
  readonly at: Nanos;
  readonly salt: number;
}

/** The simulated program of the harness, the clients and the hooks. It is not a valid host name, so no service can have it. */
export const clientsId = '(clients)';

/** Is told of each event of a simulated program before it runs, with its number. It may end the run by throwing. */
export type EventWatch = (node: NodeId, number: number, run: WatchedRun) => void;

export interface WatchedRun extends Pick<World, 'now'>, Pick<Recorder, 'soFar'> {
  /** Unlike `now`, it also advances while the programs start. */
  sinceBoot(): Nanos;
  /** If it is set, the milliseconds of `process.hrtime` are cheaper in this way. */
  readonly realMs?: (() => number) | undefined;
}

/** Learns what the simulated programs work for. */
export interface WorkWatch {
  /** A poll, such as `assemble`, has been sent. Call the result when it has its answer. */
  poll(name: string): () => void;
  /** The running code has made a timer. Call the result, if any, whenever that fires. */
  timer(repeats: boolean): (() => void) | undefined;
}

/** Gets a line for each system call and signal of one Linux program, masked. */
export interface CallLog {
  readonly node: NodeId;
  write(line: string): void;
}

/** A Linux program: its path in a container, and the part of a real file that has it. A program that the run has written has none. */
export interface ProgramFile {
  readonly path: string;
  readonly range?: { readonly file: string; readonly offset: number; readonly length: number };
}

export interface ProgramHits {
  readonly program: ProgramFile;
  /** Whether it has listened on the network. */
  readonly serves: boolean;
  /** The numbers of the functions that it has reached. */
  readonly functions: readonly number[];
}

/** Learns which functions the Linux programs reach. Those that it knows are not watched again. */
export interface CodeWatch {
  reachedIn(program: ProgramFile): ReadonlySet<number>;
  add(hits: ProgramHits): void;
}

/** Lets a trial or a replay observe its simulated programs. None changes the execution, except for the stacks at a `stop`. */
export interface TrialProbes {
  readonly stop?: Stop;
  readonly callLog?: CallLog;
  readonly codeWatch?: CodeWatch;
  readonly watchEvents?: EventWatch;
  readonly workWatch?: WorkWatch;
  /** Gets a function that returns the end of each node's output, masked. Nothing is written to a file. */
  readonly holdLogs?: (read: () => Readonly<Record<NodeId, string>>) => void;
}

export interface WorldOptions extends TrialProbes {
  readonly target: Target;
  readonly variant: VariantSettings;
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly seed: number;
  readonly recorder: Recorder;
  /** Record every message between nodes. */
  readonly messages: boolean;
  /** The nemeses that the run may inject besides those of its schedule. */
  readonly laterNemeses?: readonly string[];
  /** Start no node, and leave that to `World.tracedStore`. Containers only. */
  readonly tracesStore?: boolean;
  /** Simulator only. */
  readonly fork?: Fork;
  /** Occasionally stall nodes in the middle of a handler. Simulator only. Default: false. */
  readonly stalls?: boolean;
  /** As on one real host, the clocks of simulated programs do not drift, and may tick between two readings. Default: false. */
  readonly hasHostClocks?: boolean;
  /** The first power cut of simulated programs then loses all unsynced data, since a short test may have no other. Default: false. */
  readonly checksLosses?: boolean;
  /** Simulator only. */
  readonly rules?: Rules;
  /** Path prefix for node output: `n1` logs to `<logs>.n1.log`. Containers only. */
  readonly logs?: string;
  /** The run's secrets. A world of real programs adds theirs, and masks its logs and its trace. */
  readonly secrets?: Secrets;
  /** Aborts the wait for nodes that are still starting. */
  readonly signal?: AbortSignal;
}

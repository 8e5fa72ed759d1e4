/**
 * The words that all folders share: what was asked, what came back, and all else that the history remembers.
 *
 * Time is a plain number of integer nanoseconds since the run began (exact up to 104 days), never a
 * date. Virtual in the simulator, monotonic in containers; no node's clock, however bent, can move it.
 */

/** Integer nanoseconds since the run began. */
export type Nanos = number;

/** One of the cluster's nodes, such as `n1`. */
export type NodeId = string;

/** Stands for the node of an operation in a log that does not say who was asked. */
export const unknownNode: NodeId = '?';

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

export type JsonObject = { readonly [key: string]: Json };

export type WorldKind = 'sim' | 'docker' | 'process';

/**
 * What became of an operation. `ok`: it happened. `fail`: it certainly did not. `info`: nobody knows; it may take
 * effect later or never. When in doubt a client says `info`: a wrong `fail` is a wrong verdict.
 */
export type Completion =
  | { readonly type: 'ok'; readonly output: Json }
  | { readonly type: 'fail'; readonly error: string; readonly output?: Json }
  | { readonly type: 'info'; readonly error: string };

/** What a client is asked to do: made by a generator, carried by a client. */
export interface Invocation {
  /** The verb, such as `read`, `write`, `cas`, `append`, `call`. */
  readonly action: string;
  /** Its argument, null where it takes none. `cas` takes `[expected, replacement]`. */
  readonly input: Json;
  /** The independent object that is touched, where the workload has several: histories are checked key by key. */
  readonly key?: string;
  /** The node that must be asked; without it, the node that the client's process is bound to. */
  readonly node?: NodeId;
}

/** An invocation together with what became of it: the unit of every history. */
export interface Operation {
  /** Position in the history by time of call, from 0. */
  readonly index: number;
  /** The logical client. After an `info` the process is retired, as in Jepsen: one process has one operation at a time. */
  readonly process: number;
  /** The node that was asked. */
  readonly node: NodeId;
  readonly action: string;
  readonly input: Json;
  readonly key?: string;
  readonly calledAt: Nanos;
  /** When it should have been called, where it had to wait for a free client (an open loop). */
  readonly dueAt?: Nanos;
  /** Absent where the operation was still open when the run ended. */
  readonly returnedAt?: Nanos;
  /** An open operation is `info`. */
  readonly completion: Completion;
  /** Which part of the run asked for it: the load itself, or the reads after everything was healed. */
  readonly phase?: 'main' | 'final';
}

/** Proof, in words that a person can check, that a fault was injected or that a heal healed. */
export interface Evidence {
  readonly took: boolean;
  /** For example: `n1 → n3: 3 probe packets, 0 answered`. */
  readonly how: string;
  /** There was nothing that it could have been done to, such as a file to damage: neither a success nor a doubt. */
  readonly nothingToDo?: true;
}

/** A nemesis at work, from the fault to the heal: the shaded band of the report. */
export interface Fault {
  readonly id: number;
  readonly nemesis: string;
  /** Its options, as in the schedule. */
  readonly options: JsonObject;
  /** Who was hit. */
  readonly nodes: readonly NodeId[];
  /** What was done, in a few words: `{n1 n2} | {n3 n4 n5}`. */
  readonly what: string;
  /** What an honest process may die of when this hits its node (`deaths.ts`); absent where that is nothing. */
  readonly mayKill?: readonly string[];
  readonly from: Nanos;
  readonly until?: Nanos;
  readonly struck: readonly Evidence[];
  readonly healed: readonly Evidence[];
  /** Why it was not done at all: a need that this world does not meet, nobody to aim at. */
  readonly skipped?: string;
}

/** A message between two nodes; only recorded when asked for, since there are many. */
export interface Message {
  readonly id: number;
  readonly from: NodeId;
  readonly to: NodeId;
  /** The `type` field of the body where it has one. */
  readonly kind: string;
  readonly sentAt: Nanos;
  readonly receivedAt?: Nanos;
  /** Why it never arrived: `cut`, `loss`, `down`. */
  readonly lost?: string;
}

/** What a node said of itself when asked, or what a system's status page said. */
export interface Observation {
  readonly at: Nanos;
  readonly node: NodeId;
  /** What `inspect()` returned. */
  readonly state: Json;
  /** Counters and gauges by the document's names. */
  readonly metrics: Readonly<Record<string, number>>;
  /** Present when the node believed itself primary: of which term or epoch. */
  readonly leads?: { readonly term: number };
}

/** Something that happened on a node: its life and death, a line of its own (`note`), or a crash of its code. */
export interface NodeEvent {
  readonly at: Nanos;
  readonly node: NodeId;
  readonly kind: 'started' | 'stopped' | 'killed' | 'power-cut' | 'paused' | 'resumed' | 'crashed' | 'note';
  /** For a note: its name, such as `leader` or `breaker`. For a crash: the error. */
  readonly name?: string;
  readonly data?: Json;
}

/** Name of the note by which a world records that an invariant was broken: `{ invariant, because }`. */
export const invariantNote = 'invariant-broken';

/** Name of the note by which containers record what proved, before the first operation, that the nodes work together: a text. */
export const assembledNote = 'assembled';

/** Name of the note by which the simulator records that a node stood still in the middle of a handler: `{ ms }`. */
export const stallNote = 'stalled';

/** Name of the note by which a run records that a client lied: `{ sabotage, action, key, input }`. */
export const sabotageNote = 'sabotage';

/** Name of the fault by which a run demands progress: it hits for good all nodes but a quorum (`Scenario.liveness`). */
export const coreFault = 'quorum-core';

/** A fault of the schedule: data, so that it can be stored, replayed and shrunk. */
export interface ScheduledFault {
  readonly nemesis: string;
  readonly options: JsonObject;
  readonly at: Nanos;
  readonly lasts: Nanos;
  /** Which stream its nemesis draws from; its place in the schedule where nothing is said. Keeps a fault what it was when others are left out. */
  readonly stream?: number;
}

/** One operation of a script: who asks whom for what, and when. */
export interface ScriptOperation extends Invocation {
  /** Since the load began; final reads are made as soon as all is quiet. */
  readonly at: Nanos;
  readonly process: number;
  readonly phase: 'main' | 'final';
}

/** What clients do, told one by one in place of a workload's generator: how a shrunk run is stored and run again. */
export interface Script {
  /** When the load ends and all is healed. */
  readonly duration: Nanos;
  readonly operations: readonly ScriptOperation[];
}

/** Circumstances of a run that are not as its scenario says. */
export interface Changes {
  readonly nodes?: number;
  readonly duration?: Nanos;
  readonly rate?: number;
  readonly concurrency?: number;
  readonly workload?: string;
  readonly stopEarly?: boolean;
  /** A person chose the faults; `schedule` tells them. */
  readonly otherFaults?: boolean;
}

/** The switches of an implementation: a flaw is a switch turned off, so that all else is equal. */
export type VariantSettings = JsonObject;

/** What was run. No wall-clock date and no run id: the same seed must give the same bytes. */
export interface HistoryHeader {
  /** Version of the file format. */
  readonly pitchpole: 1;
  readonly target: string;
  readonly pattern?: string;
  /** Whose scenario this is; both variants have it, and `variant` says whether the flaw is there. */
  readonly flaw?: string;
  readonly twin?: 'flawed' | 'fixed';
  readonly world: WorldKind;
  readonly seed: number;
  readonly variant: VariantSettings;
  readonly nodes: readonly NodeId[];
  readonly concurrency: number;
  readonly workload: string;
  /** What the workload was told, such as which level of consistency must hold: it is judged by that. Histories of before lack it. */
  readonly workloadOptions?: JsonObject;
  /** Names the model for the linearizability checker where the workload has one, such as `cas-register`. */
  readonly model?: string;
  readonly schedule: readonly ScheduledFault[];
  /** The load as it was planned: when it ends, and how many operations a second it asks for. Histories of before lack it. */
  readonly load?: { readonly duration: Nanos; readonly rate: number };
  /** Present where a run was told and not generated. */
  readonly story?: Script;
  /** What a person changed of the flaw's scenario, so that a replay is the same run; `schedule` tells the faults. */
  readonly changed?: Changes;
  /** The world whose scenario this is, where the run was brought from there to `world`. */
  readonly cameFrom?: WorldKind;
  /** Thresholds that checkers need from the target, such as `electionTimeoutMs`. */
  readonly facts?: JsonObject;
  /** Simulator: the seed also drew moments at which nodes stand still in the middle of a handler. Histories of before lack it. */
  readonly stalls?: true;
}

/** Everything that a report or a checker needs; no live system. */
export interface History {
  readonly header: HistoryHeader;
  readonly operations: readonly Operation[];
  readonly faults: readonly Fault[];
  readonly observations: readonly Observation[];
  readonly events: readonly NodeEvent[];
  readonly messages: readonly Message[];
  /** When the run ended; where it did not, the time of the last thing recorded. */
  readonly endedAt: Nanos;
  /** False when the end line is missing: the controller died. */
  readonly complete: boolean;
}

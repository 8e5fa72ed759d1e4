/**
 * The data model of a history: operations, faults, observations and events.
 *
 * Times are integer nanoseconds since the start of the run (exact up to 104 days), never dates. They are virtual in the
 * simulator and monotonic elsewhere. Clock faults on nodes do not affect them.
 */

/** Integer nanoseconds: a duration, or the time since the start of the run. */
export type Nanos = number;

/** The name of a node, such as `n1`. */
export type NodeId = string;

/** The node of an operation in an imported history that does not record nodes, and of a note about the whole run. */
export const unknownNode: NodeId = '?';

/** Any JSON value. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** A JSON object. */
export type JsonObject = { readonly [key: string]: Json };

/** Where the nodes run: in the simulator, in containers, or as local processes. */
export type WorldKind = 'sim' | 'docker' | 'process';

/**
 * Why an operation did not complete as `ok`.
 *
 * - `timeout`: there was no response in time.
 * - `unreachable`: the connection could not be made, or it broke.
 * - `precondition`: a conditional write found another value. This counts as a success for availability.
 * - `unsupported`: the system does not implement the action.
 * - `bad-request`: the system rejected the request itself, as with HTTP 4xx.
 * - `other`: any other error.
 */
export type ErrorKind = 'timeout' | 'unreachable' | 'precondition' | 'unsupported' | 'bad-request' | 'other';

/**
 * The outcome of an operation. `ok`: it took effect. `fail`: it definitely did not. `info`: the outcome is unknown, and it
 * may still take effect later. When in doubt, use `info`: an incorrect `fail` leads to an incorrect verdict.
 *
 * `error` describes the problem. Checkers classify it by `kind`, or by common error texts if there is no `kind`.
 */
export type Completion =
  | { readonly type: 'ok'; readonly output: Json; readonly notes?: CompletionNotes }
  | ({ readonly type: 'fail' } & CompletionError)
  | ({ readonly type: 'info' } & CompletionError);

type CompletionError = {
  readonly error: string;
  readonly kind?: ErrorKind;
  readonly output?: Json;
  readonly notes?: CompletionNotes;
};

/** The keys that lead to a value inside another. */
export type JsonPath = readonly string[];

/** What the output of an application's action or read, or of a contract's operation, does not show. */
export type CompletionNotes = {
  /** The paths that got nothing but HTTP 404. */
  readonly notFound?: readonly string[];
  /** A response was HTTP 202, so the work may still be pending. */
  readonly deferred?: true;
  /** One path was requested several times, as for the pages of a list. */
  readonly paged?: true;
  /** Where the output has a BigInt or an infinite number, as text. */
  readonly numbers?: readonly JsonPath[];
  /** How many requests of a probe may have written, if that is more than one. */
  readonly writes?: number;
  /** A probe without a login was given a cookie that it did not have. */
  readonly newVisitor?: true;
  /** The user's function threw. */
  readonly thrown?: 'assertion' | 'error';
  /** The read returned NaN, or a value of the wrong type. */
  readonly unusable?: true;
  /** The step read a field that the output of an earlier step lacks, as the rest of a sentence. */
  readonly missing?: string;
  /** The version that a read returned with its value. */
  readonly version?: number | string;
  /** The HTTP status behind the error of a contract's operation. Absent before 0.11.0. */
  readonly status?: number;
  /** The user's function for a contract's operation returned false. Absent before 0.11.0. */
  readonly declined?: true;
  /** A hash of the fields besides `token` and `id` in an answer that was taken for the grant of a lock. Only from 0.11.0 to 0.13.0. */
  readonly otherFields?: number;
};

/** A request that a generator produces and a client performs. */
export interface Invocation {
  /** The type of operation, such as `read`, `write`, `cas`, `append` or `call`. */
  readonly action: string;
  /** The argument, or null if there is none. `cas` takes `[expected, replacement]`. */
  readonly input: Json;
  /** The object to act on, if the workload has several independent ones. Histories are checked key by key. */
  readonly key?: string;
  /** The node to send it to. Default: the node that the client is bound to. */
  readonly node?: NodeId;
  /** A contract's client waits ten times as long as usual for the answer. It is not recorded. Default: false. */
  readonly isPatient?: boolean;
}

/** An invocation together with its completion. */
export interface Operation {
  /** Position in the history, from 0, in order of invocation. */
  readonly index: number;
  /** The logical client, which has one operation at a time. As in Jepsen, a process is retired after an `info`. */
  readonly process: number;
  /** The node that it was sent to. */
  readonly node: NodeId;
  readonly action: string;
  readonly input: Json;
  readonly key?: string;
  readonly calledAt: Nanos;
  /** When it was scheduled, if it had to wait for a free client (open-loop load only). */
  readonly dueAt?: Nanos;
  /** Absent if the operation was still open when the run ended. */
  readonly returnedAt?: Nanos;
  /** `info` for an open operation. */
  readonly completion: Completion;
  /** `main` for the load, `final` for the reads after all faults were healed. */
  readonly phase?: 'main' | 'final';
}

/** Shows whether an injection or a heal took effect. */
export interface Evidence {
  /** Whether it took effect. */
  readonly took: boolean;
  /** What was observed, such as `n1 → n3: 3 probe packets, 0 answered`. */
  readonly how: string;
  /** There was nothing to act on, such as no file to damage. The fault is then skipped rather than failed. */
  readonly nothingToDo?: true;
  /** For a network fault: how many of the system's own packets or connections it acted on. For the heal of a hanging disk: how many syncs it held. Absent if they were not counted. */
  readonly affected?: number;
  /** For a power cut: it left only a part of a write on the disk. */
  readonly torn?: true;
  /** For a power cut: the nodes that kept some of their unsynced data and lost the rest, so that a record may be incomplete. */
  readonly partlyLostAt?: readonly NodeId[];
  /** A fault with several steps never got to its last. */
  readonly isUnstaged?: true;
}

/** One fault, from injection to heal. */
export interface Fault extends FaultShape {
  readonly id: number;
  readonly nemesis: string;
  /** Its options, as in the schedule. */
  readonly options: JsonObject;
  /** The nodes that it targeted. */
  readonly nodes: readonly NodeId[];
  /** A short description for a person, such as `{n1 n2} | {n3 n4 n5}`. */
  readonly what: string;
  /** The effects that can make a correct process exit, such as `disk-full`. Absent if there are none. */
  readonly mayKill?: readonly string[];
  /** For a crash at a file operation of a program: when its trap was set, and the crash site that was reached. */
  readonly trap?: { readonly setAt: Nanos; readonly site?: string };
  /** When its injection began. */
  readonly from: Nanos;
  /** On containers: when it was seen to be in place. It took effect between `from` and then. */
  readonly confirmedAt?: Nanos;
  /** When it was healed. */
  readonly until?: Nanos;
  /** Evidence of the injection. */
  readonly struck: readonly Evidence[];
  /** Evidence of the heal. */
  readonly healed: readonly Evidence[];
  /** Why it was not injected: for example, this world lacks a capability, or there was no node to target. */
  readonly skipped?: string;
  /** Set with `skipped` if the nodes at which it aimed were not there. */
  readonly lacked?: 'leader' | 'role';
}

/** What a fault of the network has hit, beyond its nodes. */
export interface FaultShape {
  /** For a partition into groups, which blocks both directions of every link between them. */
  readonly sides?: readonly (readonly NodeId[])[];
  /** For a fault with `between`: the names of the link's ends. If it hit one direction, `from` is the sender. */
  readonly link?: { readonly from: string; readonly to: string; readonly isOneWay: boolean };
}

/** A message between two nodes. Messages are recorded only on request, because there are many. */
export interface Message {
  readonly id: number;
  readonly from: NodeId;
  readonly to: NodeId;
  /** The `type` field of the body, if it has one. */
  readonly kind: string;
  readonly sentAt: Nanos;
  readonly receivedAt?: Nanos;
  /** Why it never arrived: `cut`, `loss`, `down`. */
  readonly lost?: string;
}

/** The protocol of a call. With `tls` and `tcp` the content is unknown, and calls are numbered. */
export type CallProtocol =
  'postgres' | 'mysql' | 'redis' | 'mongodb' | 'amqp' | 'kafka' | 'grpc' | 'http' | 'tls' | 'tcp';

/** A request from one node or helper to another, with its reply. Logins and authorization headers are never recorded. */
export interface Call {
  /** Unique in the run. Calls are recorded when they end, so neither the list nor the IDs are in order of `sentAt`. */
  readonly id: number;
  /** The caller, which opened the connection. */
  readonly from: NodeId;
  /** The callee. */
  readonly to: NodeId;
  /** The number of the connection, unique in the run. */
  readonly connection: number;
  readonly protocol: CallProtocol;
  /** The kind of request, without its values, such as `COMMIT`, `INSERT orders`, `LPUSH` or `POST /orders/:id`. */
  readonly label: string;
  /** The start of the request as text, with its values. Secrets are masked. */
  readonly request: string;
  /** The start of the reply as text. Absent if no reply was seen. */
  readonly reply?: string;
  /** The reply found nothing or changed nothing: no rows, or nil. */
  readonly isEmpty?: true;
  /** The reply was an error of the server, or had an HTTP status of 400 or more. */
  readonly isError?: true;
  /** The protocol has no reply to this request, as for an acknowledgement to a broker. `answeredAt` equals `sentAt`. */
  readonly isOneWay?: true;
  /** The callee sent the reply unasked, as a broker delivers a message. `sentAt` equals `answeredAt`. */
  readonly isPush?: true;
  /** The callee is a stub, and `to` is its host. */
  readonly isToStub?: true;
  /** When the caller sent the request. */
  readonly sentAt: Nanos;
  /** When the callee sent the reply. A fault may have kept it from the caller. */
  readonly answeredAt?: Nanos;
}

/** The note that explains why calls are missing from the history, such as a size limit. Data: a string. */
export const missingCallsNote = 'calls-missing';

/** A sample of a node's state, from the node itself or from the system's status endpoint. */
export interface Observation {
  readonly at: Nanos;
  readonly node: NodeId;
  /** What `inspect()` returned. */
  readonly state: Json;
  /** Counters and gauges by name. */
  readonly metrics: Readonly<Record<string, number>>;
  /** Present if the node considered itself leader, with the term or epoch. With `termless`, it reported none: ignore `term`. */
  readonly leads?: { readonly term: number; readonly termless?: boolean };
}

/** A lifecycle change of a node, a crash, or a note that the node recorded. */
export interface NodeEvent {
  readonly at: Nanos;
  readonly node: NodeId;
  readonly kind: 'started' | 'stopped' | 'killed' | 'power-cut' | 'paused' | 'resumed' | 'crashed' | 'note';
  /** For a note: its name, such as `leader` or `breaker`. For a crash: the error. */
  readonly name?: string;
  /** For the crash of a program: its `exitCode`, or `restartedAfterCode` if its restart policy starts it again, and what else is known of it. */
  readonly data?: Json;
}

/** The note that records a violated invariant. Data: `{ invariant, because }`. */
export const invariantNote = 'invariant-broken';

/** The note that records how a container cluster was found ready before the first operation. Data: a string. */
export const assembledNote = 'assembled';

/** The note that records that the simulator stalled a node in the middle of a handler. Data: `{ ms }`. */
export const stallNote = 'stalled';

/** The note that records what the simulator gave a program in place of the real thing. Data: the end of a sentence. */
export const substitutionNote = 'substituted';

/** The note that records a client result falsified by `--sabotage`. Data: `{ sabotage, action, key, input }`. */
export const sabotageNote = 'sabotage';

/** The note that records what did not work again after the last heal. Data: a `NoRecovery`. */
export const noRecoveryNote = 'no-recovery';

/** An action or a kind of background work that did not work on any of `nodes` for `waited`, or how a node stayed `down`. */
export type NoRecovery = { readonly nodes: readonly NodeId[]; readonly waited: Nanos } & (
  | (Requests & { readonly attempts: number; readonly error: string })
  | { readonly work: string }
  | { readonly down: string; readonly signature?: string }
);

/** The operations of one action, or only those on one key or one route. */
export type Requests = {
  readonly action: string;
  readonly key?: string;
  /** Leaves out the transactions that only read. */
  readonly writes?: true;
  /** A field of the input and its value. See `Workload.routedBy`. */
  readonly route?: { readonly field: string; readonly value: string };
};

/** The fault of the liveness phase (`Scenario.liveness`), which permanently disables all nodes outside one quorum. */
export const coreFault = 'quorum-core';

/** An entry of a fault schedule. It is plain data, so it can be stored, replayed and shrunk. */
export interface ScheduledFault {
  readonly nemesis: string;
  readonly options: JsonObject;
  /** When to inject it, from the start of the load. */
  readonly at: Nanos;
  /** Its duration. */
  readonly lasts: Nanos;
  /**
   * The random stream of its nemesis, which keeps the fault the same when others are removed.
   * Default: its index in the schedule.
   */
  readonly stream?: number;
}

/** One operation of a script, with its client and its time. */
export interface ScriptOperation extends Invocation {
  /** From the start of the load. Final reads ignore it and run once the system has settled. */
  readonly at: Nanos;
  readonly process: number;
  readonly phase: 'main' | 'final';
}

/** A fixed list of operations that replaces the workload's generator. Shrunk runs are stored and replayed as scripts. */
export interface Script {
  /** When the load ends and all faults are healed. */
  readonly duration: Nanos;
  readonly operations: readonly ScriptOperation[];
  /** The workload's own final reads follow, instead of scripted ones. */
  readonly finalReads?: true;
  /** Limits how long those watch for late effects. */
  readonly watch?: Nanos;
}

/** What an entry of `knownFailures` accepts. */
export interface KnownViolation {
  readonly anomaly?: string;
  readonly finding?: string;
}

/** Where a generated history goes on, on a fresh cluster, after a known failure has cut it short. */
export interface Continuation {
  /** The number of its first episode. */
  readonly episode: number;
  /** How much of the duration the earlier clusters have used. */
  readonly elapsed: Nanos;
}

/** How often the earlier trials of a search have had each kind of round, situation, move, hook, crash site and witness. The next prefers the rare ones. */
export type Tried = Readonly<
  Partial<Record<'rounds' | 'situations' | 'moves' | 'hooks' | 'sites' | 'witnesses', Readonly<Record<string, number>>>>
>;

/** The settings of a run that differ from its scenario. */
export interface Changes {
  readonly nodes?: number;
  readonly duration?: Nanos;
  readonly rate?: number;
  readonly concurrency?: number;
  readonly workload?: string;
  readonly stopEarly?: boolean;
  /** A generated history repeats this episode, and plays no other. */
  readonly episode?: number;
  /** The run is one of many in a search. Its seed decides how many rounds it has, and only all together must cover everything. */
  readonly isTrial?: boolean;
  /** What the earlier trials of its search had done when it began. */
  readonly tried?: Tried;
  /** The run plays shrunk steps. They may fail only with one timing, so a pass of them does not prove a fix. */
  readonly isShrunk?: boolean;
  /** The steps go on after these violations, because `knownFailures` accepts them. */
  readonly known?: readonly KnownViolation[];
  readonly continuation?: Continuation;
  /** The user chose the faults. They are in `schedule`. */
  readonly otherFaults?: boolean;
  /** The target's settings that the user chose with `--set`. */
  readonly set?: Readonly<Record<string, string | number | boolean>>;
}

/** The settings of an implementation. */
export type VariantSettings = JsonObject;

/** An image that a run used. */
export interface UsedImage {
  /** As written in the config or on the command line, such as `shop:1.4`. */
  readonly name: string;
  /** The engine's ID, such as `sha256:3f9a…`. It identifies the content even after the tag has moved. */
  readonly id: string;
  /** The nodes and helpers that started from it. Empty if only an upgrade used it. */
  readonly containers: readonly NodeId[];
  /** For a built-in system's image: the package and version that it was built from, or that it is the makers' image. */
  readonly origin?: string;
}

/** The `id` of an image in whose place a simulated static program had an empty root. */
export const emptyRootId = 'empty root';
/** Names such images, separated by commas, so that a replay leaves them out too. */
export const emptyRootVariable = 'PITCHPOLE_EMPTY_ROOT';

/** The environment variables that the Compose files or the config file read. */
export interface RecordedVariables {
  /** Those whose values cannot be a secret, or that the config lists in `publicVariables`. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The names of those that are known to hold secrets. Their values are masked wherever they appear. */
  readonly secrets?: readonly string[];
  /** The names of all others. */
  readonly unrecorded?: readonly string[];
}

/** Ends the `cpuFeatures` of a host that cannot hide its own, such as `rdrand`, from simulated programs. */
export const unmaskedCpu = '(not masked)';

/** What a real system was started from, apart from the project's files. Absent in older histories and results. */
export interface Provenance extends RecordedVariables {
  readonly images?: readonly UsedImage[];
  /** Set if the simulator ran Linux programs. A mount's `name` is its path in the container, and its `id` a digest of its files. */
  readonly linux?: {
    readonly mounts: readonly UsedImage[];
    readonly cpuFeatures: string;
    /** When the clocks started, in milliseconds since 1970, if mounted certificates are not valid on 2025-01-01. */
    readonly epochMs?: number;
  };
  /** What the simulator ran in place of an image that may hold another version, by node. */
  readonly standIns?: Readonly<Record<NodeId, string>>;
  /** The command after `--`, for a shell and without its secrets. It is only ever shown. */
  readonly suite?: string;
}

/** Describes the run. It has no date or run id, because the same seed must produce the same bytes. */
export interface HistoryHeader extends Provenance {
  /** Version of the file format. */
  readonly pitchpole: 2;
  /** The version of pitchpole that made the run. Only that one repeats it exactly. Absent before 0.14.0. */
  readonly release?: string;
  readonly target: string;
  readonly pattern?: string;
  /** The name of the test within its pattern. */
  readonly test?: string;
  /** Tells the test from another of that name, as the catalogue's pairs need. */
  readonly label?: string;
  readonly world: WorldKind;
  /** The simulator ran the real programs of a service. */
  readonly programs?: true;
  readonly seed: number;
  /** The target's settings. */
  readonly variant: VariantSettings;
  readonly nodes: readonly NodeId[];
  readonly concurrency: number;
  readonly workload: string;
  /** The workload's options, such as the consistency level to check. Absent in older histories. */
  readonly workloadOptions?: JsonObject;
  /** For a real system: the names of the run's checkers, so that `check` notices a missing one. Absent in older histories. */
  readonly checkers?: readonly string[];
  /** The model for the linearizability checker, such as `cas-register`, if the workload has one. */
  readonly model?: string;
  readonly schedule: readonly ScheduledFault[];
  /** The planned load. Absent in older histories. With `recoverWithin`, the load lasts longer and faults start later than planned. */
  readonly load?: {
    readonly duration: Nanos;
    /** Operations per second. */
    readonly rate: number;
    /** See `Scenario.recoverWithin`. */
    readonly recoverWithin?: Nanos;
    /** See `Scenario.failover`. */
    readonly failover?: true;
  };
  /** The script, if the operations were scripted rather than generated. */
  readonly script?: Script;
  /** The user's overrides of the scenario, which a replay needs. The faults are in `schedule`. */
  readonly changed?: Changes;
  /** The world that the scenario was written for, if the run was replayed in another one. */
  readonly sourceWorld?: WorldKind;
  /** Thresholds that checkers need from the target, such as `electionTimeoutMs`. */
  readonly facts?: JsonObject;
  /** The simulator also stalled nodes in the middle of handlers, at times drawn from the seed. Absent in older histories. */
  readonly stalls?: true;
  /** The workload could mix in repeated and boundary values without being asked to. Absent in older histories. */
  readonly boundaries?: true;
  /** Only in a run of a service or on containers that 0.10.0 to 0.13.0 made: 1 to 5, which tells what evidence it recorded. */
  readonly revision?: number;
}

/** The complete record of a run. Checkers and reports need nothing else. */
export interface History {
  readonly header: HistoryHeader;
  readonly operations: readonly Operation[];
  readonly faults: readonly Fault[];
  readonly observations: readonly Observation[];
  readonly events: readonly NodeEvent[];
  readonly messages: readonly Message[];
  /** The calls between the containers of a service. Absent if none were recorded. */
  readonly calls?: readonly Call[];
  /** When the run ended or, if it was cut short, the time of the last record. */
  readonly endedAt: Nanos;
  /** False if the end line is missing because pitchpole was killed. */
  readonly complete: boolean;
}

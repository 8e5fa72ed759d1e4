/** Targets (the systems under test, with their nodes, clients and patterns) and the workloads that drive them. */

import type { ClientContainer, RunningClientProgram } from '../client-program/model.ts';
import type { Nemesis } from '../faults/cluster.ts';
import type { FaultModel } from '../faults/fault-model.ts';
import type { Generator } from '../generators/generator.ts';
import type { RequestRecorder } from '../trace/trace.ts';
import type { Random } from '../util/random.ts';
import type { Configuration } from './configuration.ts';
import type { NodeFactory } from './node.ts';
import type { Pattern, Sabotage } from './pattern.ts';
import type { ContainerChanges, SystemContainer } from './stack/container.ts';
import type { Reach } from './stack/discovery.ts';
import type { DockerRedirect, RedirectOptions } from './stack/docker-calls.ts';
import type { Examiner } from './stack/examination.ts';
import type { OwnContainer, OwnFolder } from './stack/own-container.ts';
import type { ServiceProgram } from './stack/service-program.ts';
import type { ResolvedStub, Stubs } from './stack/stub.ts';
import type {
  Completion,
  History,
  Invocation,
  Json,
  JsonObject,
  Nanos,
  NodeId,
  Observation,
  VariantSettings,
  WorldKind,
} from './types.ts';
import type { Checker } from './verdict.ts';

export type {
  Control,
  DocumentCard,
  FaultPlan,
  FaultRule,
  Pattern,
  Range,
  Sabotage,
  Scenario,
  Span,
  Varied,
} from './pattern.ts';
export type { HealthCheck, Mount, SystemContainer } from './stack/container.ts';

/** The outcome of a request to a node's client port. */
export type Reply =
  /** The node replied. */
  | { readonly kind: 'answer'; readonly body: Json }
  /** The request definitely had no effect: the connection was never established. */
  | { readonly kind: 'refused'; readonly reason: string }
  /** The outcome is unknown: the request timed out, or the connection broke after it was sent. */
  | { readonly kind: 'lost'; readonly reason: string };

/** An HTTP request with a text body. The names of its headers are in lower case. */
export interface PlainRequest {
  readonly url: URL;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  readonly timeoutMs: number;
}

export interface PlainResponse {
  readonly status: number;
  readonly headers: ReadonlyMap<string, string>;
  readonly body: string;
}

/** The containers or programs of one run of a service. All connections of the run share this object. */
export interface RunningStack {
  /** The settings of each node and helper. */
  readonly containers: ReadonlyMap<NodeId, SystemContainer>;
  /** Masks the value in everything that leaves the run. */
  learnSecret(value: string): void;
  /** Runs a command in a container, and resolves to its standard output. Rejects unless it exits with 0. Containers only. */
  exec?(container: string, command: readonly string[], timeoutMs: number): Promise<string>;
  /** Containers only. */
  readonly examiner?: Examiner;
  /** The handle through which a container's data is rewound. Containers only. */
  own?(container: NodeId): OwnContainer | undefined;
  /** The handles through which the files of these containers are rewound. Containers only. */
  ownFolders?(containers: readonly NodeId[]): Promise<readonly OwnFolder[]>;
  /** Leads a command's calls of Docker to this run. Containers of a Compose project only. */
  redirectDocker?(options: RedirectOptions): DockerRedirect | undefined;
  /** Only if the service has a client program with a container. */
  readonly clientProgram?: RunningClientProgram;
  /** Whether the run's network has no way out. Containers only. */
  readonly isIsolated?: boolean;
  /** Runs code whose TCP connections may use the names and addresses of the run's network. Containers only. */
  asClient?<Result>(reach: Reach, work: () => Result): Result;
  /** What another process must use in place of a result of `Connection.address`, so that its answers can be lost. Containers only. */
  addressForProgram?(address: string): string;
  /** Whether no container with this name takes connections now. Containers only. */
  isDown?(container: string): boolean;
  /** How often a container has been started. Containers only. */
  startsOf?(container: NodeId): number;
  /** Calls `release` before the containers are removed, and waits up to 5 s for it. Containers only. */
  atEnd?(release: () => Promise<void>): void;
}

/** A client's access to the nodes, in any world. It never retries, queues or reconnects implicitly. */
export interface Connection {
  /** The number of this client's logical process. */
  readonly process: number;
  /** The node that this client is bound to. */
  readonly node: NodeId;
  /** All nodes of the cluster. */
  readonly nodes: readonly NodeId[];
  /** This client's random stream, derived from the seed. */
  readonly random: Random;
  /** Nanoseconds since the run started. */
  now(): Nanos;
  /** Runs `action` after `delay` nanoseconds, for example to back off between attempts. */
  after(delay: Nanos, action: () => void): void;
  /** Sends a request to a node's `onRequest` handler. `timeout` is in nanoseconds. Calls `done` exactly once. */
  request(node: NodeId, body: Json, timeout: Nanos, done: (reply: Reply) => void): void;
  /** The loopback `host:port` of a node's published port, or its simulated address. Services only. Default for `port`: the client port. */
  address(node: NodeId, port?: number): string;
  /** Lets `httpClient` and actions add the requests of the current operation to the trace. Services only. */
  traceRequests?(): RequestRecorder | undefined;
  /** The stubs of outside providers. Services only. */
  readonly stubs?: Stubs;
  /** Services only. */
  readonly stack?: RunningStack;
  /** Sends a request of `httpClient` or an action faster than `fetch` does, and rejects like it. Simulated services only. */
  readonly http?: (request: PlainRequest) => Promise<PlainResponse>;
  /** Waiting costs no real time, so a client can afford long timeouts. Simulated contracts of libraries only. */
  readonly skipsIdleTime?: boolean;
}

/** Performs the workload's operations against the target. */
export interface Client {
  /** Performs one operation and calls `done` exactly once. A client has one operation in flight at a time. */
  invoke(invocation: Invocation, done: (completion: Completion) => void): void;
  /** Releases the client's resources. */
  close(): void;
}

/** Creates the client of one logical process. */
export type ClientFactory = (connection: Connection, variant: VariantSettings) => Client;

/** Describes how to build a system's image on top of the Debian base image. */
export interface ImageRecipe {
  /** The image's name, and its folder under `/opt`. */
  readonly name: string;
  /** The recipe to build on, so that shared layers such as a JDK are built once. Default: the base image. */
  readonly upon?: ImageRecipe;
  /** Debian packages to install. */
  readonly packages: readonly string[];
  /** Install packages that this Debian release lacks from its backports. Default: false. */
  readonly backports?: boolean;
  /** A public image with the same contents and paths. It is used instead if it can be pulled. */
  readonly published?: string;
  /** Maven Central artifacts (`group:artifact:version`), installed with their dependencies in `/opt/<name>/libs`. */
  readonly jars?: readonly string[];
  /** conda-forge packages (`name=version`). Their programs are installed in `/opt/<name>/conda/bin`. */
  readonly conda?: readonly string[];
  /** Go commands (`package@version`), compiled into `/opt/<name>/go`. */
  readonly go?: readonly string[];
  /** PyPI wheels (`name==version`), unpacked into `/opt/<name>/wheels`. */
  readonly wheels?: readonly string[];
  /** npm packages (`name@version`), unpacked into `/opt/<name>/npm/node_modules` without running their scripts. */
  readonly npm?: readonly string[];
  /** A bash script that runs once as root in the new image, for example to initialize an empty database. */
  readonly prepare?: string;
  /**
   * The recipe for `--image <name>@<version>`, if this one takes the program from Debian. Default: this recipe, with that version
   * of its first jar, conda package, Go command, wheel or npm package.
   *
   * @example atVersion: (version) => ({ packages: [], conda: [`redis-server=${version}`] })
   */
  atVersion?(version: string): Omit<ImageRecipe, 'name'>;
  /** How `--image <repository>:<tag>` adapts the makers' own image. Default: such an image is used as it is. */
  readonly official?: OfficialImage;
}

/** The makers' image of a system. pitchpole runs it as root and without its entrypoint. */
export interface OfficialImage {
  /** Its names without a tag, such as `quay.io/coreos/etcd`. */
  readonly repositories: readonly string[];
  /** For an image without a shell: copy this statically linked program to the same path in the base image. */
  readonly program?: string;
  /** A bash script that runs once as root, for example to link the programs to the paths that the containers use. */
  readonly prepare?: string;
}

/** A real system that runs in containers, or as unmodified programs in the simulator. */
export interface System {
  /** The image to build. Without a recipe, `container` must name images that the engine has or can pull. */
  readonly image?: ImageRecipe;
  /** Additional images. Only those that a container uses are built. */
  readonly images?: readonly ImageRecipe[];
  /** One cluster saturates a small machine, so a suite never runs two at once. Default: false. */
  readonly isHeavy?: boolean;
  /** Record the calls between the containers. `defineService` turns this on. Default: false. */
  readonly recordCalls?: boolean;
  /** Write the history and the logs only when a run ends, and so all its secrets are known. `suite` turns this on. Default: false. */
  readonly holdsOutput?: boolean;
  /** Give the containers no name server for anything outside the run, and no address of `--allow-address`. Default: false. */
  readonly isolated?: boolean;
  /** Answer in place of outside providers. If this is set, even to an empty list, the run notes the hosts that have none. */
  readonly stubs?: readonly ResolvedStub[];
  /** Describes a node's container. Node IDs are also the host names on the private network. */
  container(node: NodeId, nodes: readonly NodeId[], variant: VariantSettings): SystemContainer;
  /** `defineService` sets this from `upgrade` and `newMember`. */
  readonly changes?: ContainerChanges;
  /** Supporting containers by host name, such as a database. They receive no faults and must stay up. */
  helpers?(nodes: readonly NodeId[], variant: VariantSettings): Readonly<Record<string, SystemContainer>>;
  /** `defineService` sets this from a `clientProgram` with a `container`. */
  readonly clientProgram?: ClientContainer;
  /** `defineService` sets this from `groups`. The first keeps the data. */
  readonly groups?: readonly { readonly name: string; readonly nodes: readonly NodeId[] }[];
  /** The service promises to survive a power loss, so the simulator runs its database servers from their images if it can. */
  readonly survivesPowerLoss?: boolean;
  /** What the simulator runs in place of a container, by service name. Default: what the container's settings imply. */
  programs?(variant: VariantSettings): Readonly<Record<string, ServiceProgram>>;
  /**
   * Fetches a node's state from its loopback address, and rejects if the node does not answer. Without it, the harness
   * only knows whether a node is ready.
   */
  inspect?(address: string, node: NodeId): Promise<Json>;
  /** Whether a node is ready. The run starts when all are. Default: the health check, or else an open port. */
  ready?(address: string): Promise<boolean>;
  /**
   * Forms the cluster and verifies that the nodes work together, for example by writing to the primary and reading from
   * every replica. Called repeatedly once all nodes are ready, until it returns a description of the proof. The run then
   * starts, and the report quotes the description. `addresses` has each node's loopback address. In containers,
   * `addressOf` gives that of its other ports.
   */
  assemble?(
    addresses: Readonly<Record<NodeId, string>>,
    variant: VariantSettings,
    addressOf?: (node: NodeId, port: number) => string,
  ): Promise<string | undefined>;
  /** Runs an operator command on a node, such as a promotion, and returns the result. Rejects if it failed. */
  control?(address: string, command: JsonObject): Promise<Json>;
}

/** Checks properties that must hold across all nodes at all times. Created once per run. */
export interface Invariants {
  /**
   * Called after each simulator event with the state of the affected node (`Node.inspect`), which it must not modify.
   * Returns a violation if there is one.
   */
  see(node: NodeId, state: Json): Violation | undefined;
}

/** A broken invariant or protocol rule. */
export interface Violation {
  /** The standard name, such as `election-safety`. Also used as the name of the anomaly. */
  readonly name: string;
  /** One sentence with the values involved, without a final period. */
  readonly because: string;
  /** It concerns synced data, so it is tolerated on a node whose disk was wiped or corrupted. Default: false. */
  readonly onDisk?: boolean;
}

/** Describes how to change the members of a running cluster through a node's client port. */
export interface Membership {
  /** The initial members. The other nodes are spares. */
  first(nodes: readonly NodeId[], variant: VariantSettings): readonly NodeId[];
  /** Builds the request that adds or removes `node`. */
  request(move: 'join' | 'leave', node: NodeId): Json;
  /** Interprets the reply. `done` means that the change is committed, and `because` explains a failure. */
  answer(body: Json): { readonly done: boolean; readonly because: string };
  /** Reads the committed membership from a node's state, if known. Later memberships have a higher version. */
  shown(state: Json): { readonly members: readonly NodeId[]; readonly version: number } | undefined;
}

/**
 * Work that no client waits for, such as replication or compaction. If a node did some of it during a run, it must do
 * more after the last heal, while the load goes on. Otherwise the run fails with `no-recovery`.
 *
 * @example { name: 'replication', progress: ({ metrics }) => metrics.applied_index }
 */
export interface BackgroundWork {
  /** A noun for the verdict: "replication did not resume on n2". */
  readonly name: string;
  /** Reads a number that grows as the work is done. A restart may reset it. Returns `undefined` if the node has none. */
  progress(observation: Observation): number | undefined;
  /** The work may move to another node, as a leader's does. Default: false. */
  readonly anyNode?: boolean;
}

/** Options of `Target.download`. */
export interface DownloadOptions {
  /** Receives a line for each download that starts. */
  progress?(text: string): void;
  /** Aborts the download. */
  readonly signal?: AbortSignal | undefined;
}

/** A system under test. Create one with `defineTarget` or `defineService`. */
export interface Target {
  /** The name used on the command line and in reports. */
  readonly name: string;
  /**
   * `mechanism`: node code written against `Environment`. `library`: an npm package inside such nodes. `system`: a real
   * program.
   */
  readonly kind: 'mechanism' | 'system' | 'library';
  /** A short label for the report, such as `P5`. */
  readonly label?: string;
  /** The worlds that the target can run in. */
  readonly worlds: readonly WorldKind[];
  /** Returns the command that installs missing dependencies, or `undefined` if none are missing. */
  install?(): string | undefined;
  /** Downloads what a run with these settings needs, unless it is cached. Such a target only runs if it is selected. */
  download?(variant: VariantSettings, options: DownloadOptions): Promise<void>;
  /** Why the target has never been run. Shown by `list` and `doctor`. Such a target only runs if selected by name. */
  readonly untested?: string;
  /** Returns the ID and role of each node in a cluster of `count` nodes. */
  roles(count: number): Readonly<Record<NodeId, string>>;
  /** The cluster size, unless the scenario or `--nodes` sets one. */
  readonly defaultNodes: number;
  /** Builds the tests again for another number of nodes. `defineService` provides it, because a contract plans for its nodes. */
  withNodes?(count: number): Pick<Target, 'patterns' | 'optionalPatterns' | 'workloads' | 'clients'>;
  /** The role of the nodes that accept client requests. Default: all nodes do. */
  readonly clientRole?: string;
  /** All settings, with the values under which the target is correct. */
  readonly reference: VariantSettings;
  /** `--set` may name settings that are not in `reference`. They go to the package under test as its options. */
  readonly passesSettingsOn?: boolean;
  /** The node code of a mechanism or library. */
  readonly node?: NodeFactory;
  /** The containers of a real system. */
  readonly system?: System;
  /** How a real system takes a user's configuration files. Without it, `--system-config` is refused. */
  readonly configuration?: Configuration;
  /** A client for each supported workload, by workload name. */
  readonly clients: Readonly<Record<string, ClientFactory>>;
  /** Runs once when the containers are ready, before the load of `workload` and before the run's clock starts. */
  prepare?(connection: Connection, workload: string): Promise<void>;
  /** Returns the term if a node's state shows that it considers itself the leader. */
  leads?(state: Json): Observation['leads'];
  /** Returns how far a node with this state has got in the replicated log. */
  progress?(state: Json): number | undefined;
  /**
   * Whether a node that lost its data has caught up with the others, given the state of each. Without it, a wiped node
   * counts as missing its data for the rest of the run.
   */
  hasCaughtUp?(state: Json, others: readonly Json[]): boolean;
  /** Work that must resume after the faults are healed, in addition to the clients' operations. Default: none. */
  readonly backgroundWork?: readonly BackgroundWork[];
  /** How nodes join and leave. Default: all nodes are members for the whole run. */
  readonly membership?: Membership;
  /** Creates the invariants for one run. The scenario must include the `invariants` checker. */
  invariants?(): Invariants;
  /**
   * The faults that the target must tolerate, which the generated pattern `<target>/fault-matrix` injects at every role in the
   * simulator. `{ excludes: [] }` allows all. Default: for each scenario, the kinds of fault that it injects itself.
   */
  readonly faultModel?: FaultModel;
  /** Thresholds that checkers need, such as `electionTimeoutMs`. */
  facts?(variant: VariantSettings): JsonObject;
  /**
   * Nemeses specific to this target. Like the built-in ones, they are available by name in scenarios, in fault plans
   * and on the command line.
   */
  readonly nemeses?: readonly Nemesis[];
  /** Workloads specific to this target. */
  readonly workloads?: readonly Workload[];
  /** Checker factories specific to this target, by name. */
  readonly checkers?: Readonly<Record<string, (options: never) => Checker>>;
  /** The failure patterns to test. */
  readonly patterns: readonly Pattern[];
  /** Patterns that run only if they are named. `defineService` puts its crash points here. Default: none. */
  readonly optionalPatterns?: readonly Pattern[];
}

/** The parameters of a run that a workload's generators receive. */
export interface WorkloadPlan {
  /** How long the load runs, in nanoseconds. */
  readonly duration: Nanos;
  /** Operations per second, across all clients. */
  readonly rate: number;
  /** The workload's random stream, derived from the seed. */
  readonly random: Random;
  /** All nodes of the cluster. */
  readonly nodes: readonly NodeId[];
  /** The role of each node. */
  readonly roles: Readonly<Record<NodeId, string>>;
  /** The scenario's workload options. */
  readonly options: JsonObject;
  /** The run has checkers that may rely on unique, positive values, so a workload should not repeat values unless asked to. */
  readonly needsUniqueValues?: boolean;
  /** A checker looks for lost writes in the final reads, so a workload should not overwrite all that a crash may have lost. */
  readonly checksLosses?: boolean;
  /** Faults come after only a few operations, as in a search, so a workload should never overwrite the first key that it has written. */
  readonly keepsFirstWrite?: boolean;
  /** Returns the history so far, for final reads that continue until they have seen every write. */
  readonly soFar?: () => History;
}

/** How an action affects stored state. A `repeatable-write` is idempotent, like adding to a set. */
export type Effect = 'read' | 'write' | 'repeatable-write' | 'none';

/** The operations that clients perform and the properties that must hold, independent of the target. */
export interface Workload {
  /** The name used in scenarios, in `Target.clients` and on the command line. */
  readonly name: string;
  /** A one-line description for `pitchpole list`. */
  readonly about: string;
  /** The model for the linearizability checker and `pitchpole check`, such as `cas-register`. */
  readonly model?: string;
  /** Generates the main load. The harness stops it after `plan.duration`. */
  generator(plan: WorkloadPlan): Generator;
  /**
   * Set this if the generator honors its context's `skew`. `count` returns the number of keys in use at a time, and
   * `of` returns the keys that an operation accesses.
   */
  readonly keys?: { count(plan: WorkloadPlan): number; of(invocation: Invocation): readonly string[] };
  /**
   * A string field of the input that selects the backend of an operation, such as a dependency or a region. After the last heal,
   * an action must succeed again for each value for which it once did. At most five values are checked per action.
   */
  readonly routedBy?: string;
  /**
   * The effect of each action, for `--sabotage`. Use `none` for a read that is allowed to be stale. Default: inferred
   * from the action's name (`read`, `get`, `write`, `add` and so on).
   */
  readonly effects?: Readonly<Record<string, Effect>>;
  /** The kinds of `--sabotage` that make sense for this workload. Default: all. */
  readonly sabotages?: readonly Sabotage[];
  /** How many operations at the start the checkers rely on, such as reads of the initial state. Shrinking keeps them. Default: 0. */
  readonly opening?: number;
  /** Generates the final reads, which run after all faults are healed and the cluster has settled. */
  final?(plan: WorkloadPlan): Generator;
  /** How long the final reads may take in addition to the usual limit of about a minute, in nanoseconds. Default: 0. */
  readonly finalTimeout?: Nanos;
  /** Returns the checkers for this workload's histories, given the workload options. */
  checkers(options: JsonObject): readonly Checker[];
}

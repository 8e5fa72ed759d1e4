/**
 * What is put to the test: a target with its nodes, clients and failure patterns, and the workloads that drive it.
 */

import type { Nemesis } from '../faults/cluster.ts';
import type { Generator } from '../generators/generator.ts';
import type { Random } from '../util/random.ts';
import type { SystemContainer } from './container.ts';
import type { NodeFactory } from './node.ts';
import type { FailurePattern } from './pattern.ts';
import type {
  Completion,
  History,
  Invocation,
  Json,
  JsonObject,
  Nanos,
  NodeId,
  VariantSettings,
  WorldKind,
} from './types.ts';
import type { Checker } from './verdict.ts';

export type { HealthCheck, Mount, SystemContainer } from './container.ts';
export type {
  Claim,
  Control,
  Documentation,
  DocumentCard,
  FailurePattern,
  FaultPlan,
  FaultRule,
  Flaw,
  Range,
  Resolution,
  Sabotage,
  Scenario,
  ShownRuns,
  Signal,
  Span,
  Varied,
} from './pattern.ts';
export { flawOf, isExpected } from './pattern.ts';

/** What a request to a node's client port came to. */
export type Reply =
  | { readonly kind: 'answer'; readonly body: Json }
  /** Certainly not performed: nothing listened, the connection was never made. */
  | { readonly kind: 'refused'; readonly reason: string }
  /** Nobody knows: no answer in time, the connection broke after the request was sent. */
  | { readonly kind: 'lost'; readonly reason: string };

/** A client's way to the nodes; the same in both worlds. Nothing retries, queues or reconnects in silence behind it. */
export interface Connection {
  /** The logical process that this client serves. */
  readonly process: number;
  /** The node it is bound to. */
  readonly node: NodeId;
  readonly nodes: readonly NodeId[];
  readonly random: Random;
  now(): Nanos;
  /** Runs `action` after a delay; for clients that wait between attempts. */
  after(delay: Nanos, action: () => void): void;
  /** Asks a node of one of our mechanisms (its `onRequest`); `done` runs exactly once. */
  request(node: NodeId, body: Json, timeout: Nanos, done: (reply: Reply) => void): void;
  /** `host:port` on the loopback interface of a published port; containers only. */
  address(node: NodeId, port?: number): string;
}

export interface Client {
  /** Carries one operation; `done` runs exactly once. One operation at a time. */
  invoke(invocation: Invocation, done: (completion: Completion) => void): void;
  close(): void;
}

export type ClientFactory = (connection: Connection, variant: VariantSettings) => Client;

/** How the image of a system is made: Debian packages, and what else it needs, upon the base image. */
export interface ImageRecipe {
  readonly name: string;
  /** In place of the base image: what several have in common, such as a JDK, is made and stored once. */
  readonly upon?: ImageRecipe;
  readonly packages: readonly string[];
  /** Packages that this release of Debian lacks are taken from its backports. */
  readonly backports?: boolean;
  /** An image of others that has the same in the same places: taken instead, where a registry gives it. */
  readonly published?: string;
  /** What Maven Central has, as `group:artifact:version`: with all that they need they are in `/opt/<name>/libs`. */
  readonly jars?: readonly string[];
  /** Packages of conda-forge, as `name=version`: their programs are in `/opt/<name>/conda/bin`. */
  readonly conda?: readonly string[];
  /** Commands in Go, as `package@version`: compiled into `/opt/<name>/go`. */
  readonly go?: readonly string[];
  /** Wheels of PyPI, as `name==version`: unpacked into `/opt/<name>/wheels`. */
  readonly wheels?: readonly string[];
  /** Packages of npm, as `name@version`: unpacked into `/opt/<name>/npm/node_modules`; their scripts are not run. */
  readonly npm?: readonly string[];
  /** For bash, as root: run once in the new image, such as to make an empty database with which every run begins. */
  readonly prepare?: string;
}

export interface System {
  /** Where an image has to be made for it. Without a recipe `container` names images that the engine has or can pull. */
  readonly image?: ImageRecipe;
  /** More of them, where its containers run from several. Only those are made that a container names. */
  readonly images?: readonly ImageRecipe[];
  /** One cluster keeps a small machine busy, as several JVMs do: a suite never runs two such at once. */
  readonly isHeavy?: boolean;
  /** `addresses` are the nodes' host names on the private network. */
  container(node: NodeId, nodes: readonly NodeId[], variant: VariantSettings): SystemContainer;
  /** Containers beside the nodes, by their host names, such as a database. No fault is aimed at them, and they have to live. */
  helpers?(nodes: readonly NodeId[], variant: VariantSettings): Readonly<Record<string, SystemContainer>>;
  /**
   * Asks one node for its state through its loopback address; throws or rejects where it does not answer. Without it nothing is
   * known of a node but whether it serves.
   */
  inspect?(address: string, node: NodeId): Promise<Json>;
  /** True when the node serves: the run begins when all do. Without it the container's health check says so, or its open port. */
  ready?(address: string): Promise<boolean>;
  /**
   * Asked again and again once every node serves, until it says by what it is seen that they work together, such as a value that was
   * written at the primary and read at every replica. The run begins then, and the report quotes it. It may do what that takes, as
   * joining nodes into a cluster. `addresses` are on loopback, by node.
   */
  assemble?(addresses: Readonly<Record<NodeId, string>>, variant: VariantSettings): Promise<string | undefined>;
  /** Carries out an operator's command at one node, such as a promotion, and returns what came of it; rejects where it was not done. */
  control?(address: string, command: JsonObject): Promise<Json>;
}

/** What must hold over all nodes at every moment, whatever the load; made anew for each run. */
export interface Invariants {
  /**
   * Told after each event of the simulator what the node in question shows of itself (`Node.inspect`, not to be changed).
   * Says what is broken, where something is.
   */
  see(node: NodeId, state: Json): Violation | undefined;
}

export interface Violation {
  /** From the literature, such as `election-safety`: it is the anomaly's name too. */
  readonly name: string;
  /** One sentence with the values, without a full stop. */
  readonly because: string;
  /** It is about what was synced: a node whose data was taken or damaged before is excused. */
  readonly onDisk?: boolean;
}

/** How the members of a running cluster are changed, by requests to a node's client port. */
export interface Membership {
  /** With whom a cluster of these nodes begins; the others are spares. */
  first(nodes: readonly NodeId[], variant: VariantSettings): readonly NodeId[];
  request(move: 'join' | 'leave', node: NodeId): Json;
  /** What came of a request. Done means committed. */
  answer(body: Json): { readonly done: boolean; readonly because: string };
  /** Of an inspection: the members in force there, where that is known to be committed. Later ones have a higher version. */
  shown(state: Json): { readonly members: readonly NodeId[]; readonly version: number } | undefined;
}

export interface Target {
  readonly name: string;
  /** `library`: one of npm, in nodes of ours. */
  readonly kind: 'mechanism' | 'system' | 'library';
  /** `P5` on the card. */
  readonly label?: string;
  readonly worlds: readonly WorldKind[];
  /** The command that installs what its nodes need and is not there; undefined where nothing is missing. */
  install?(): string | undefined;
  /** Why its authors have never run it. `list` and `doctor` say so, and it runs only where it is named. */
  readonly untested?: string;
  /** Node ids and what each is for, for a cluster of `count`. */
  roles(count: number): Readonly<Record<NodeId, string>>;
  readonly defaultNodes: number;
  /** Where not every node takes requests of clients: the role of those that do. */
  readonly clientRole?: string;
  /** All switches and settings of the reference, with the values that make it correct. */
  readonly reference: VariantSettings;
  /** A mechanism has a node factory, a system a container. */
  readonly node?: NodeFactory;
  readonly system?: System;
  /** By workload name. */
  readonly clients: Readonly<Record<string, ClientFactory>>;
  /** Reads from an inspection whether the node believes itself primary, and of which term. */
  leads?(state: Json): { readonly term: number } | undefined;
  /**
   * Whether a node that lost its data has again what the others have, by what all say of themselves. Without it a machine that was
   * wiped is never taken for whole again in a run.
   */
  hasCaughtUp?(state: Json, others: readonly Json[]): boolean;
  /** Where nodes can join and leave; without it everybody is a member from the beginning to the end. */
  readonly membership?: Membership;
  /** See `checkers/coordination/invariants.ts`, which has to be among the scenario's checkers. */
  invariants?(): Invariants;
  /** What a suite of all its patterns must reach: names given to `Environment.mark`, and in how many runs of the fixed variants. */
  readonly marks?: Readonly<Record<string, number>>;
  /** Thresholds that checkers need, such as `electionTimeoutMs`. */
  facts?(variant: VariantSettings): JsonObject;
  /**
   * Faults, workloads and checkers that only make sense for this target. They are known by their names wherever the general
   * ones are: in scenarios, in fault plans, on the command line.
   */
  readonly nemeses?: readonly Nemesis[];
  readonly workloads?: readonly Workload[];
  readonly checkers?: Readonly<Record<string, (options: never) => Checker>>;
  readonly patterns: readonly FailurePattern[];
}

export interface WorkloadPlan {
  readonly duration: Nanos;
  /** Operations per second over all clients. */
  readonly rate: number;
  readonly random: Random;
  readonly nodes: readonly NodeId[];
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly options: JsonObject;
  /** What has happened until now, for last reads that go on until they have found all of it. */
  readonly soFar?: () => History;
}

/** What an action does to what is kept; `repeatable-write`: doing it twice is as good as once, as of adding to a set. */
export type Effect = 'read' | 'write' | 'repeatable-write' | 'none';

/** What clients do, and what must hold of it whatever the target. */
export interface Workload {
  readonly name: string;
  readonly about: string;
  /** For the linearizability checker, and for `pitchpole check` on the stored file. */
  readonly model?: string;
  /** The load; the harness ends it at `duration`. */
  generator(plan: WorkloadPlan): Generator;
  /**
   * Where it draws its keys as the context's `skew` says, if that says anything: how many are in use at a time, and which
   * of them an operation asks for.
   */
  readonly keys?: { count(plan: WorkloadPlan): number; of(invocation: Invocation): readonly string[] };
  /**
   * By action, for `--sabotage`, where its name (`read`, `get`, `write`, `add` …) does not say it. A read that may be old where nothing
   * else is promised is `none`.
   */
  readonly effects?: Readonly<Record<string, Effect>>;
  /** Reads after all is healed and quiet. */
  final?(plan: WorkloadPlan): Generator;
  checkers(options: JsonObject): readonly Checker[];
}

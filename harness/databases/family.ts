/**
 * What pitchpole knows of one family of databases: how to tell it by its protocol, what to ask it, how to write to it, and which of its
 * settings govern what. The families themselves are in `targets/systems`.
 */
import type { ConnectionOptions } from 'node:tls';
import type { Advice } from '../core/costs/advice.ts';
import type { AdviceByTopic, Behavior } from '../core/model/database.ts';
import type { ExaminedProcess, TextFile } from '../core/model/stack/examination.ts';
import type { NodeId } from '../core/model/types.ts';

/** The name of all that the tests create: a table, a topic, a stream, or the prefix of keys. */
export const ownName = 'pitchpole_numbers';

export interface Family<Facts = unknown> {
  /** Such as `redis`. It names the tests of a cluster, unless its plan has another name. */
  readonly name: string;
  /** For a person: `Redis and Valkey`. */
  readonly title: string;
  /** Those of its clients first, and then those of its status ports. */
  readonly protocols: Readonly<Record<string, Protocol>>;
  /** The npm packages that it needs. A simulated run cannot load any, so they are loaded before. */
  readonly drivers: readonly string[];
  /** The users that are tried first. An empty name stands for none. */
  readonly usualUsers: readonly string[];
  /** Whether a login has a database or a virtual host. Default: false, and it ignores that part. */
  readonly hasDatabases?: boolean;
  /** The values that `--writes` may have, by name. */
  readonly writeOptions: Readonly<Record<string, WriteOption>>;
  /** The setting that says where its data is. */
  readonly dataSetting: string;
  /**
   * Any other error than these means that the server is not ready.
   *
   * @throws LoginRefused if another login or certificate may do
   * @throws Refusal if it cannot be tested. The message continues a sentence that begins with its container.
   */
  describe(endpoint: Endpoint): Promise<Description<Facts>>;
  /** Says what a cluster lacks before it can be tested, as a clause. Undefined once it is complete. */
  findGap(cluster: readonly Described<Facts>[]): string | undefined;
  /** Opens one connection. It neither retries a request nor follows the cluster to another server. */
  connect(endpoint: Endpoint, options: SessionOptions): Promise<Session>;
  /** The folders that hold the data of this server, with that of its log first. It has just stored a write. */
  dataFoldersOf(server: ExaminedProcess): readonly string[];
  /** It gets a complete cluster, in which the set exists. */
  plan(cluster: readonly Instance<Facts>[], writes: Writes): Plan;
}

export interface Protocol {
  /** Such a port is asked for this protocol first. */
  readonly usualPorts: readonly number[];
  /** Whether a connection begins in plain text, and turns to TLS on request. Default: TLS comes first, if at all. */
  readonly upgradesToTls?: boolean;
  /** Needs no login, and changes nothing. */
  answers(port: Port): Promise<boolean>;
}

export interface WriteOption {
  readonly accepts: RegExp;
  /** Completes "Give …". */
  readonly expected: string;
}

/** The values of `--writes` that apply to a family. */
export type Writes = Readonly<Record<string, string>>;

export interface Port {
  readonly host: string;
  readonly port: number;
  readonly tls?: ConnectionOptions | undefined;
}

/** All that a driver needs to connect. */
export interface Entrance extends Port {
  readonly login: Login;
}

export interface Endpoint extends Entrance {
  /** A key of `Family.protocols`. */
  readonly protocol: string;
}

export interface Login {
  /** Each is empty if there is none. */
  readonly user: string;
  readonly password: string;
  /** Also a virtual host. Default: the family's choice. */
  readonly database?: string | undefined;
}

export const noLogin: Login = { user: '', password: '' };

export class LoginRefused extends Error {}

/** The user and the password may be right. */
export class DatabaseRefused extends LoginRefused {}

/**
 * `member` keeps the data. `coordinator` only helps to decide who leads. A `router` is a coordinator that also tells clients where to
 * write, as a Sentinel does. `gateway` passes their requests on, and `status` is a port that only says how a server is.
 */
export type Kind = 'member' | 'coordinator' | 'router' | 'gateway' | 'status';

/** What a server says about itself on one port. */
export interface Description<Facts> {
  /** Such as `Valkey 9.1.0`. */
  readonly product: string;
  readonly kind: Kind;
  /** The same on each port of this server, also through a proxy. A server that has no such name gives that of its cluster. */
  readonly id: string;
  /** Two servers are of one cluster if they share any. */
  readonly clusterKeys: readonly string[];
  /** Whether it would take an application's write, or pass it on. */
  readonly takesWrites: boolean;
  readonly facts: Facts;
}

export interface Described<Facts> extends Description<Facts> {
  readonly node: NodeId;
}

export interface Instance<Facts> extends Described<Facts> {
  /** The process that listens on the port. */
  readonly server: ExaminedProcess;
  /** The files that its container mounts or names, for the settings that a server does not tell. */
  readonly files: readonly TextFile[];
  /** The command lines of its container. */
  readonly commands: readonly string[];
  /** Whether the file gives its container a `hostname`. Otherwise each new one has another. */
  readonly hasHostname: boolean;
  /** Whether its container is started again if it exits. */
  readonly restarts: boolean;
}

export interface SessionOptions {
  readonly writes: Writes;
  readonly kind: Kind;
  /** The number of members. */
  readonly size: number;
  /** For a `router`: what the servers to which it leads want of a client. */
  readonly ofMembers?: Pick<Endpoint, 'login' | 'tls'>;
}

/** The data is one set of numbers. */
export interface Session {
  /** Creates it unless it exists. */
  prepare(): Promise<unknown>;
  /** Resolves when the server has acknowledged it. */
  add(value: number): Promise<unknown>;
  /** Returns all acknowledged numbers. It is called at the leader, if there is one. */
  read(): Promise<readonly number[]>;
  /** Returns what this member has itself, or null if it is not meant to have a copy. Needed with `hasCopies`. */
  readCopy?(): Promise<readonly number[] | null>;
  /** Whether this member leads the set. Without `leaderName`, it only shows that the member answers. */
  leads(): Promise<boolean>;
  /** Makes this follower a leader that needs no other member. Needed for a manual failover. */
  promote?(): Promise<unknown>;
  /** Also ends the requests in progress. */
  close(): void;
}

export interface Plan extends Behavior {
  /** Default: that of the family. */
  readonly name?: string;
  /** Such as `a primary and 2 replicas`. Coordinators and proxies are added. */
  readonly topology: string;
  /** How the clients write, as a clause. */
  readonly writing: string;
  /** What they must ask for to write as the application does. Default: the values of `--writes`. */
  readonly writes?: Writes;
  /** What it calls its own coordinators, and how many of them it needs. Default for `quorum`: a majority. */
  readonly coordinators?: { readonly name: string; readonly quorum?: number };
  /** Whether it keeps its state in another database, such as etcd, if its members connect to one. Default: false. */
  readonly usesStore?: boolean;
  /** Only what applies to the present values. */
  readonly advice: AdviceByTopic<Remedy>;
}

export interface Remedy extends Pick<Advice, 'remedy' | 'price'> {
  readonly setting?: {
    readonly name: string;
    readonly value: string;
    /** Other names under which a file may set it. Case, and the difference between `-`, `_` and `.`, do not matter. */
    readonly spellings?: readonly string[];
  };
}

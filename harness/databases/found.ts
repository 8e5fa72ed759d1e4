/** What a survey has found in a stack. It is plain data, so that worker threads can get it. It has passwords, so it is never stored. */
import type { DatabaseLayout } from '../core/model/database.ts';
import type { NodeId } from '../core/model/types.ts';
import type { Kind, Login, Writes } from './family.ts';

export interface Survey {
  readonly databases: readonly FoundDatabase[];
  /** The containers that have run once, and exited with code 0. */
  readonly jobs: readonly NodeId[];
  /** The other containers that belong to no database, each with what was seen of it. */
  readonly others: Readonly<Record<NodeId, string>>;
}

export interface FoundDatabase {
  /** The first part of the IDs of its tests. */
  readonly name: string;
  readonly family: string;
  /** Such as `Redis 7.0.15`. */
  readonly product: string;
  readonly topology: string;
  readonly writes: Writes;
  /** How the clients write, as a clause. */
  readonly writing: string;
  readonly layout: DatabaseLayout;
  /** The ports of its own servers, and those of its proxies. */
  readonly ports: readonly FoundPort[];
  /** The port that shows whether a node is up, for each member, coordinator and proxy. */
  readonly mainPorts: Readonly<Record<NodeId, number>>;
  /** Where the data of each member and coordinator is. */
  readonly storage: Readonly<Record<NodeId, Storage>>;
}

export interface FoundPort extends Access {
  readonly node: NodeId;
  readonly port: number;
  readonly protocol: string;
  /** A proxy is a `gateway` here. */
  readonly kind: Kind;
  readonly isProxy: boolean;
}

/** What a port wants of a client. */
export interface Access {
  readonly login: Login;
  /** Absent for plain text. */
  readonly tls?: { readonly identity?: Identity | undefined } | undefined;
}

/** The paths of a client's certificate and key. A job may make new ones at each start, so each run reads them. */
export interface Identity {
  /** The container that has them. Absent for files of this machine. */
  readonly node?: NodeId;
  readonly certificate: string;
  readonly key: string;
}

export interface Storage {
  readonly folders: readonly string[];
  /** Those that are on none of the volumes that the file names. */
  readonly unkept: readonly string[];
  /** The folder at which a disk that can lose power is mounted. Absent if there is none for it. */
  readonly disk?: string | undefined;
}

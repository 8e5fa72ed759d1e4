/** The simulator's share of one running container: what its system calls work on. */
import type { Random } from '#harness/core/util/random';
import type { MappedCode } from '../native/gdb.ts';
import type { Machine } from '../programs/machine.ts';
import type { Breakpoints } from './coverage/breakpoints.ts';
import type { Inode } from './files/inode.ts';
import type { Listings } from './files/listings.ts';
import type { Locks } from './files/locks.ts';
import type { Mappings } from './files/mappings.ts';
import type { OpenFiles } from './files/open-files.ts';
import type { Permits } from './files/permits.ts';
import type { Tree } from './files/tree.ts';
import type { Gaps } from './gaps.ts';
import type { Link } from './link/link.ts';
import type { CommandType } from './link/protocol.ts';
import type { LinuxOptions } from './options.ts';

export interface System {
  readonly machine: Machine;
  readonly options: LinuxOptions;
  readonly cpus: number;
  /** False if programs see the features of the real processor. */
  readonly masksCpu: boolean;
  readonly link: Link;
  readonly gaps: Gaps;
  readonly tree: Tree;
  readonly files: OpenFiles;
  readonly mappings: Mappings;
  readonly locks: Locks;
  readonly permits: Permits;
  readonly listings: Listings;
  /** Only in a trial of a search. */
  readonly breakpoints: Breakpoints | undefined;
  readonly processes: ReadonlyMap<number, Process>;
  /** Queues an event for the kernel, and lets it run. */
  post(type: CommandType, values: readonly number[], bytes?: Uint8Array): void;
}

/** A child starts with a copy of this. The kernel has the rest: threads, descriptors, signals and memory. */
export interface Process {
  readonly id: number;
  /** It is the container's health check, or was started by that. */
  readonly isOfHealthCheck: boolean;
  workingFolder: Inode;
  umask: number;
  /** The effective IDs. */
  uid: number;
  gid: number;
  realUid: number;
  realGid: number;
  savedUid: number;
  savedGid: number;
  groups: readonly number[];
  /** Whether it may change its IDs although it is no longer root. */
  keepsCapabilities: boolean;
  /** The soft and hard values that the program has set, by resource. */
  limits: Readonly<Record<number, Uint8Array>>;
  /** What it has set without any effect, such as its priority, by name. */
  settings: Readonly<Record<string, number>>;
  /** Of its first thread, in bytes. */
  stackSize: number;
  executable: string;
  /** Its program first, and then its libraries. */
  code: readonly MappedCode[];
  /** Of its main thread, in at most 15 bytes. */
  name: string;
  args: readonly string[];
  /** The address of the first of them, which a program may overwrite with a title. */
  titleAddress: number;
  environment: readonly string[];
  /** The vector of getauxval(3). */
  auxiliary: Uint8Array;
  /** On the monotonic clock. */
  readonly startedAt: number;
}

export const randomBytes = (random: Random, size: number): Uint8Array =>
  new Uint8Array(size).map(() => random.int(0, 255));

export const memorySize = 4 * 2 ** 30;

/** The Linux version by which programs choose their system calls. It is older than `clone3` and `pidfd_open`. */
export const kernelRelease = '5.2.0';

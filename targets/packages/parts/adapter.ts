/**
 * An adapter describes an npm package and connects it to one of four workloads. Its functions run inside the simulated
 * processes, so it may import only types and Node's own modules.
 */

export type Adapter = QueueAdapter | LockAdapter | ClientAdapter | FileAdapter;

interface Package {
  /** The name on npm. */
  readonly name: string;
  /** The version to test if the user sets none. */
  readonly version: string;
  /** Other packages that the adapter loads, with their versions. Each is also a setting. */
  readonly peers?: Readonly<Record<string, string>>;
  readonly server?: 'postgres' | 'redis';
  /** Documented options of the package. Each run draws one value of each from its seed. */
  readonly options?: Readonly<Record<string, readonly (string | number | boolean)[]>>;
  /** The package ends its process on errors of the server, so it needs a supervisor. Otherwise any exit fails the run. */
  readonly needsRestarts?: boolean;
  readonly bugs?: readonly PublishedBug[];
}

/** It has no faults or options of its own: the general workload must find it. */
export interface PublishedBug {
  /** The last part of the pattern's ID. */
  readonly name: string;
  readonly about: string;
  /** The URL of the issue, pull request or commit. */
  readonly source: string;
  readonly buggy: string;
  readonly fixed: string;
  /** The anomalies that count as finding it. */
  readonly expect: readonly string[];
  /** Leaves out the faults, for a bug that needs none and whose fixed version fails under them for another reason. */
  readonly withoutFaults?: boolean;
}

export interface Context {
  /** Requires the package under test, or one of its peers or dependencies. */
  load<Module>(name: string): Module;
  /** The server's host name. It listens on its standard port. PostgreSQL trusts the user `postgres`. */
  readonly host: string;
  /** The values that this run drew from `Package.options`, and any other that `--set` gives. All go to the package. */
  readonly options: Readonly<Record<string, string | number | boolean>>;
}

export interface Job {
  readonly id: string;
  /** The job must not start for this long. */
  readonly delayMs: number;
  readonly workMs: number;
}

export interface QueueAdapter extends Package {
  readonly workload: 'job-queue';
  /** Returns a function that resolves once the queue has accepted a job. */
  produce(context: Context): Promise<(job: Job) => Promise<unknown>>;
  /** Starts a worker. Jobs must be retried if `work` rejects or if their worker dies. */
  consume(context: Context, work: (job: Job) => Promise<void>): Promise<void>;
}

export interface HeldLock {
  /** Waits until the package has had the chance to notice a loss, and returns whether it reports the lock as held. */
  confirm(): Promise<boolean>;
  release(): Promise<void>;
}

export interface LockAdapter extends Package {
  readonly workload: 'lock';
  /** Returns a function that acquires a lock, or returns undefined if the lock stays taken. */
  connect(context: Context): (name: string) => Promise<HeldLock | undefined>;
}

export interface ClientAdapter extends Package {
  readonly workload: 'commands';
  /** Returns a function that sends `value` to the server and resolves with the copy in the server's reply. */
  connect(context: Context): (value: string) => Promise<unknown>;
}

export interface FileAdapter extends Package {
  readonly workload: 'atomic-file';
  /** Returns a function that replaces the content of the file. */
  open(context: Context, path: string): (text: string) => Promise<void>;
}

/** What `crash-states` needs of a world: a node whose processes and data folder it controls. */
import type { WriteBack } from './crashes.ts';
import type { Disk, FileOperation, FileTrace } from './disk.ts';

/** In the order in which a failure is repeated on them. */
export const fileSystems = ['ext4', 'XFS'] as const;
export type FileSystem = (typeof fileSystems)[number];

/** A data folder with more is not tested. Pages of zeros do not count. */
export const folderLimits = { mebibytes: 64, names: 500 };

/** The file operation at which a recording is to stop. */
export interface Aim extends Pick<FileOperation, 'kind' | 'file'> {
  /** Only count writes of this size. */
  readonly bytes?: number;
  /** From 1, and from now on. */
  readonly occurrence: number;
  /** Of a write: perform it only up to this offset of the file. */
  readonly endsAt?: number;
  /** Instead of stopping after the operation, fill the real file system before it. */
  readonly fillsDisk?: boolean;
}

export const bytesOf = ({ range }: Pick<FileOperation, 'range'>): number | undefined => range && range.to - range.from;

export const isAimedAt = (
  { kind, file, bytes }: Omit<Aim, 'occurrence'>,
  operation: Pick<FileOperation, 'kind' | 'file' | 'range'>,
): boolean =>
  operation.kind === kind &&
  (file === undefined || operation.file === file) &&
  (bytes === undefined || bytesOf(operation) === bytes);

/** The requests that go to the fault agent as they are. */
export interface StoreDisk {
  /** Ends all processes of the node. Its container stays. */
  kill(): Promise<void>;
  /** Kills the node, and replaces the content of its data folder. */
  lay(disk: Disk): Promise<void>;
  /** The data folder as it is. Rejects if it is over its limits. */
  look(): Promise<Disk>;
  /** Puts an empty file system over the data folder. Rejects if the host cannot. */
  mount(fileSystem: FileSystem): Promise<void>;
  unmount(): Promise<void>;
  /** Kills the node, restores the data folder from before its first start, and traces all later starts. */
  record(): Promise<void>;
  /** From that operation on, the node is held at each of its file operations. */
  aim(aim: Aim): Promise<void>;
  /** Resolves to whether the aim has been reached. */
  awaitAim(limitMs: number): Promise<boolean>;
  /** Holds the node at its next file operation, and returns those so far. Rejects if the folder is over its limits. */
  freeze(): Promise<FileTrace>;
  /** Kills the node. Resolves to the paths that have changed without a traced operation. */
  endRecording(): Promise<readonly string[]>;
  /** Shuts the mounted file system down under a frozen node, ends the recording, and mounts it again. */
  cutPower(writeBack: WriteBack): Promise<void>;
  /** Undoes `Aim.fillsDisk`. */
  freeSpace(): Promise<void>;
}

export interface TracedStore extends StoreDisk {
  /** Starts the container, but not yet its command. Rejects with the reason if the node cannot be traced. */
  open(): Promise<void>;
  start(): Promise<void>;
  /** Waits a moment for the node. Resolves to what it still lacks, or to undefined once it is ready. */
  whyNotReady(): Promise<string | undefined>;
  /** Runs the service's `setup`. */
  setUp(): Promise<void>;
  /** Sends the stop signal, and waits for the node's exit until its stop timeout. */
  stop(): Promise<void>;
  /** Undefined while the node runs. `restarts` says whether its restart policy would start it again. */
  exit(): Promise<{ readonly code: number; readonly lastOutput: string; readonly restarts: boolean } | undefined>;
  /** Saves what the run has written to a disk in the results. Resolves to the file's name, or to undefined if that has a secret. */
  keep(disk: Disk): Promise<string | undefined>;
  /** Reads such a file. Resolves to undefined if the data from before the first start has changed since. */
  load(path: string): Promise<Disk | undefined>;
}

/** The end of the name of a kept disk. */
export const keptDiskSuffix = '.disk.tar.gz';

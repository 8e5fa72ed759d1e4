/** A handle on a container that the run has created. Rewinding deletes data, so it writes through nothing else. */

export interface OwnContainer {
  /** The loopback `host:port` of one of its ports. Rejects unless the engine says that it runs, with the labels of this run. */
  address(port: number): Promise<string>;
}

/** A volume that the run has created, or a container's own layer, without anything that is mounted below it. */
export interface OwnFolder {
  readonly node: string;
  /** In the container. */
  readonly path: string;
  /** What may have changed since the last call. Undefined while the container is down. */
  scan(): Promise<FolderScan | undefined>;
  /** Those of the paths that a process has open for writing. */
  inUse(paths: readonly string[]): Promise<readonly string[]>;
  write(changes: readonly FileChange[]): Promise<void>;
}

export interface FolderScan {
  /** When the container was last started, in milliseconds on its clock. */
  readonly startedAt: number;
  readonly changes: readonly FileChange[];
}

export interface FileChange {
  /** Relative to the folder. */
  readonly path: string;
  /** Missing if nothing is there. */
  readonly entry?: FileEntry;
  readonly changedAt?: number;
  /** It is not read, so there is no `entry`: a log, a process's ID, or a folder with installed code. */
  readonly isUnread?: true;
}

export interface FileEntry {
  readonly kind: 'file' | 'folder' | 'link';
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** Of a file, in milliseconds. */
  readonly modifiedAt?: number;
  /** A file's bytes or a link's target, in Base64. Missing if the file is large, or is from the image. */
  readonly content?: string;
}

/** What can be seen of a container from outside, without a shell or any tool in its image. */
import type { NodeId } from '../types.ts';

export interface Examination {
  /** A crash loop is `restarting` also while it runs: after a failure, a container must listen or stay up for a while. */
  readonly state: 'running' | 'restarting' | 'exited';
  /** That of its last exit, if it has had one. */
  readonly exitCode: number | undefined;
  /** The status of its health check in Docker's words, such as `healthy`. Undefined if it has none. */
  readonly health: string | undefined;
  /** The log line that best explains its last exit, or an empty string. */
  readonly lastOutput: string;
  /** It includes the variables of the image. */
  readonly environment: Readonly<Record<string, string>>;
  /** The ports that its image or its settings declare. */
  readonly declaredPorts: readonly number[];
  /** The paths on which something is mounted, also an image's volume or a `tmpfs`. */
  readonly mountPoints: readonly string[];
  readonly processes: readonly ExaminedProcess[];
  /** The other ends of its established TCP connections within the run. */
  readonly peers: readonly { readonly node: NodeId; readonly port: number }[];
}

export interface ExaminedProcess {
  /** Its command line. Some servers overwrite that. */
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly workingFolder: string;
  /** Their real paths in the container. */
  readonly openFiles: readonly string[];
  /** The TCP ports on which it listens for other containers. */
  readonly ports: readonly number[];
}

export interface TextFile {
  readonly path: string;
  readonly text: string;
}

/** Looks into the containers of a run. It changes nothing. */
export interface Examiner {
  examine(container: NodeId): Promise<Examination>;
  /** The text file at this path, or the first ones of a folder. Large and binary files are left out. */
  readFiles(container: NodeId, path: string): Promise<readonly TextFile[]>;
  /** The files and folders of the container's own layer that its image lacks. */
  addedPaths(container: NodeId): Promise<readonly string[]>;
}

/** What a Linux program is started with: the settings of its container, completed by those of its image. */
import type { CodeWatch } from '#harness/core/model/world';
import type { SavedStart, StartSaver } from './first-start/saved-start.ts';
import type { Layer } from './image/layer.ts';

export interface LinuxOptions {
  /** The entry point and the command. The first word is looked up in `PATH`. */
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly workingFolder: string;
  readonly uid: number;
  readonly gid: number;
  /** Default: the node's name. */
  readonly hostname?: string | undefined;
  /** Whether each new container gets another host name. Default: false. */
  readonly changesHostname?: boolean;
  /** The image is mounted at `/`. Of two mounts at one path, the later counts. */
  readonly mounts: readonly LayerMount[];
  /** The only folder that is on the machine's disk, and gets its faults. */
  readonly dataFolder?: string | undefined;
  /** A command that exits with 0 once the program is ready. */
  readonly healthCheck?: readonly string[] | undefined;
  /** System calls and files that the simulator lacks, and without which the program is known to work. */
  readonly ignoredGaps?: readonly string[];
  /** Gets a line for each system call, signal and exit. That slows the run down, but does not change it. */
  readonly logCall?: ((line: string) => void) | undefined;
  readonly codeWatch?: CodeWatch | undefined;
  /** Takes the place of the first start. */
  readonly savedStart?: SavedStart | undefined;
  /** Only in a rehearsal. */
  readonly startSaver?: StartSaver;
}

export interface LayerMount {
  readonly at: string;
  readonly layer: Layer;
  /** Changes stay in the simulation in any case. */
  readonly isReadOnly: boolean;
}

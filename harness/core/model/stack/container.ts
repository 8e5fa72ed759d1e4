/** The settings of one container in the `docker` world, written by hand or derived from a Compose file. */

import type { Nanos, NodeId, RecordedVariables } from '../types.ts';
import type { ComposeOrigin } from './docker-calls.ts';
import type { RuntimeOptions } from './runtime-options.ts';

/** A node or a helper of a real system. Omitted settings come from the image. */
export interface SystemContainer {
  /** An image reference, or the name of one of the system's image recipes. */
  readonly image: string;
  /** When to pull the image. Default: if the engine does not have it. */
  readonly pull?: 'always' | 'never';
  /** Also pull it if the engine's copy was pulled more than this many nanoseconds ago. Default: no limit. */
  readonly pullAfter?: number;
  /** The platform of the image, such as `linux/amd64`. Default: the engine's. */
  readonly platform?: string;
  /** What the image is built from. The simulator finds the program there. `composeFile` sets this. */
  readonly build?: ImageBuild;
  readonly command?: readonly string[];
  readonly entrypoint?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Variables of the image that the container does not get, as with a name without a value in Compose's `environment`. */
  readonly unsetVariables?: readonly string[];
  /** The container's own host name. Default: the name of the node. */
  readonly hostname?: string;
  /** More names by which the other containers reach it. A name that several containers share resolves to all of them. */
  readonly aliases?: readonly string[];
  /** TCP ports to publish on loopback. Clients use the first one by default. */
  readonly ports: readonly number[];
  /** More ports to publish, for which start-up does not wait. `defineService` adds that of a database. */
  readonly extraPorts?: readonly number[];
  /** The folder with the durable data. It is a volume of its own, and the target of `wipe`, `power` and disk faults. */
  readonly dataFolder?: string;
  /** The folders that may hold the data. With several, a fault on the data is refused. One overrides the image's volumes. */
  readonly dataFolderCandidates?: readonly string[];
  readonly mounts?: readonly Mount[];
  /**
   * A new container is as after `docker compose down` and `up`: the volumes that only its image declares are empty, and without
   * `hostname` it has another host name. Default: it keeps both.
   */
  readonly isRecreatedByCompose?: boolean;
  /**
   * A fixed IPv4 address. Those of a system must share their first three numbers, which the run's network then has too. So only one
   * such run exists at a time. Default: any address.
   */
  readonly address?: string;
  /** Containers in `after` whose mounts and image volumes this one gets too. They then have no data folder. */
  readonly volumesFrom?: readonly { readonly node: string; readonly writable?: boolean }[];
  /** A user name or id, optionally with a group: `1000:1000`. */
  readonly user?: string;
  readonly workingFolder?: string;
  /** The memory limit in bytes. Default: 512 MiB. */
  readonly memory?: number;
  /** The CPU limit in cores. Default: 1. */
  readonly cpus?: number;
  /** The maximum number of processes and threads. Default: 512. */
  readonly pids?: number;
  /**
   * Use Docker's defaults instead of pitchpole's: no resource limits, Docker's capabilities and health check timeout, and the
   * image's only volume instead of `/data` as the data folder. `composeFile` sets this.
   */
  readonly dockerDefaults?: boolean;
  /** `--allow-address` does not apply to it. `composeFile` sets this if all its networks are `internal`. Default: false. */
  readonly internal?: boolean;
  /** Decides when the container is ready, unless `System.ready` does. */
  readonly healthCheck?: HealthCheck;
  /** Nodes and helpers that must be ready before this container starts. */
  readonly after?: readonly string[];
  /** For names in `after`: wait only until that container has `started`, or until its health check says `healthy`. */
  readonly conditions?: Readonly<Record<string, 'started' | 'healthy'>>;
  /** For helpers: a job, such as a migration. It is ready when it has exited with code 0. */
  readonly once?: boolean;
  /** For helpers: the run does not need it, so it neither waits until it is ready, nor ends if it exits. Default: false. */
  readonly mayFail?: boolean;
  /** Restart the container when it exits by itself. Default: never. */
  readonly restart?: RestartPolicy;
  /** The signal that asks the container to stop, such as `SIGINT`. Default: the image's, or SIGTERM. */
  readonly stopSignal?: string;
  /** How long the container may take to stop before it is killed. Default: 10 s. */
  readonly stopTimeout?: Nanos;
  /** Commands to run after each start, except one by the restart policy. */
  readonly postStart?: readonly Hook[];
  /** Commands to run before a fault sends the stop signal. */
  readonly preStop?: readonly Hook[];
  /** Run an init process that forwards signals and reaps children. */
  readonly init?: boolean;
  /** Allocate a pseudo-terminal. */
  readonly tty?: boolean;
  /** Keep standard input open. */
  readonly stdinOpen?: boolean;
  /** More settings for the engine, by their names in Compose: `{ read_only: true, cap_drop: ['ALL'] }`. */
  readonly runtimeOptions?: RuntimeOptions;
  /** How the container differs from its definition. Each sentence is printed once. `composeFile` sets this. */
  readonly notices?: readonly string[];
  /** The variables of pitchpole's own environment that these settings depend on, for replays. `composeFile` sets this. */
  readonly resolvedWith?: RecordedVariables;
  /** The container of the Compose project that this one stands for. `composeFile` sets this. */
  readonly origin?: ComposeOrigin;
}

/** What differs in a node's next container. Variables are added, and a mount replaces the one at its path. */
export interface ContainerChange
  extends Partial<Pick<SystemContainer, 'image' | 'entrypoint' | 'command' | 'environment'>> {
  readonly mounts?: readonly Pick<HostMount, 'from' | 'to'>[];
}

/** In the order in which they apply. */
export const containerChangeNames = ['upgrade', 'newMember'] as const;
export type ContainerChangeName = (typeof containerChangeNames)[number];

/** The changes that a search may make to the containers of nodes. */
export interface ContainerChanges {
  readonly names: readonly ContainerChangeName[];
  readonly toleratesRollback: boolean;
  of(name: ContainerChangeName, node: NodeId, nodes: readonly NodeId[]): ContainerChange;
}

/** A command that runs inside a container, for at most 60 s. Omitted settings come from the container. */
export interface Hook extends Pick<SystemContainer, 'environment' | 'user' | 'workingFolder'> {
  readonly command: readonly string[];
}

export interface ImageBuild {
  /** The build context on this machine. */
  readonly context: string;
  /** Relative to the context. Default: `Dockerfile`. */
  readonly dockerfile?: string;
  /** The text of the Dockerfile, instead of a file. */
  readonly inline?: string;
  /** The stage to build. Default: the last. */
  readonly target?: string;
  readonly args?: Readonly<Record<string, string>>;
  /** Without this, the image is never built. */
  readonly compose?: ComposeBuild;
}

/** How Docker Compose builds the image of a service. */
interface ComposeBuild {
  readonly service: string;
  /** The image that results. */
  readonly image: string;
  /** The program with the flags that select the project. Empty if Compose is not installed. */
  readonly command: readonly string[];
  /** The working directory of the command. */
  readonly folder: string;
  /** The keys of `build` that only Compose can apply, such as `secrets`. */
  readonly otherKeys: readonly string[];
  /** The build pulls its base images even if the engine has them. */
  readonly pulls: boolean;
}

export interface RestartPolicy {
  /** `failure` restarts only after an exit code other than 0. */
  readonly on: 'exit' | 'failure';
  /** Default: no limit. */
  readonly maxAttempts?: number;
}

/** Something that appears at a path in a container. A run never writes to the host's files. */
export type Mount = HostMount | CopyMount | VolumeMount | FileMount;

interface MountPoint {
  /** The path in the container. */
  readonly to: string;
  /** Default: false for `from`, true for `copy` and `volume`. */
  readonly writable?: boolean;
}

interface MountWithContent extends MountPoint {
  /** Mask the file's content in all output, as that of a Compose secret. Default: true only in `/run/secrets`. */
  readonly secret?: boolean;
}

/** A file or folder of the host, read-only. With `writable`, it is the same as `copy`. */
export interface HostMount extends MountWithContent {
  /** A string is relative to the working directory. `new URL('./file', import.meta.url)` is relative to the config file. */
  readonly from: string | URL;
}

/**
 * A copy of a file or folder of the host, made for each run. Containers that copy the same path share the copy, unless it is their
 * `dataFolder`. A path that does not exist gives an empty folder.
 */
export interface CopyMount extends MountWithContent {
  readonly copy: string | URL;
  /** The run is refused if the source is larger. Default: 1 GiB. */
  readonly maxBytes?: number;
}

/** A volume that starts empty in each run. Containers that name the same volume share it. */
export interface VolumeMount extends MountPoint {
  readonly volume: string;
  /** Do not fill it with the files that the image has at this path. */
  readonly noCopy?: boolean;
  /** Mount only this path of the volume, which an earlier container must create. Needs Docker Engine 26. */
  readonly subpath?: string;
}

/** A file with the given text. */
export interface FileMount extends MountWithContent {
  readonly content: string;
  /** Default: 0o444. */
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
}

export interface HealthCheck {
  /** A list is executed directly, a string by the container's shell. An empty list uses the image's command. */
  readonly command: string | readonly string[];
  /** Turn the image's health check off. */
  readonly disabled?: boolean;
  /** The time between checks. Default: 1 s. */
  readonly every?: Nanos;
  /** The timeout of one check. Default: 5 s. */
  readonly within?: Nanos;
  /** How many checks in a row must fail. With `every`, start-up fails as soon as they have. */
  readonly retries?: number;
  /** Failures during this time after the start do not count. */
  readonly startPeriod?: Nanos;
  /** The time between checks during `startPeriod`. Needs Docker Engine 25; older engines use `every`. */
  readonly startInterval?: Nanos;
}

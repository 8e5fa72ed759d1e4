/** Leads the `docker` and `docker-compose` calls of a user's command to the run's containers instead of the user's own. */

/** The part of a Compose project that a container stands for. */
export interface ComposeOrigin {
  readonly project: string;
  /** The folder of the first file. */
  readonly folder: string;
  /** The flags that select the project in Docker Compose. */
  readonly flags: readonly string[];
  readonly service: string;
  /** From 1. */
  readonly replica: number;
  /** The name that Compose would give the container. */
  readonly containerName: string;
  /** Where it mounts each source: a key under `volumes`, or a path on the host. */
  readonly targets: Readonly<Record<string, string>>;
  /** The engine's names for the volumes and networks of the project. */
  readonly resources: readonly string[];
}

export interface DockerCall {
  readonly name: 'docker' | 'docker-compose' | 'podman' | 'podman-compose';
  /** The path of the real program. */
  readonly program: string;
  readonly words: readonly string[];
  readonly folder: string;
  readonly variables: Readonly<Record<string, string | undefined>>;
}

/** What happens in place of a call. A variable that is undefined is removed. */
export type Redirection =
  | { readonly kind: 'run'; readonly words: readonly string[]; readonly variables?: DockerCall['variables'] }
  | { readonly kind: 'print'; readonly output: string }
  | { readonly kind: 'skip'; readonly command: string };

export interface RedirectOptions {
  /** The service whose requests are recorded. */
  readonly application: string;
  /** A private folder that is removed afterwards. */
  readonly scratch: string;
  /** The loopback port that records the requests to a port of a service. */
  recordingPort(service: string, port: number): Promise<number>;
}

export interface DockerRedirect {
  /** @throws HarnessError if the call can be neither redirected nor skipped */
  redirect(call: DockerCall): Promise<Redirection>;
  /** Removes the containers that the calls have started. */
  close(): Promise<void>;
}

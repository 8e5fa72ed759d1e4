/** What runs in place of a service's container in the simulator. */

/** A Node.js program, a database server or a container's own Linux program. Give at most one of `entry` and `server`. */
export interface ServiceProgram {
  /** The Node.js file to run: CommonJS, an ES module or TypeScript. A string is relative to the working directory. */
  readonly entry?: string | URL;
  /**
   * Run this machine's own `postgres`, or its `redis-server` or `valkey-server`, in simulated time. `linux` runs the container's
   * command from its image, which is the default for all but those servers and Node.js.
   */
  readonly server?: 'postgres' | 'redis' | 'linux';
  /** The arguments after the entry file or the server's name. Default: those in the container's command. */
  readonly args?: readonly string[];
  /** Variables in addition to the container's. A server reads those of its official image, such as `POSTGRES_DB`. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The working directory on this machine. Default: the nearest folder with a `package.json` above the entry file. */
  readonly workingFolder?: string | URL;
  /** Packages whose native addons may run, besides `bcrypt` and `argon2`. An addon must only compute: no files, network, clock or randomness. */
  readonly addons?: readonly string[];
  /**
   * Compose keys and system calls that cannot be simulated and that the program works without, such as `cpus` or `inotify_init1`.
   * With `image`, this machine's Node.js, PostgreSQL or Redis runs whatever version the image names. Also the absolute paths of files and folders outside the `dataFolder` that hold no data, such as a cache.
   */
  readonly ignore?: readonly string[];
  /** Without containers: the TCP ports that it listens on. Clients use the first. Default: none, or the server's standard port. */
  readonly ports?: readonly number[];
  /** Without containers: the number of nodes, named `api-1`, `api-2` and so on. Default: 1, named after the service. */
  readonly replicas?: number;
  /** Without containers: the services that must be ready before this one starts. */
  readonly after?: readonly string[];
  /** Without containers: a job, such as a migration. It receives no faults, and is ready when it has exited with code 0. */
  readonly once?: boolean;
  /** Without containers: whether it is started again after it has exited by itself. Default: `no`. */
  readonly restart?: 'no' | 'always' | 'on-failure';
}

/** What the configs of the cases share. `install.ts` puts the service into `../app`. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { type Config, defineConfig, type SystemContainer, type Target } from 'pitchpole';

const app = {
  image: 'node:lts-slim',
  mounts: [{ from: new URL('../app', import.meta.url), to: '/app' }],
  ports: [8080],
};

export const node = (...args: string[]): SystemContainer => ({ ...app, command: ['node', '/app/server.mjs', ...args] });

export const go = (...args: string[]): SystemContainer => ({ ...app, command: ['/app/server', ...args] });

export const python = (...args: string[]): SystemContainer => ({
  ...app,
  image: 'python:3.11-slim',
  command: ['python3', '/app/server.py', ...args],
  environment: { PYTHONPATH: '/app/site', PYTHONUNBUFFERED: '1' },
});

export const java = (): SystemContainer => ({
  ...app,
  mounts: [...app.mounts, { from: new URL('../../java-se', import.meta.url), to: '/jre' }],
  command: ['/jre/bin/java', '-XX:TieredStopAtLevel=1', '-cp', '/app:/app/jars/*', 'Server'],
});

const smallJvm = `/jre/bin/java -Xmx200m -XX:+UseSerialGC -XX:TieredStopAtLevel=1
  -Dsun.net.httpserver.nodelay=true -Djava.net.preferIPv4Stack=true -cp /app:/app/jars/* Server`;

/** One node of a cluster in Java. */
export const smallJava = (...args: string[]): SystemContainer => ({
  ...java(),
  command: [...smallJvm.split(/\s+/), ...args],
});

/** A program of a case of the kind `conda`. */
export const conda = (program: string, ...args: string[]): SystemContainer => ({
  ...app,
  command: [`/app/env/bin/${program}`, ...args],
});

/**
 * A node that runs a script in `app`, with the programs of a conda environment. That is mounted where it was installed, because
 * PostgreSQL works nowhere else.
 */
export function scripted(
  script: string,
  installedIn: 'app/env' | 'beside',
  name: string,
  ...ports: number[]
): SystemContainer {
  const folder = fileURLToPath(new URL(`../${installedIn}`, import.meta.url));
  return {
    ...app,
    mounts: [...app.mounts, { from: folder, to: folder }],
    entrypoint: ['bash', '-e', `/app/${script}`],
    environment: { NODE: name, HOME: '/tmp', PATH: `${folder}/bin:/usr/local/bin:/usr/sbin:/usr/bin:/bin` },
    ports,
    dataFolder: '/data',
    memory: 1500 * 2 ** 20,
  };
}

/** A command in the image of a case of the kind `deb`. The packages' install scripts may not have run. */
export const debian = (...command: string[]): SystemContainer => ({ ...app, image: process.env.IMAGE ?? '', command });

/** A package of `CLIENT` that this repository does not have. */
export const driver = <Module>(name: string): Module => createRequire(import.meta.url)(name);

/** Whether this is the run that must pass, for a case in which a setting avoids the bug. */
export const isControl = process.env.RELEASE === 'fixed';

export const postgres = (): SystemContainer => ({
  image: 'postgres:15',
  environment: { POSTGRES_PASSWORD: 'test' },
  ports: [5432],
  dataFolder: '/var/lib/postgresql/data',
  healthCheck: { command: 'pg_isready -h 127.0.0.1' },
});

export const redis = (): SystemContainer => ({
  image: 'redis:7',
  command: ['redis-server', '--protected-mode', 'no', '--appendonly', 'yes', '--appendfsync', 'always'],
  ports: [6379],
});

/** Two replicas that share a Redis without a disk. */
export const replicas = (replica: SystemContainer) => ({
  nodes: ['redis', 'a', 'b'],
  clientNodes: ['a', 'b'],
  container: (name: string): SystemContainer =>
    name === 'redis' ? { ...redis(), command: ['redis-server', '--protected-mode', 'no'] } : replica,
});

/** The optional promises that no setting in the case's service states. `--settings-only` leaves them out. */
export const documented = <const Promises extends object>(promises: Promises): Partial<Promises> =>
  process.env.SETTINGS_ONLY === 'true' ? {} : promises;

export const only = (target: Target, more: Pick<Config, 'knownFailures'> = {}): Config =>
  defineConfig({ targets: [target], builtIn: false, world: 'docker', ...more });

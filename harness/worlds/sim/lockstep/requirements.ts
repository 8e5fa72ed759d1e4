/** Finds what lockstep needs on this machine: Linux with glibc and Landlock, and the servers. */

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { HarnessError } from '#harness/core/util/errors';
import { onPath } from '../native/on-path.ts';

export interface ServerBinary {
  readonly path: string;
  readonly product: 'PostgreSQL' | 'Redis' | 'Valkey';
  readonly version: string;
  readonly major: number;
}

export const containerOffer =
  'Or run the same simulation inside one Linux container: `pitchpole in-container run -w sim`.';

/** `pitchpole in-container` sets it. That container has no network, and of this machine's files only the project. */
export const ownContainerVariable = 'LOCKSTEP_IN_OWN_CONTAINER';

/** Older versions collect statistics over UDP. */
const oldestPostgres = 15;

const missing = (message: string, remedy: string): HarnessError =>
  new HarnessError({ code: 'missing', message, hint: `${remedy} ${containerOffer}` });

/** Returns the version of glibc. */
export function requireGlibc(): string {
  const version =
    process.platform === 'linux' ? /^glibc (\S+)/.exec(outputOf('getconf', 'GNU_LIBC_VERSION'))?.[1] : undefined;
  if (version !== undefined) return version;
  const system = process.platform === 'linux' ? 'has another C library' : `runs ${process.platform}`;
  throw missing(
    `PostgreSQL and Redis run in the simulator only on Linux with glibc, and this machine ${system}.`,
    'Use a machine with Debian, Ubuntu or Fedora.',
  );
}

export function requireConfinement(landlockVersion: number): void {
  if (landlockVersion > 0 || process.env[ownContainerVariable] === '1') return;
  throw missing(
    "The simulator keeps PostgreSQL and Redis away from this machine's files with Landlock, which this kernel or container does not offer.",
    'Use Linux 5.13 or later with Landlock turned on, or run on containers with `-w docker`.',
  );
}

/** Prefers the major version of the image `tag`. */
export function findPostgres(tag?: string): ServerBinary {
  const debian = '/usr/lib/postgresql';
  const packaged = existsSync(debian) ? readdirSync(debian).sort().reverse() : [];
  const paths = [...onPath('postgres'), ...packaged.flatMap((major) => onPath(join(debian, major, 'bin/postgres')))];
  const installed = identifyAll('PITCHPOLE_POSTGRES', paths, ['PostgreSQL']).filter(
    ({ major }) => major >= oldestPostgres,
  );
  const binary = installed.find(({ major }) => major === majorOf(tag)) ?? installed[0];
  // initdb and psql are next to the real file.
  if (binary !== undefined) return { ...binary, path: realpathSync(binary.path) };
  throw missing(
    `The simulator runs this machine's own PostgreSQL, and version ${oldestPostgres} or later was not found.`,
    'Install it with `apt-get install postgresql`, or set PITCHPOLE_POSTGRES to the path of `postgres`.',
  );
}

/** Prefers `product`, and then the major version of the image `tag`. */
export function findRedis(product: 'Redis' | 'Valkey', tag?: string): ServerBinary {
  const paths = ['redis-server', 'valkey-server'].flatMap(onPath);
  const installed = identifyAll('PITCHPOLE_REDIS', paths, ['Redis', 'Valkey']);
  const preferred = installed.filter((each) => each.product === product);
  const binary = preferred.find(({ major }) => major === majorOf(tag)) ?? preferred[0] ?? installed[0];
  if (binary !== undefined) return binary;
  throw missing(
    "The simulator runs this machine's own Redis or Valkey, and neither was found.",
    'Install one with `apt-get install redis-server`, or set PITCHPOLE_REDIS to the path of `redis-server`.',
  );
}

/** Says so if `binary` is not what the image contains. */
export function versionDifferences(binary: ServerBinary, product: ServerBinary['product'], tag?: string): string[] {
  const major = majorOf(tag);
  if (binary.product === product && binary.major === (major ?? binary.major)) return [];
  const wanted = major === undefined ? product : `${product} ${major}`;
  return [`${binary.product} ${binary.version} from this machine runs instead of ${wanted}.`];
}

export function majorOf(tag: string | undefined): number | undefined {
  const digits = /^\d+/.exec(tag ?? '')?.[0];
  return digits === undefined ? undefined : Number(digits);
}

/** If `variable` is set, it replaces `paths`. */
function identifyAll(variable: string, paths: readonly string[], products: readonly string[]): ServerBinary[] {
  const chosen = process.env[variable];
  const found = (chosen ? onPath(chosen) : paths).flatMap(identify).filter(({ product }) => products.includes(product));
  if (found.length > 0 || !chosen) return found;
  throw new HarnessError({
    code: 'missing',
    message: `${variable}=${chosen} is not a ${products.join(' or ')} server.`,
    hint: "Set it to the path of the server's executable, or unset it.",
  });
}

const versionOutputs = new Map<string, string>();

function identify(path: string): ServerBinary[] {
  const output = versionOutputs.get(path) ?? outputOf(path, '--version');
  versionOutputs.set(path, output);
  const [, name, version] = /(PostgreSQL\) |Redis server v=|[sS]erver v=)(\d[\w.]*)/.exec(output) ?? [];
  if (name === undefined || version === undefined) return [];
  const product = name.startsWith('PostgreSQL') ? 'PostgreSQL' : name.startsWith('Redis') ? 'Redis' : 'Valkey';
  return [{ path, product, version, major: Number.parseInt(version, 10) }];
}

/** Empty if the program fails. */
function outputOf(program: string, argument: string): string {
  const { failed, stdout } = execaSync(program, [argument], { stdin: 'ignore', reject: false });
  return failed ? '' : stdout;
}

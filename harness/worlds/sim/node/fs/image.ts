/**
 * The read-only files that a node starts with, at the paths that its container would have: mounts, over what the Dockerfile copies,
 * over the packages that are installed on this machine. Without a container, the application's project is at its own path. The rest of
 * the real disk is hidden, because it differs between runs and machines.
 */

import { readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { memoize } from 'es-toolkit';
import type { ImageBuild } from '#harness/core/model/stack/container';
import { type Files, filesOfBuild } from './build.ts';
import { hostNames, hostStats, isHostFile, isOnHost } from './host.ts';
import { ancestorsOf, isWithin, namesToward } from './paths.ts';

export interface ImageOptions {
  /** The application's folder on this machine. Its packages are installed here or above. Default: the real working directory. */
  readonly root?: string;
  /** The working directory in the container. Default: `root`. */
  readonly workingFolder?: string;
  readonly build?: ImageBuild;
  /** Real files and folders by the path at which they hide all others, such as `{ '/run/secrets/key': '/home/me/key' }`. */
  readonly mounts?: Readonly<Record<string, string>>;
  /** The mount points of volumes. They start with what the image has there. */
  readonly folders?: readonly string[];
  /** Ordinary folders that exist from the start. */
  readonly made?: readonly string[];
  /** The mount points that cannot be written to. */
  readonly readOnly?: readonly string[];
}

export interface ImageEntry {
  readonly kind: 'file' | 'directory' | 'symlink';
  readonly size: number;
  readonly isExecutable: boolean;
}

const emptyFolders = [
  '/data',
  '/dev',
  '/dev/shm',
  '/etc',
  '/home',
  '/root',
  '/run',
  '/tmp',
  '/var/lib',
  '/var/log',
  '/var/tmp',
];
const folder: ImageEntry = { kind: 'directory', size: 4096, isExecutable: true };
/** Stored runs appear here while the simulation is running. */
const resultsFolder = '.pitchpole';

/** Programs with the same files share an image, and with it the caches of the module loader. */
export const imageOf = ({ root = '.', workingFolder, build, mounts, folders, made, readOnly }: ImageOptions): Image =>
  sharedImage(JSON.stringify({ root: resolve(root), workingFolder, build, mounts, folders, made, readOnly }));

const sharedImage = memoize((json) => new Image(JSON.parse(json)));

export class Image {
  readonly workingFolder: string;
  /** See `ImageOptions`. */
  readonly root: string;
  readonly #project: string;
  readonly #built: Files | undefined;
  readonly #borrowed = new Set<string>();
  readonly #mounts: ReadonlyMap<string, string>;
  /** Of mounts and volumes, innermost first. */
  readonly #mountPoints: readonly string[];
  readonly #readOnly: readonly string[];
  readonly #fixedFolders: readonly string[];
  readonly #isContainer: boolean;

  constructor({ root = '.', workingFolder, build, mounts = {}, folders = [], made = [], readOnly = [] }: ImageOptions) {
    this.root = realPathOf(root);
    this.workingFolder = workingFolder ?? this.root;
    this.#isContainer = workingFolder !== undefined;
    this.#project = projectOf(this.root);
    this.#built = build && filesOfBuild({ ...build, context: realPathOf(build.context) }, this.#borrowed);
    this.#mounts = new Map(Object.entries(mounts).map(([point, source]) => [point, realPathOf(source)]));
    this.#mountPoints = [...this.#mounts.keys(), ...folders].sort((a, b) => b.length - a.length);
    this.#readOnly = readOnly;
    this.#fixedFolders = [...emptyFolders, ...made, ...this.#mountPoints, this.workingFolder];
  }

  find(path: string, followsLinks = true): ImageEntry | undefined {
    const source = this.#locate(path);
    const found = typeof source === 'string' ? describe(source, followsLinks) : undefined;
    const isFolder = (): boolean =>
      source === true ||
      this.#fixedFolders.some((each) => isWithin(each, path)) ||
      (isWithin(this.#project, path) && !this.#isOwn(path));
    return found ?? (isFolder() ? folder : undefined);
  }

  /** May repeat a name, or have one that `find` does not know. */
  list(path: string): string[] {
    const mounted = this.#mounted(path);
    const onHost = mounted ?? (this.#isOwn(path) ? undefined : this.#atHostPath(path));
    return [
      ...(mounted === undefined ? (this.#built?.list(path) ?? []) : []),
      ...[...(onHost === undefined ? [] : [onHost]), ...this.#installed(path)].flatMap(hostNames),
      ...namesToward([...this.#fixedFolders, join(this.workingFolder, 'node_modules')], path),
    ];
  }

  read = (path: string): Uint8Array => readFileSync(this.sourceOf(path) as string);

  readLink = (path: string): string => readlinkSync(this.sourceOf(path) as string);

  mountPointOf = (path: string): string | undefined => this.#mountPoints.find((point) => isWithin(path, point));

  /** The folder around a file of this machine that stands in for the output of a `RUN`, relative to `root`. */
  borrowedFolderOf(source: string): string | undefined {
    const found = [...this.#borrowed].find((folder) => isWithin(source, folder));
    return found && relative(this.root, found);
  }

  isReadOnly(path: string): boolean {
    return this.#readOnly.length > 0 && this.#readOnly.includes(this.mountPointOf(path) ?? '');
  }

  /** The file or folder on this machine that shows at `path`, if any. */
  sourceOf(path: string): string | undefined {
    const source = this.#locate(path);
    return source === true ? undefined : source;
  }

  /** The file on this machine that `require` loads for `path`. A link may have led it to a package anywhere. */
  moduleAt(path: string): string | undefined {
    const source = this.sourceOf(path) ?? (this.#isOwn(path) || isWithin(path, this.#project) ? undefined : path);
    return source !== undefined && isHostFile(source) ? source : undefined;
  }

  /** Resolves the symbolic links in a path. One that leaves the image leads to the path on this machine. */
  realPath(path: string): string {
    const source = this.sourceOf(path) ?? this.moduleAt(path);
    if (source === undefined) return path;
    const real = realPathOf(source);
    // Like a link, a package from a parent folder must find its own dependencies there.
    const isHoisted = this.#isContainer && this.#installed(path).includes(source) && !isWithin(source, this.root);
    if (real === source && !isHoisted) return path;
    const target = resolve(path, relative(source, real));
    if (!isHoisted && (this.sourceOf(target) === real || this.#mounts.has(target))) return target;
    return this.#isOwn(real) && this.sourceOf(real) !== real ? path : real;
  }

  #locate(path: string): string | true | undefined {
    if (path.includes(resultsFolder) && relative(this.root, path).split('/').includes(resultsFolder)) return undefined;
    const mounted = this.#mounted(path);
    const own = mounted === undefined ? this.#built?.find(path) : isOnHost(mounted) ? mounted : undefined;
    return own ?? this.#installed(path).find(isOnHost) ?? (this.#isOwn(path) ? undefined : this.#atHostPath(path));
  }

  #mounted(path: string): string | undefined {
    const point = this.mountPointOf(path) ?? '';
    const source = this.#mounts.get(point);
    return source && join(source, relative(point, path));
  }

  /** Whether the container decides what is at this path, whatever this machine has there. */
  #isOwn(path: string): boolean {
    if (this.mountPointOf(path) !== undefined) return this.#isContainer || this.#mounted(path) !== undefined;
    return this.#isContainer && this.workingFolder !== '/' && isWithin(path, this.workingFolder);
  }

  /** Where this machine may have a path below the container's `node_modules`. A package comes from one place only. */
  #installed(path: string): string[] {
    const modules = join(this.workingFolder, 'node_modules');
    if (!this.#isContainer || !isWithin(path, modules)) return [];
    const rest = path.slice(modules.length);
    const [name] = /^\/(?:@[^/]+\/)?[^@/][^/]*/.exec(rest) ?? [];
    const homes = [this.root, ...ancestorsOf(this.root)].map((each) => join(each, 'node_modules'));
    const chosen = name === undefined ? homes : homes.filter((home) => isOnHost(home + name)).slice(0, 1);
    return chosen.map((home) => home + rest);
  }

  #atHostPath(path: string): string | undefined {
    return (isWithin(path, this.#project) || path.includes('/node_modules/')) && isOnHost(path) ? path : undefined;
  }
}

const realPathOf = (path: string): string => (hostStats(path) === undefined ? path : realpathSync.native(path));

/** The enclosing repository or, without one, the outermost package. Workspaces read each other's files. */
function projectOf(root: string): string {
  let project = root;
  for (let path = root; dirname(path) !== path && !emptyFolders.includes(path); path = dirname(path)) {
    if (isOnHost(join(path, '.git'))) return path;
    if (isOnHost(join(path, 'package.json'))) project = path;
  }
  return project;
}

function describe(source: string, followsLinks: boolean): ImageEntry | undefined {
  const stats = hostStats(source, followsLinks);
  if (stats?.isDirectory()) return folder;
  if (!stats?.isFile() && !stats?.isSymbolicLink()) return undefined;
  return { kind: stats.isFile() ? 'file' : 'symlink', size: stats.size, isExecutable: (stats.mode & 0o100) !== 0 };
}

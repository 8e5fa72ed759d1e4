/** The functions of `node:fs` that work on names, folders and attributes. */
import { constants, Dirent } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { nodeError } from '../replace.ts';
import { encoded, type GivenOptions, modeOf, type Options, optionsOf, pathText, timeOf } from './arguments.ts';
import { type Attributes, attributesOf, statsOf } from './attributes.ts';
import { fail, systemCall } from './errors.ts';
import type { FileSystem } from './file-system.ts';
import type { Steps } from './steps.ts';
import type { Entry } from './tree.ts';

type Time = Date | number | string;

/** libuv's numbers for the types of directory entries. */
const direntTypes = { file: 1, directory: 2, symlink: 3, device: 6 };
const DirectoryEntry = Dirent as unknown as new (name: unknown, type: number, parent: string) => Dirent;

/** Lists a folder breadth first, as Node.js does. */
export function readdir(files: FileSystem, syscall: string, given: unknown, options: Options): unknown[] {
  const results: unknown[] = [];
  const folders = [''];
  for (const folder of folders) {
    const parent = folder === '' ? pathText(given) : join(pathText(given), folder);
    files.atPath(syscall, parent, (path) => {
      for (const name of files.tree.list(path)) {
        const { kind } = files.tree.get(join(path, name), false);
        if (options.withFileTypes) results.push(new DirectoryEntry(encoded(name, options), direntTypes[kind], parent));
        else results.push(encoded(join(folder, name), options));
        if (options.recursive && kind === 'directory') folders.push(join(folder, name));
      }
    });
  }
  return results;
}

/** Returns the first folder that it had to create. */
function createFolders(files: FileSystem, given: string, mode: number): string | undefined {
  const path = files.resolve(given);
  if (files.tree.find(path)?.kind === 'directory') return undefined;
  const first = files.tree.find(dirname(path)) ? undefined : createFolders(files, dirname(given), mode);
  files.create(path, 'directory', mode);
  return first ?? given;
}

function* remove(files: FileSystem, given: string, { force, recursive }: Options): Steps<void> {
  const find = (path: string): Entry | undefined =>
    force ? files.tree.find(path, false) : files.tree.get(path, false);
  const entry = files.atPath('lstat', given, find);
  if (entry === undefined) return;
  if (entry.kind !== 'directory') return files.atPath('unlink', given, (path) => files.remove(path, 'file'));
  if (!recursive) {
    throw nodeError(Error, 'ERR_FS_EISDIR', `Path is a directory: rm returned EISDIR (is a directory) ${given}`);
  }
  for (const name of readdir(files, 'scandir', given, {})) {
    yield* remove(files, join(given, name as string), { force: true, recursive });
    yield;
  }
  files.atPath('rmdir', given, (path) => files.remove(path, 'directory'));
}

function realPath(files: FileSystem, path: string): string {
  const { original } = files.tree.get(path);
  if (original !== undefined) return files.tree.image.realPath(path);
  return join(realPath(files, dirname(path)), basename(path));
}

export function pathOperations(files: FileSystem) {
  const { tree } = files;
  const stat = (syscall: 'stat' | 'lstat') => (given: unknown, options?: Options) =>
    files.atPath(syscall, given, (path) => {
      const followsLinks = syscall === 'stat';
      const entry = options?.throwIfNoEntry === false ? tree.find(path, followsLinks) : tree.get(path, followsLinks);
      return entry && statsOf(tree, entry, path, options?.bigint);
    });
  return {
    stat: stat('stat'),
    lstat: stat('lstat'),
    fstat: (fd: number, options?: Options) =>
      files.atFile('fstat', fd, ({ entry, path }) => statsOf(tree, entry, path, options?.bigint)),
    /** Processes run as root, which can read and write everything. */
    access: (given: unknown, mode = constants.F_OK) =>
      files.atPath('access', given, (path) => {
        const permissions = attributesOf(tree.get(path), path).mode;
        if (mode & constants.X_OK && (permissions & 0o111) === 0) fail('EACCES');
      }),
    readdir: (given: unknown, options: GivenOptions) => readdir(files, 'scandir', given, optionsOf(options)),
    realpath: (given: unknown, options: GivenOptions) =>
      files.atPath('lstat', given, (path) => encoded(realPath(files, path), optionsOf(options))),
    readlink: (given: unknown, options: GivenOptions) =>
      files.atPath('readlink', given, (path) =>
        tree.get(path, false).kind === 'symlink'
          ? encoded(tree.image.readLink(path), optionsOf(options))
          : fail('EINVAL'),
      ),
    mkdir(given: unknown, options?: Options | number | string) {
      const { recursive, mode } = typeof options === 'object' ? (options ?? {}) : { recursive: false, mode: options };
      return files.atPath('mkdir', given, (path) =>
        recursive
          ? createFolders(files, pathText(given), modeOf(mode, 0o777))
          : files.create(path, 'directory', modeOf(mode, 0o777)),
      );
    },
    mkdtemp(prefix: unknown, options: GivenOptions) {
      const name = pathText(prefix) + files.random.int(36 ** 5, 36 ** 6 - 1).toString(36);
      files.atPath('mkdtemp', name, (path) => files.create(path, 'directory', 0o700));
      return encoded(name, optionsOf(options));
    },
    unlink: (given: unknown) => files.atPath('unlink', given, (path) => files.remove(path, 'file')),
    rmdir: (given: unknown, options?: Options) =>
      options?.recursive
        ? remove(files, pathText(given), options)
        : files.atPath('rmdir', given, (path) => files.remove(path, 'directory')),
    rm: (given: unknown, options?: Options) => remove(files, pathText(given), options ?? {}),
    link(source: unknown, target: unknown) {
      const [from, to] = [pathText(source), pathText(target)];
      systemCall('link', [from, to], () => files.link(files.resolve(from), files.resolve(to)));
    },
    rename(source: unknown, target: unknown) {
      const [from, to] = [pathText(source), pathText(target)];
      systemCall('rename', [from, to], () => files.rename(files.resolve(from), files.resolve(to)));
    },
  };
}

export function attributeOperations(files: FileSystem) {
  /** Makes the two forms of a call: on a path, and on a file descriptor. */
  const forms = <A extends unknown[]>(syscall: string, changesOf: (...parameters: A) => Partial<Attributes>) => ({
    path: (given: unknown, ...parameters: A) =>
      files.atPath(syscall, given, (path) => files.change(files.copyUp(path), changesOf(...parameters))),
    descriptor: (fd: number, ...parameters: A) =>
      files.atFile(`f${syscall}`, fd, ({ entry, path }) =>
        files.change(entry.stored ? entry : files.copyUp(path), changesOf(...parameters)),
      ),
  });
  const mode = forms('chmod', (given: number | string) => ({ mode: modeOf(given, 0) }));
  // An id of -1 stays as it is.
  const owner = forms('chown', (uid: number, gid: number) => ({ ...(uid >= 0 && { uid }), ...(gid >= 0 && { gid }) }));
  const times = forms('utime', (accessed: Time, modified: Time) => ({
    atimeMs: timeOf(accessed),
    mtimeMs: timeOf(modified),
  }));
  return {
    chmod: mode.path,
    fchmod: mode.descriptor,
    chown: owner.path,
    lchown: owner.path,
    fchown: owner.descriptor,
    utimes: times.path,
    lutimes: times.path,
    futimes: times.descriptor,
  };
}

/** The functions of `node:fs` that read and write the contents of files. */
import { constants } from 'node:fs';
import { assertionFile } from '#harness/core/self-checks/assertions';
import {
  bytesOf,
  checkSignal,
  flagsOf,
  type GivenOptions,
  modeOf,
  type Options,
  optionsOf,
  type Position,
  pathText,
  positionOf,
  type RangeArguments,
  rangeOf,
} from './arguments.ts';
import { attributesOf } from './attributes.ts';
import { fail, systemCall } from './errors.ts';
import type { FileSystem } from './file-system.ts';
import { type Steps, syncNow } from './steps.ts';
import { passCrashPoint } from './stopped-call.ts';

const { O_DSYNC, O_WRONLY, O_CREAT, O_TRUNC, O_EXCL, COPYFILE_EXCL } = constants;

const open = (files: FileSystem, path: unknown, flags?: Options['flag'], mode?: Options['mode']): number =>
  files.atPath('open', path, (absolute) => files.open(absolute, flagsOf(flags), modeOf(mode, 0o666)));

function* sync(files: FileSystem, syscall: string, fd: number): Steps<void> {
  const file = files.atFile(syscall, fd, (each) => each);
  if (file.path === assertionFile) return;
  if (file.entry.kind === 'device') files.atFile(syscall, fd, () => fail('EINVAL'));
  // A file that is not on the disk has no data to sync, but the journal is still committed.
  const request = { file: files.storedName(file) };
  const operation = file.entry.kind === 'directory' ? 'sync-directory' : 'sync';
  const call = { call: 'sync', operation, file: files.tree.nameOf(file.path) } as const;
  passCrashPoint(files.owner.machine, call, { after: () => syncNow(files, request) });
  const error = yield request;
  if (error !== undefined) files.atFile(syscall, fd, () => fail('EIO'));
}

function* write(files: FileSystem, fd: number, bytes: Uint8Array, position?: number): Steps<number> {
  const flags = files.atFile('write', fd, (file) => {
    files.write(file, bytes, position);
    return file.flags;
  });
  // `O_SYNC` includes this bit.
  if (flags & O_DSYNC) yield* sync(files, 'write', fd);
  return bytes.length;
}

function read(files: FileSystem, fd: number, target: Uint8Array, position: number | undefined): number {
  const bytes = files.atFile('read', fd, (file) => files.read(file, target.length, position));
  target.set(bytes);
  return bytes.length;
}

/** Runs `use` on a file descriptor, or on a path that it opens and closes. */
function* withFile<T>(files: FileSystem, target: unknown, options: Options, use: (fd: number) => Steps<T>): Steps<T> {
  checkSignal(options);
  const given = typeof target === 'number' ? target : (target as { fd?: number } | null)?.fd;
  if (given !== undefined) return yield* use(given);
  const fd = open(files, target, options.flag, options.mode);
  try {
    yield;
    checkSignal(options);
    return yield* use(fd);
  } finally {
    files.close(fd);
  }
}

function writeFile(files: FileSystem, target: unknown, data: unknown, options: Options, flag: string): Steps<void> {
  const bytes = bytesOf(data, options.encoding);
  return withFile(files, target, { ...options, flag: options.flag ?? flag }, function* (fd) {
    yield* write(files, fd, bytes);
    if (options.flush) yield* sync(files, 'fsync', fd);
    yield;
  });
}

function* copyFile(files: FileSystem, source: unknown, target: unknown, mode: number): Steps<void> {
  const paths = [pathText(source), pathText(target)] as const;
  const [bytes, fd] = systemCall('copyfile', paths, () => {
    const from = files.resolve(paths[0]);
    const entry = files.tree.get(from);
    if (entry.kind !== 'file') fail('EISDIR');
    const flags = O_WRONLY | O_CREAT | O_TRUNC | (mode & COPYFILE_EXCL ? O_EXCL : 0);
    const content = entry.stored?.read() ?? files.tree.image.read(from);
    return [content, files.open(files.resolve(paths[1]), flags, attributesOf(entry, from).mode)] as const;
  });
  try {
    yield;
    yield* write(files, fd, bytes);
  } finally {
    files.close(fd);
  }
}

export function fileOperations(files: FileSystem) {
  const ftruncate = (fd: number, length = 0): void =>
    files.atFile('ftruncate', fd, (file) => files.truncate(file, Math.max(0, length)));
  return {
    open: (path: unknown, flags?: Options['flag'], mode?: Options['mode']) => open(files, path, flags, mode),
    close: (fd: number) => files.close(fd),
    fsync: (fd: number) => sync(files, 'fsync', fd),
    fdatasync: (fd: number) => sync(files, 'fdatasync', fd),
    ftruncate,
    truncate: (path: unknown, length?: number) =>
      withFile(files, path, { flag: 'r+' }, function* (fd) {
        ftruncate(fd, length);
        yield;
      }),
    read: (fd: number, buffer: unknown, ...range: RangeArguments) => read(files, fd, ...rangeOf(buffer, ...range)),
    readv(fd: number, buffers: readonly ArrayBufferView[], position?: Position): number {
      const start = positionOf(position);
      return buffers.reduce(
        (done, each) => done + read(files, fd, bytesOf(each), start === undefined ? start : start + done),
        0,
      );
    },
    /** The arguments after a string are its position and its encoding. */
    write: (fd: number, data: unknown, ...rest: unknown[]) =>
      typeof data === 'string'
        ? write(files, fd, bytesOf(data, rest[1] as BufferEncoding), positionOf(rest[0] as Position))
        : write(files, fd, ...rangeOf(data, ...(rest as RangeArguments))),
    writev: (fd: number, buffers: readonly ArrayBufferView[], position?: Position) =>
      write(files, fd, Buffer.concat(buffers.map((each) => bytesOf(each))), positionOf(position)),
    readFile(target: unknown, given: GivenOptions) {
      const options = optionsOf(given);
      return withFile(files, target, options, function* (fd) {
        const bytes = files.atFile('read', fd, (file) => files.read(file, Number.POSITIVE_INFINITY, undefined));
        const buffer = Buffer.from(bytes);
        yield;
        return options.encoding && options.encoding !== 'buffer' ? buffer.toString(options.encoding) : buffer;
      });
    },
    writeFile: (target: unknown, data: unknown, given: GivenOptions) =>
      writeFile(files, target, data, optionsOf(given), 'w'),
    appendFile: (target: unknown, data: unknown, given: GivenOptions) =>
      writeFile(files, target, data, optionsOf(given), 'a'),
    copyFile: (source: unknown, target: unknown, mode = 0) => copyFile(files, source, target, mode),
  };
}

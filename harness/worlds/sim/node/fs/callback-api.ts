/** `node:fs`: the synchronous and callback forms of the operations, and the streams. */
import fs from 'node:fs';
import { promisify, types } from 'node:util';
import type { NodeProcess } from '../process.ts';
import { nodeError, refusingModule } from '../replace.ts';
import { bytesOf, type GivenOptions, optionsOf, pathText } from './arguments.ts';
import { Dir } from './dir.ts';
import { filesOf, refusalAdvice } from './operations.ts';
import { type Operation, runLater, runNow } from './steps.ts';

type AnyFunction = (...parameters: unknown[]) => unknown;

/** The callbacks of these also receive the buffer. The names are the fields of the result of `util.promisify`. */
export const transferResults: Readonly<Record<string, readonly [count: string, data: string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

/** Turns the arguments of `read(fd)` and `read(fd, options)` into those of `read(fd, buffer, options)`. */
export function withReadBuffer([fd, second, ...rest]: readonly unknown[]): unknown[] {
  if (types.isArrayBufferView(second)) return [fd, second, ...rest];
  return [fd, (second as { buffer?: unknown } | undefined)?.buffer ?? Buffer.alloc(16_384), second];
}

function callbackForm(owner: NodeProcess, name: string, operation: Operation): AnyFunction {
  const { files } = filesOf(owner);
  const fields = transferResults[name];
  const form = (...given: unknown[]): void => {
    // Only `close` can be called without a callback.
    const done = name === 'close' && given[1] === undefined ? rethrow : given.pop();
    if (typeof done !== 'function') {
      throw nodeError(TypeError, 'ERR_INVALID_ARG_TYPE', 'The "cb" argument must be of type function.');
    }
    const parameters = name === 'read' ? withReadBuffer(given) : given;
    // Invalid arguments throw instead of reaching the callback.
    if (typeof given[0] !== 'number' && !(given[0] as { fd?: number } | null)?.fd) pathText(given[0]);
    if (name === 'writeFile' || name === 'appendFile') bytesOf(given[1]);
    runLater(files, operation, parameters, (error, result) => {
      if (fields !== undefined) done(error, result ?? 0, parameters[1]);
      else if (result === undefined) done(error);
      else done(error, result);
    });
  };
  if (fields === undefined) return form;
  const promised = (...given: unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      form(...given, (error: Error | null, count: number, data: unknown) =>
        error ? reject(error) : resolve({ [fields[0]]: count, [fields[1]]: data }),
      );
    });
  return Object.defineProperty(form, promisify.custom, { value: promised });
}

function rethrow(error: Error | null): void {
  if (error) throw error;
}

/**
 * Node's own stream class, on the functions of `module`. It is a plain function, because graceful-fs and others call it
 * without `new`.
 */
function streamClass(Real: typeof fs.ReadStream | typeof fs.WriteStream, module: object) {
  function FileStream(this: unknown, path: unknown, given: GivenOptions): unknown {
    const options: { fd?: number | SimulatedFileHandle } = { ...(optionsOf(given) as object) };
    const handle = typeof options.fd === 'object' ? options.fd : undefined;
    const close = (_: number, done: (error?: Error) => void): void => void handle?.close().then(() => done(), done);
    const own = handle ? { ...options, fd: handle.fd, fs: { ...module, close } } : { fs: module, ...options };
    const stream = this instanceof FileStream ? this : Object.create(FileStream.prototype);
    Reflect.apply(Real, stream, [path, own]);
    return stream;
  }
  Object.setPrototypeOf(FileStream.prototype, Real.prototype);
  return Object.defineProperty(FileStream, 'name', { value: Real.name });
}

interface SimulatedFileHandle {
  readonly fd: number;
  close(): Promise<void>;
}

export function createFs(owner: NodeProcess): object {
  const { files, operations } = filesOf(owner);
  const module = refusingModule(owner, 'fs', fs, refusalAdvice);
  for (const [name, operation] of Object.entries(operations)) {
    module[name] = callbackForm(owner, name, operation);
    module[`${name}Sync`] = (...parameters: unknown[]) => runNow(files, operation, parameters);
  }
  for (const name of ['realpath', 'realpathSync']) Object.assign(module[name] as object, { native: module[name] });
  const existsSync = (path: unknown): boolean => {
    try {
      return files.tree.find(files.resolve(pathText(path))) !== undefined;
    } catch {
      return false;
    }
  };
  const exists = (path: unknown, done: (isThere: unknown) => void): void =>
    runLater(files, existsSync, [path], (_, isThere) => done(isThere));
  Object.defineProperty(exists, promisify.custom, {
    value: (path: unknown) => new Promise((resolve) => exists(path, resolve)),
  });
  const ReadStream = streamClass(fs.ReadStream, module);
  const WriteStream = streamClass(fs.WriteStream, module);
  return Object.assign(module, {
    constants: fs.constants,
    promises: owner.builtin('fs/promises'),
    Dir,
    Dirent: fs.Dirent,
    Stats: fs.Stats,
    exists,
    existsSync,
    ReadStream,
    WriteStream,
    FileReadStream: ReadStream,
    FileWriteStream: WriteStream,
    createReadStream: (path: unknown, options: GivenOptions) => ReadStream(path, options),
    createWriteStream: (path: unknown, options: GivenOptions) => WriteStream(path, options),
  });
}

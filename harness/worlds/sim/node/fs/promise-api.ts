/** `node:fs/promises` and its `FileHandle`. */
import { EventEmitter } from 'node:events';
import type fs from 'node:fs';
import promises from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import type { NodeProcess } from '../process.ts';
import { refusingModule } from '../replace.ts';
import { checkSignal, type GivenOptions, optionsOf } from './arguments.ts';
import { transferResults, withReadBuffer } from './callback-api.ts';
import { filesOf, refusalAdvice } from './operations.ts';
import { type Operation, runPromised } from './steps.ts';

/** The methods of `FileHandle` that only pass its file descriptor to an operation. */
const handleMethods = {
  chmod: 'fchmod',
  chown: 'fchown',
  datasync: 'fdatasync',
  read: 'read',
  readFile: 'readFile',
  readv: 'readv',
  stat: 'fstat',
  sync: 'fsync',
  truncate: 'ftruncate',
  utimes: 'futimes',
  write: 'write',
  writev: 'writev',
};

function run(owner: NodeProcess, name: string, ...parameters: unknown[]): Promise<unknown> {
  const { files, operations } = filesOf(owner);
  return runPromised(files, operations[name] as Operation, parameters);
}

const isChunked = (data: unknown): data is AsyncIterable<unknown> =>
  typeof data === 'object' &&
  data !== null &&
  !ArrayBuffer.isView(data) &&
  (Symbol.iterator in data || Symbol.asyncIterator in data);

class FileHandle extends EventEmitter {
  /** The bundler renames a class that refers to itself. */
  static override readonly name = 'FileHandle';
  #fd: number;
  readonly #owner: NodeProcess;
  readonly #pending = new Set<Promise<unknown>>();
  #closing: Promise<void> | undefined;

  constructor(owner: NodeProcess, fd: number) {
    super();
    this.#owner = owner;
    this.#fd = fd;
  }

  static {
    for (const [method, name] of Object.entries(handleMethods)) {
      const value = function (this: FileHandle, ...parameters: unknown[]): Promise<unknown> {
        return this.#run(name, parameters);
      };
      Object.defineProperty(FileHandle.prototype, method, { value, writable: true, configurable: true });
    }
  }

  get fd(): number {
    return this.#fd;
  }

  /** Unlike the other forms, this one also accepts streams and other iterables. */
  async writeFile(data: unknown, given?: GivenOptions): Promise<void> {
    const options = optionsOf(given);
    for await (const chunk of isChunked(data) ? data : [data]) {
      await this.#run('writeFile', [chunk, { ...options, flush: false }]);
    }
    if (options.flush) await this.#run('fsync', []);
  }

  appendFile(data: unknown, given?: GivenOptions): Promise<void> {
    return this.writeFile(data, given);
  }

  createReadStream(options?: object): fs.ReadStream {
    return this.#owner.builtin<typeof fs>('fs').createReadStream('', { ...options, fd: this as never });
  }

  createWriteStream(options?: object): fs.WriteStream {
    return this.#owner.builtin<typeof fs>('fs').createWriteStream('', { ...options, fd: this as never });
  }

  readLines(options?: object): unknown {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Number.POSITIVE_INFINITY });
  }

  readableWebStream(): unknown {
    return Readable.toWeb(this.createReadStream({ autoClose: false }));
  }

  /** Waits for the operations that are in progress. */
  close(): Promise<void> {
    this.#closing ??= (async () => {
      const fd = this.#fd;
      this.#fd = -1;
      this.emit('close');
      await Promise.allSettled(this.#pending);
      await run(this.#owner, 'close', fd);
    })();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(name: string, given: readonly unknown[]): Promise<unknown> {
    if (this.#fd === -1) throw Object.assign(new Error('file closed'), { code: 'EBADF', syscall: name });
    const parameters = name === 'read' ? withReadBuffer([this.#fd, ...given]) : [this.#fd, ...given];
    const work = run(this.#owner, name, ...parameters);
    this.#pending.add(work);
    const result = await work.finally(() => this.#pending.delete(work));
    const fields = transferResults[name];
    return fields === undefined ? result : { __proto__: null, [fields[0]]: result, [fields[1]]: parameters[1] };
  }
}

export function createFsPromises(owner: NodeProcess): object {
  const module = refusingModule(owner, 'fs.promises', promises, refusalAdvice);
  for (const name of Object.keys(filesOf(owner).operations)) {
    if (name in promises) module[name] = (...parameters: unknown[]) => run(owner, name, ...parameters);
  }
  const open = async (...parameters: unknown[]): Promise<FileHandle> =>
    new FileHandle(owner, (await run(owner, 'open', ...parameters)) as number);
  const writeWith = (flag: string) => async (target: unknown, data: unknown, given: GivenOptions) => {
    if (target instanceof FileHandle) return target.writeFile(data, given);
    const options = { ...optionsOf(given), flag: optionsOf(given).flag ?? flag };
    if (!isChunked(data)) return run(owner, 'writeFile', target, data, options);
    checkSignal(options);
    const handle = await open(target, options.flag, options.mode);
    return handle.writeFile(data, options).finally(() => handle.close());
  };
  return Object.assign(module, { open, writeFile: writeWith('w'), appendFile: writeWith('a') });
}

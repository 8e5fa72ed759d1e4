import type { Dirent } from 'node:fs';
import { nodeError } from '../replace.ts';
import type { FileSystem } from './file-system.ts';
import { type Callback, runLater, runPromised } from './steps.ts';

/** The result of `fs.opendir`. It holds the entries that the folder had when it was opened. */
export class Dir {
  readonly path: string;
  readonly #files: FileSystem;
  #entries: Iterator<Dirent, undefined> | undefined;

  constructor(files: FileSystem, path: string, entries: readonly Dirent[]) {
    this.path = path;
    this.#files = files;
    this.#entries = entries.values();
  }

  readSync(): Dirent | null {
    return this.#openEntries().next().value ?? null;
  }

  closeSync(): void {
    this.#openEntries();
    this.#entries = undefined;
  }

  read(done?: Callback): Promise<unknown> | undefined {
    return this.#later(() => this.readSync(), done);
  }

  close(done?: Callback): Promise<unknown> | undefined {
    return this.#later(() => this.closeSync(), done);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<unknown> {
    try {
      for (let entry = await this.read(); entry !== null; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  #openEntries(): Iterator<Dirent, undefined> {
    if (this.#entries === undefined) throw nodeError(Error, 'ERR_DIR_CLOSED', 'Directory handle was closed');
    return this.#entries;
  }

  #later(operation: () => unknown, done: Callback | undefined): Promise<unknown> | undefined {
    if (done === undefined) return runPromised(this.#files, operation, []);
    runLater(this.#files, operation, [], done);
    return undefined;
  }
}

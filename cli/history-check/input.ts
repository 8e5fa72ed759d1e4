/** The input of `check` and `convert`. A file on disk is read in parts. A pipe can be read only once, so it is read at once. */
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Bytes } from '../../harness/histories/formats/large-file.ts';
import { readBytes } from '../files.ts';

/** The content of a file, or the absolute path of a large one. */
export type Input = Uint8Array | string;

/** In bytes. A smaller file is checked too quickly for streaming or progress to matter. */
const large = 4_000_000;

/** @throws HarnessError (`bad-input`) if the file cannot be read. */
export function inputAt(folder: string, file: string): Input {
  const path = resolve(folder, file);
  try {
    const stats = statSync(path);
    if (stats.isFile() && stats.size > large) {
      closeSync(openSync(path, 'r'));
      // Another process would not find the same file under `/dev/stdin`.
      if (!/^\/(dev\/(stdin|fd\/)|proc\/)/.test(path)) return path;
    }
  } catch {
    // `readBytes` reports the problem.
  }
  return readBytes(folder, file);
}

/** Gives `use` the content of the input. Data that is appended to the file meanwhile is ignored. */
export async function withBytes<T>(input: Input, file: string, use: (bytes: Bytes) => Promise<T>): Promise<T> {
  if (typeof input !== 'string') return use(input);
  const descriptor = openSync(input, 'r');
  const reused = Buffer.allocUnsafeSlow(2 ** 20);
  const subarray = (from: number, to: number): Uint8Array => {
    const part = to - from <= reused.length ? reused.subarray(0, to - from) : Buffer.allocUnsafeSlow(to - from);
    for (let done = 0; done < part.length; ) {
      const count = readSync(descriptor, part, done, part.length - done, from + done);
      if (count === 0) {
        const message = `${file} became shorter while it was being read.`;
        throw new HarnessError({ code: 'bad-input', message, hint: 'Try again when nothing is writing to it.' });
      }
      done += count;
    }
    return part;
  };
  try {
    return await use({ length: fstatSync(descriptor).size, subarray });
  } finally {
    closeSync(descriptor);
  }
}

/** The input of `check` and `convert`. A file on disk is read in parts. A pipe can be read only once, so it is read at once. */
import {
  closeSync,
  createReadStream,
  fstatSync,
  openSync,
  readSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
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

/** In bytes. A small archive must not fill the disk. */
const maxUnpacked = 4_000_000_000;

/**
 * Opens a file, or an unpacked copy if it is a gzip archive: the readers make several passes, and zlib cannot stream synchronously.
 * The copy has no name, so it disappears with the process. If unpacking fails, this opens the archive, whose reader says why.
 */
async function openUnpacked(path: string): Promise<number> {
  const packed = openSync(path, 'r');
  const magic = Buffer.alloc(2);
  readSync(packed, magic, 0, 2, 0);
  if (magic.readUInt16BE() !== 0x1f8b) return packed;
  const [{ createGunzip }, { tmpdir }] = [process.getBuiltinModule('node:zlib'), process.getBuiltinModule('node:os')];
  let copy: number | undefined;
  try {
    const name = join(tmpdir(), `pitchpole-${crypto.randomUUID()}`);
    copy = openSync(name, 'wx+', 0o600);
    unlinkSync(name);
    const gunzip = createGunzip({ chunkSize: 2 ** 18 });
    process.getBuiltinModule('node:stream').pipeline(createReadStream(path), gunzip, () => {});
    let size = 0;
    for await (const block of gunzip as AsyncIterable<Buffer>) {
      size += block.length;
      if (size > maxUnpacked) break;
      writeFileSync(copy, block);
    }
    if (size <= maxUnpacked && gunzip.bytesWritten === fstatSync(packed).size) {
      closeSync(packed);
      return copy;
    }
  } catch {
    // The archive is damaged, or there is no room for the copy.
  }
  if (copy !== undefined) closeSync(copy);
  return packed;
}

/** Gives `use` the content of the input. Data that is appended to the file meanwhile is ignored. */
export async function withBytes<T>(input: Input, file: string, use: (bytes: Bytes) => Promise<T>): Promise<T> {
  if (typeof input !== 'string') return use(input);
  const descriptor = await openUnpacked(input);
  const reused = Buffer.allocUnsafeSlow(2 ** 20);
  const subarray = (from: number, to: number): Uint8Array => {
    const part = to - from <= reused.length ? reused.subarray(0, to - from) : Buffer.allocUnsafeSlow(to - from);
    for (let done = 0; done < part.length;) {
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

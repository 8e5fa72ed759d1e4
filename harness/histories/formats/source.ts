/**
 * Turns the bytes of a history file into text, and decompresses gzip whatever the file is named.
 *
 * A file is rejected if it expands beyond 400 MB, or if its archive is truncated or followed by other data. Anything that a
 * reader skipped silently could have changed the verdict.
 */
import type { InflateRaw } from 'node:zlib';
import { HarnessError } from '../../core/util/errors.ts';
import { isDbcopBinary } from './dbcop-binary.ts';
import { decodeText } from './decode.ts';
import { formatOf } from './detect.ts';
import { withoutSurroundings } from './pasted.ts';

/** The maximum uncompressed size in bytes. JavaScript strings are limited to 536,870,888 characters. */
export const largest = 400_000_000;

export type Source =
  { readonly kind: 'text'; readonly text: string } | { readonly kind: 'dbcop-binary'; readonly bytes: Uint8Array };

/** Throws a HarnessError (`bad-input`). */
export function sourceOf(packed: Uint8Array, file: string, maxBytes = largest): Source {
  const bytes = isGzip(packed) ? unpacked(packed, file, maxBytes) : packed;
  if (bytes.byteLength > maxBytes) throw tooManyBytes(file, maxBytes);
  if (isDbcopBinary(bytes)) return { kind: 'dbcop-binary', bytes };
  const archive = archives.find(({ magic, at = 0 }) => magic.every((byte, i) => bytes[at + i] === byte));
  if (archive !== undefined) {
    throw refusal(`${file} is packed as ${archive.name}.`, archive.hint ?? 'Unpack it and pass the history inside.');
  }
  const text = withoutSurroundings(decodeText(bytes, file), file, formatOf);
  return { kind: 'text', text };
}

export const isGzip = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

export const tooManyBytes = (file: string, maxBytes = largest): HarnessError =>
  refusal(`${file}: it has more than ${maxBytes} bytes.`, 'Check it in parts.');

/** Unsupported archive formats that are common in bug reports, by their magic bytes. */
const archives: readonly {
  readonly name: string;
  readonly magic: readonly number[];
  readonly at?: number;
  readonly hint?: string;
}[] = [
  { name: 'zip', magic: [0x50, 0x4b, 3, 4] },
  { name: 'bzip2', magic: [0x42, 0x5a, 0x68] },
  { name: 'xz', magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a] },
  { name: 'zstd', magic: [0x28, 0xb5, 0x2f, 0xfd] },
  {
    name: "Jepsen's own test.jepsen",
    magic: [0x4a, 0x45, 0x50, 0x53, 0x45, 0x4e],
    hint: 'Pass the history.edn in the same folder.',
  },
  { name: 'tar', magic: [0x75, 0x73, 0x74, 0x61, 0x72], at: 257 },
];

export function unpacked(packed: Uint8Array, file: string, maxBytes = largest): Uint8Array {
  // Loaded on demand, because most files are not compressed.
  const { gunzipSync } = process.getBuiltinModule('node:zlib');
  try {
    // The last four bytes are the unpacked size. With room for all of it, zlib does not have to copy its output.
    const size = packed.length < 4 ? 0 : Buffer.from(packed.subarray(-4)).readUInt32LE();
    const options = { chunkSize: Math.min(size, maxBytes) + 16_384, maxOutputLength: maxBytes, info: true };
    const { buffer, engine } = gunzipSync(packed, options as object) as unknown as {
      readonly buffer: Uint8Array;
      readonly engine: InflateRaw;
    };
    if (engine.bytesWritten !== packed.byteLength) {
      throw refusal(
        `${file}: the gzip archive ends after ${engine.bytesWritten} of its ${packed.byteLength} bytes.`,
        'Remove what follows it.',
      );
    }
    return buffer;
  } catch (cause) {
    if (cause instanceof HarnessError) throw cause;
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === 'ERR_BUFFER_TOO_LARGE')
      throw refusal(`${file}: it unpacks to more than ${maxBytes} bytes.`, 'Check it in parts.');
    throw refusal(`${file}: it has a gzip header but cannot be unpacked: ${message}.`, 'Pack it again.', cause);
  }
}

const refusal = (message: string, hint: string, cause?: unknown): HarnessError =>
  new HarnessError({ code: 'bad-input', message, hint, cause });

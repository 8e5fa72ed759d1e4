/**
 * Decodes a large history chunk by chunk, so that its text is never in memory as a whole. The readers are the same as for a
 * small file.
 *
 * This applies to EDN and JSON in UTF-8. Other encodings and formats, and files that begin with prose, are decoded at once.
 */
import { isUtf8 } from 'node:buffer';
import { repeatable } from '../text.ts';
import { withNewlines } from './decode.ts';
import { formatOf } from './detect.ts';
import { hasFence, withoutEnd } from './pasted.ts';
import { largest, tooManyBytes } from './source.ts';

/** The content of a file, on disk or in memory. */
export interface Bytes {
  readonly length: number;
  /** The result may be overwritten by the next call. */
  subarray(from: number, to: number): Uint8Array;
}

export interface LargeText {
  readonly format: 'edn' | 'json' | 'pitchpole';
  /** The beginning of the text, from which the format was detected. */
  readonly head: string;
  readonly chunks: Iterable<string>;
}

export interface Chunking {
  /** Called after each chunk with the share of the file that has been read, from 0 to 1. */
  readonly onProgress?: ((share: number) => void) | undefined;
  /** In bytes. The default is small enough for V8's young generation, where garbage is free. */
  readonly chunkSize?: number | undefined;
}

/** The format is detected from this many chunks. A file that has no more is not large. */
const headChunks = 16;

/** Returns undefined if the file has to be decoded at once. */
export function largeTextOf(bytes: Bytes, file: string, chunking: Chunking = {}): LargeText | undefined {
  const { onProgress, chunkSize = 32_768 } = chunking;
  if (bytes.length <= headChunks * chunkSize) return undefined;
  const start = bytes.subarray(0, headChunks * chunkSize);
  // UTF-16 and binary formats have zero bytes.
  if (start.includes(0)) return undefined;
  const head = withNewlines(new TextDecoder().decode(start));
  const format = hasFence(head) ? undefined : formatOf(head);
  if (format !== 'edn' && format !== 'json' && format !== 'pitchpole') return undefined;
  for (const block of blocksOf(bytes, file, 8 * chunkSize)) if (!isUtf8(block)) return undefined;
  const chunks = repeatable(function* () {
    let read = 0;
    for (const block of blocksOf(bytes, file, chunkSize)) {
      const text = withNewlines(block.toString());
      const chunk = read === 0 ? text.replace(/^\uFEFF+/, '') : text;
      read += block.length;
      yield read === bytes.length ? withoutEnd(chunk) : chunk;
      onProgress?.(read / bytes.length);
    }
  });
  return { format, head, chunks };
}

const [newline, closeCurly] = [10, 125];

/** Cuts after a newline, or else after a `}`. The last block is longer than the others, so that it has all of a closing remark. */
function* blocksOf(bytes: Bytes, file: string, size: number): Generator<Buffer> {
  for (let from = 0, span = size; from < bytes.length;) {
    const isLast = from + span + size >= bytes.length;
    const part = bytes.subarray(from, isLast ? bytes.length : from + span);
    const block = Buffer.from(part.buffer, part.byteOffset, part.length);
    const end = isLast ? block.length : block.lastIndexOf(newline) + 1 || block.lastIndexOf(closeCurly) + 1;
    if (end > 0) yield block.subarray(0, end);
    else if (span > largest) throw tooManyBytes(file);
    from += end;
    span = end > 0 ? size : 2 * span;
  }
}

/**
 * A history file as its bytes came: unpacked where it is gzip (whatever its name says), and as text where it is text.
 *
 * Much is refused. A file that unpacks to more than 400 MB is one (a small file may unpack to anything),
 * and an archive that is cut off or followed by something else another: whatever a reader would skip in silence might have
 * changed the verdict.
 */
import { gunzipSync, type InflateRaw } from 'node:zlib';
import { HarnessError } from '../../core/util/errors.ts';
import { isDbcopBinary } from './dbcop-binary.ts';
import { decoded } from './decode.ts';
import { formatOf } from './detect.ts';
import { withoutSurroundings } from './pasted.ts';

/** Of the unpacked file, in bytes. JavaScript's strings end at 536 870 888 characters. */
export const largest = 400_000_000;

export type Source =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'dbcop-binary'; readonly bytes: Uint8Array };

/** Throws a HarnessError (`bad-input`). */
export function sourceOf(packed: Uint8Array, file: string, most = largest): Source {
  const bytes = packed[0] === 0x1f && packed[1] === 0x8b ? unpacked(packed, file, most) : packed;
  if (bytes.byteLength > most) throw refusal(`${file}: it has more than ${most} bytes.`, 'Check it in parts.');
  if (isDbcopBinary(bytes)) return { kind: 'dbcop-binary', bytes };
  const archive = archives.find(({ magic, at = 0 }) => magic.every((byte, i) => bytes[at + i] === byte));
  if (archive !== undefined) {
    throw refusal(
      `${file} is packed as ${archive.name}.`,
      archive.hint ?? 'Unpack it, and give the history that is in it.',
    );
  }
  const text = withoutSurroundings(decoded(bytes, file), file, formatOf);
  return { kind: 'text', text };
}

/** What people attach to bug reports and we do not unpack, by the bytes that it has at a place. */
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
    hint: 'Give the history.edn that Jepsen wrote beside it.',
  },
  { name: 'tar', magic: [0x75, 0x73, 0x74, 0x61, 0x72], at: 257 },
];

function unpacked(packed: Uint8Array, file: string, most: number): Uint8Array {
  try {
    const { buffer, engine } = gunzipSync(packed, { maxOutputLength: most, info: true } as object) as unknown as {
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
      throw refusal(`${file}: it unpacks to more than ${most} bytes.`, 'Check it in parts.');
    throw refusal(`${file}: it begins as gzip does and cannot be unpacked: ${message}.`, 'Pack it again.', cause);
  }
}

const refusal = (message: string, hint: string, cause?: unknown): HarnessError =>
  new HarnessError({ code: 'bad-input', message, hint, cause });

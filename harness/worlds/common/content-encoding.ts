/** Decompresses the body of an HTTP message. */
import zlib from 'node:zlib';

type Decoder = (bytes: Buffer, options: { maxOutputLength: number }) => Buffer;

const decoders = new Map<string, readonly Decoder[]>([
  ['gzip', [zlib.unzipSync]],
  ['x-gzip', [zlib.unzipSync]],
  ['deflate', [zlib.unzipSync, zlib.inflateRawSync]],
  ['br', [zlib.brotliDecompressSync]],
  ['zstd', [zlib.zstdDecompressSync]],
]);

/**
 * Returns undefined if the body is not compressed, cannot be decompressed, or would exceed `maxBytes`.
 *
 * @param codings the value of `Content-Encoding`, which lists them in the order in which they were applied
 */
export function decodedBody(bytes: Buffer, codings: string | undefined, maxBytes: number): Buffer | undefined {
  return codings
    ?.toLowerCase()
    .split(',')
    .reduceRight<Buffer | undefined>((body, coding) => body && decodedOnce(body, coding.trim(), maxBytes), bytes);
}

function decodedOnce(bytes: Buffer, coding: string, maxOutputLength: number): Buffer | undefined {
  for (const decode of decoders.get(coding) ?? []) {
    try {
      return decode(bytes, { maxOutputLength });
    } catch {
      // The next decoder may fit.
    }
  }
  return undefined;
}

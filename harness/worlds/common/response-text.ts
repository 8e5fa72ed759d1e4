/** Decodes the body of an HTTP response as `fetch` does. */

import { brotliDecompressSync, constants, gunzipSync, inflateRawSync, inflateSync } from 'node:zlib';
import { answerTooLarge, maxAnswerBytes } from '../../core/util/input-limits.ts';

/** Decompresses the body and drops a byte order mark. `codings` is the header `Content-Encoding`. */
export const responseText = (body: Buffer, codings: string): string =>
  decompress(body, codings)
    .toString()
    .replace(/^\uFEFF/, '');

/** Like `fetch`, these accept a stream without its last block. */
const zlibOptions = { finishFlush: constants.Z_SYNC_FLUSH, maxOutputLength: maxAnswerBytes };
const decoders = new Map<string, (body: Buffer) => Buffer>([
  ['gzip', (body) => gunzipSync(body, zlibOptions)],
  ['x-gzip', (body) => gunzipSync(body, zlibOptions)],
  // Some servers leave out the zlib header.
  ['deflate', (body) => (((body[0] ?? 0) & 0x0f) === 8 ? inflateSync : inflateRawSync)(body, zlibOptions)],
  ['br', (body) => brotliDecompressSync(body, { ...zlibOptions, finishFlush: constants.BROTLI_OPERATION_FLUSH })],
]);

/** As in `fetch`, the body stays as it is if any of the codings is unknown. */
function decompress(body: Buffer, codings: string): Buffer {
  const steps = codings.split(',').map((coding) => decoders.get(coding.trim().toLowerCase()));
  if (body.length === 0 || !steps.every((step) => step !== undefined)) return body;
  try {
    return steps.reduceRight((bytes, step) => step(bytes), body);
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE' ? answerTooLarge() : error;
  }
}

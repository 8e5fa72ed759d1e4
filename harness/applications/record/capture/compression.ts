/** Makes a compressed body readable. */
import { decodedBody } from '#harness/worlds/common/content-encoding';
import { type Headers, withoutHeaders } from './exchange.ts';

/** Of a recorded body. */
export const maxKeptBytes = 20e6;

/** A body that cannot be decompressed stays as it is, with its headers. */
export function decompressed(bytes: Buffer, headers: Headers): { readonly bytes: Buffer; readonly headers: Headers } {
  const plain = decodedBody(bytes, headers['content-encoding'], maxKeptBytes);
  return plain ? { bytes: plain, headers: withoutHeaders(headers, /^content-(encoding|length)$/) } : { bytes, headers };
}

/** Reads one HTTP/1.1 response from the bytes of a connection, in time that is linear in their number. */

import type { PlainResponse } from '#harness/core/model/target';
import { answerTooLarge, maxAnswerBytes } from '#harness/core/util/input-limits';
import { responseText } from '../../common/response-text.ts';

export interface ParsedResponse extends PlainResponse {
  /** The connection can carry another request. */
  readonly isReusable: boolean;
}

/**
 * Takes the next bytes of the connection.
 *
 * @param hasEnded the server has closed the connection, which ends a body without a length
 * @returns undefined if more bytes are needed
 * @throws Error if the bytes are not HTTP, and a HarnessError if the body is too large
 */
export type ResponseParser = (bytes: Uint8Array, hasEnded: boolean) => ParsedResponse | undefined;

export function createResponseParser(): ResponseParser {
  const input: Input = { unread: Buffer.alloc(0), hasEnded: false, bodyBytes: 0 };
  const reading = readResponse(input);
  return (bytes, hasEnded) => {
    input.unread = Buffer.concat([input.unread, bytes]);
    input.hasEnded = hasEnded;
    return reading.next().value;
  };
}

interface Input {
  unread: Buffer;
  hasEnded: boolean;
  bodyBytes: number;
}

/** Yields whenever it needs more bytes. */
type Reading<T> = Generator<undefined, T>;

const maxHeadBytes = 2 ** 20;

function* readResponse(input: Input): Reading<ParsedResponse> {
  const [statusLine = '', ...lines] = (yield* readUntil(input, '\r\n\r\n')).split('\r\n');
  const [, minor, code] = /^HTTP\/1\.([01]) (\d{3})\b/.exec(statusLine) ?? [];
  if (code === undefined) throw new Error('the response is not HTTP/1.1');
  const status = Number(code);
  if (status < 200) return yield* readResponse(input);
  const headers = new Map<string, string>();
  for (const line of lines) {
    const colon = line.indexOf(':');
    const [name, value] = [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
    headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value);
  }
  const length = status === 204 || status === 304 ? '0' : headers.get('content-length');
  const parts: Buffer[] = [];
  if (length !== '0' && /chunked$/i.test(headers.get('transfer-encoding') ?? '')) yield* readChunks(input, parts);
  else if (length === undefined || /^\d+$/.test(length)) yield* readBytes(input, Number(length ?? Infinity), parts);
  else throw new Error('the response has an invalid Content-Length');
  const body = responseText(Buffer.concat(parts), headers.get('content-encoding') ?? '');
  const isReusable = minor === '1' && !input.hasEnded && !/close/i.test(headers.get('connection') ?? '');
  return { status, headers, body, isReusable };
}

function* readUntil(input: Input, delimiter: string): Reading<string> {
  for (; ; yield) {
    const { unread } = input;
    const end = unread.indexOf(delimiter);
    if (end >= 0) {
      input.unread = unread.subarray(end + delimiter.length);
      return unread.toString('latin1', 0, end);
    }
    if (unread.length > maxHeadBytes) throw new Error('the response has more than 1 MiB of headers');
  }
}

/** An infinite `count` reads to the end of the connection. */
function* readBytes(input: Input, count: number, parts: Buffer[]): Reading<void> {
  for (let left = count; ; yield) {
    const part = input.unread.subarray(0, left);
    input.bodyBytes += part.length;
    if (input.bodyBytes > maxAnswerBytes) throw answerTooLarge();
    parts.push(part);
    input.unread = input.unread.subarray(part.length);
    left -= part.length;
    if (left === 0 || (left === Infinity && input.hasEnded)) return;
  }
}

function* readChunks(input: Input, parts: Buffer[]): Reading<void> {
  for (;;) {
    const size = Number.parseInt(yield* readUntil(input, '\r\n'), 16);
    if (!(size >= 0)) throw new Error('the response has an invalid chunk size');
    if (size === 0) break;
    yield* readBytes(input, size, parts);
    yield* readUntil(input, '\r\n');
  }
  // Trailers may follow the last chunk.
  while ((yield* readUntil(input, '\r\n')) !== '');
}

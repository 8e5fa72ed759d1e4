/** Reads one HTTP/1.1 response from the bytes of a connection, in time that is linear in their number. */

import { chunk } from 'es-toolkit';
import { HTTPParser, type OnHeadersCompleteParser } from 'http-parser-js';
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

const maxHeadBytes = 2 ** 20;

// The default would drop the highest bit of each byte in a header.
HTTPParser.encoding = 'latin1';
HTTPParser.maxHeaderSize = maxHeadBytes;

type Head = Parameters<OnHeadersCompleteParser>[0];

export function createResponseParser(): ResponseParser {
  const parser = new HTTPParser(HTTPParser.RESPONSE);
  const parts: Buffer[] = [];
  let bodyBytes = 0;
  let head: Head | undefined;
  let complete: Head | undefined;
  parser[HTTPParser.kOnHeadersComplete] = (parsed) => {
    head = parsed;
  };
  parser[HTTPParser.kOnBody] = (part) => {
    bodyBytes += part.length;
    if (bodyBytes > maxAnswerBytes) throw answerTooLarge();
    if (complete === undefined) parts.push(part);
  };
  parser[HTTPParser.kOnMessageComplete] = () => {
    // The real response follows an informational one.
    if (head !== undefined && head.statusCode >= 200) complete ??= head;
  };
  return (bytes, hasEnded) => {
    const result = parser.execute(Buffer.from(bytes));
    if (hasEnded) parser.finish();
    if (complete !== undefined) return responseOf(complete, Buffer.concat(parts), hasEnded);
    if (typeof result === 'number') return undefined;
    throw new Error('the response is not HTTP/1.1, or has more than 1 MiB of headers', { cause: result });
  };
}

function responseOf(head: Head, bytes: Buffer, hasEnded: boolean): ParsedResponse {
  const headers = new Map<string, string>();
  for (const [spelled = '', value = ''] of chunk(head.headers, 2)) {
    const name = spelled.toLowerCase();
    headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value);
  }
  const body = responseText(bytes, headers.get('content-encoding') ?? '');
  return { status: head.statusCode, headers, body, isReusable: head.shouldKeepAlive && !hasEnded };
}

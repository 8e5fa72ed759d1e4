/** Sends a recorded request over HTTP, with the values of a replay in place of the recorded ones. */

import { request as httpRequest, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { mapStrings } from '#harness/core/secrets/records';
import { decompressed } from '../../record/capture/compression.ts';
import { type Exchange, typeOf, withoutHeaders } from '../../record/capture/exchange.ts';
import { headersOf, maxHeaderSize } from '../../record/capture/relay.ts';
import { withValues } from './given-values.ts';
import type { GivenValue, Recorded } from './model.ts';

/** A request may be held, or be the first one after a restart. */
const timeoutMs = 30_000;
/** A replay has its own connection, and its body may have another length. */
const framingHeader = /^(connection|content-length|transfer-encoding)$/;

export async function send(
  address: string,
  request: Recorded,
  values: ReadonlyMap<GivenValue, string>,
): Promise<Exchange> {
  const { exchange } = request;
  const isForm = typeOf(exchange.headers).endsWith('urlencoded');
  // Latin-1 keeps each byte of an upload.
  const recorded = Buffer.from(exchange.bytes ?? exchange.body).toString('latin1');
  const body = Buffer.from(withValues(recorded, request, values, isForm), 'latin1');
  const kept = withoutHeaders(exchange.headers, framingHeader);
  const headers = mapStrings(kept, (value) => withValues(value, request, values));
  const path = withValues(exchange.path, request, values);

  const reply = await new Promise<IncomingMessage>((resolve, reject) => {
    const options = {
      method: exchange.method,
      path,
      headers: { ...headers, ...(body.length > 0 && { 'content-length': body.length }) },
      maxHeaderSize,
      agent: false,
      signal: AbortSignal.timeout(timeoutMs),
    };
    httpRequest(`http://${address}`, options, resolve).on('error', reject).end(body);
  });
  const plain = decompressed(await buffer(reply), headersOf(reply));
  const answer = { status: reply.statusCode ?? 0, responseHeaders: plain.headers, response: String(plain.bytes) };
  return { ...exchange, path, headers, body: String(body), ...answer };
}

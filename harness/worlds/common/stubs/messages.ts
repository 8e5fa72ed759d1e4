/** Converts between Node's HTTP messages, what a route sees, and the bytes that the decoder of calls reads. */
import { type IncomingMessage, STATUS_CODES } from 'node:http';
import { parseExactly, withPlainDigits } from '#harness/core/history/exact-json';
import type { RetryAfter, StubRequest, StubResponse } from '#harness/core/model/stack/stub';
import type { Json, JsonObject } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { decodedBody } from '../content-encoding.ts';

const maxDecodedBytes = 100e6;

export function contentOf(
  { method = '', url = '', headers }: IncomingMessage,
  bytes: Buffer,
): Omit<StubRequest, 'id' | 'from' | 'route' | 'params'> {
  const [path = '', query = ''] = url.split(/\?(.*)/);
  const decoded = decodedBody(bytes, headers['content-encoding'], maxDecodedBytes);
  const text = (decoded ?? bytes).toString();
  return {
    method,
    path,
    query: withCommas(fieldsOf(query)),
    headers: withCommas(headers),
    body: jsonOf(text) ?? (/x-www-form-urlencoded/i.test(headers['content-type'] ?? '') ? fieldsOf(text) : {}),
    text,
  };
}

const withCommas = (fields: object): Record<string, string> =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, String(value)]));

/** A field that is repeated becomes a list. */
function fieldsOf(text: string): JsonObject {
  const fields = [...groupBy(new URLSearchParams(text), ([name]) => name)];
  return Object.fromEntries(
    fields.map(([name, same]) => [name, same.length > 1 ? same.map(([, value]) => value) : same[0][1]]),
  );
}

/** As in the responses to actions, an integer that a number would round becomes a string of digits. */
function jsonOf(text: string): JsonObject | undefined {
  try {
    return /^\s*[{[]/.test(text) ? (withPlainDigits(parseExactly(text) as Json) as JsonObject) : undefined;
  } catch {
    return undefined;
  }
}

export const errorResponse = (
  status: number,
  message: string,
  retryAfter: RetryAfter = { seconds: 1, as: status === 429 ? 'seconds' : 'none' },
): StubResponse => ({
  status,
  headers: [['content-type', 'application/json'], ...retryHeaders(retryAfter)],
  body: Buffer.from(JSON.stringify({ error: { message } })),
});

function retryHeaders({ seconds, as }: RetryAfter): StubResponse['headers'] {
  if (as === 'none') return [];
  if (as === 'seconds') return [['retry-after', String(seconds)]];
  // In the simulator, a stub reads the simulated clock.
  return [['retry-after', new Date(1000 * Math.ceil(Date.now() / 1000 + seconds)).toUTCString()]];
}

/** Gives a field of a JSON object another value, or adds it. Any other body is replaced by such an object. */
export function alteredResponse(response: StubResponse, field: string): StubResponse {
  const body = jsonOf(Buffer.from(response.body).toString());
  return { ...response, body: Buffer.from(JSON.stringify({ ...body, [field]: otherThan(body?.[field]) })) };
}

/** The type stays, so that the service can still parse it. A number changes by more than rounding does. */
function otherThan(value: Json = null): Json {
  if (value === null) return 1;
  if (typeof value === 'number') return 2 * Math.abs(value) + 1;
  if (typeof value === 'string') return `${value}x`;
  if (typeof value === 'boolean') return !value;
  if (Array.isArray(value)) return [...value, otherThan(value[0])];
  const fields = Object.entries(value).map(([name, inner]) => [name, otherThan(inner)]);
  return fields.length === 0 ? { altered: true } : Object.fromEntries(fields);
}

/** The headers, with the length of the whole body in place of any other framing. */
export const framed = ({ headers, body }: Omit<StubResponse, 'status'>): StubResponse['headers'] => [
  ...headers.filter(([name]) => name !== 'content-length' && name !== 'transfer-encoding'),
  ['content-length', String(body.length)],
];

export const requestBytes = ({ method, url, headers }: IncomingMessage, body: Buffer): string =>
  bytesOf(`${method} ${url} HTTP/1.1`, {
    headers: Object.entries(headers).map(([name, value]) => [name, String(value)]),
    body,
  });

export const responseBytes = (response: StubResponse): string =>
  bytesOf(`HTTP/1.1 ${response.status} ${STATUS_CODES[response.status] ?? ''}`, response);

function bytesOf(firstLine: string, message: Omit<StubResponse, 'status'>): string {
  const lines = framed(message).map(([name, value]) => `${name}: ${value}`);
  return [firstLine, ...lines, '', Buffer.from(message.body).toString('latin1')].join('\r\n');
}

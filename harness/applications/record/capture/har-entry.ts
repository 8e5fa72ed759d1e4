/** Turns the entries of a HAR file into exchanges, whichever tool has saved them. */
import { unescape as percentDecode } from 'node:querystring';
import { groupsOf } from '#harness/core/util/groups';
import { decompressed } from './compression.ts';
import {
  bodyOf,
  type Exchange,
  type Headers,
  isRedirect,
  isStatic,
  isWrite,
  jsonIn,
  typeOf,
  withoutHeaders,
} from './exchange.ts';
import type { Entry, HarFile, Pairs } from './har-file.ts';

export interface Saved {
  readonly url: URL;
  readonly exchange: Exchange;
  /** What the tool has not saved. */
  readonly lacks: { readonly body: boolean; readonly response: boolean };
}

type Answer = Pick<Exchange, 'status' | 'responseHeaders' | 'response'>;

/** These describe the connection on which the file was recorded. */
const ofTransport =
  /^(:|proxy-|(host|connection|keep-alive|te|expect|content-length|(accept|content|transfer)-encoding)?$)/;

/** Leaves out static files, and what a browser sends or answers on its own. */
export function savedIn({ entries, bytesOf }: HarFile): readonly Saved[] {
  const answers = entries.map(({ response }) => answerOf(response, bytesOf(response.content)));
  const isShown = (value: string): boolean => answers.some(({ response }) => shows(response, value));
  return entries.flatMap(({ request, response }, index) => {
    const url = URL.parse(request.url);
    if (url === null || !/^https?:$/.test(url.protocol)) return [];
    if (url.search === '') url.search = encodedForm(request.queryString);
    const method = request.method.toUpperCase();
    const { headers, bytes } = contentOf(request, bytesOf(request.postData), isShown);
    const own = withoutHeaders(method === 'GET' ? withoutHeaders(headers, /^if-/) : headers, ofTransport);
    const exchange = {
      method,
      path: url.pathname + url.search,
      headers: own,
      ...bodyOf(bytes),
      ...(answers[index] as Answer),
    };
    const hasAnswer =
      exchange.status > 0 && (isRedirect(exchange) || exchange.response !== '' || response.content.size <= 0);
    // Chromium and Safari do not store a body that has a file in it, or store it without the file.
    const lacksFile = /filename="[^"]+"\r\n(.+\r\n)*\r\n\r\n--/.test(exchange.body);
    const lacks = {
      body: lacksFile || (bytes.length === 0 && Number(headers['content-length']) > 0),
      response: !hasAnswer,
    };
    return isNoise(exchange, url) ? [] : { url, exchange, lacks };
  });
}

function isNoise(exchange: Exchange, url: URL): boolean {
  const { method, status, responseHeaders } = exchange;
  const isToTls =
    isRedirect(exchange) && url.protocol === 'http:' && responseHeaders.location === url.href.replace('http', 'https');
  return (
    isStatic(exchange) || isToTls || ['OPTIONS', 'CONNECT'].includes(method) || (status < 200 && !isWrite(exchange))
  );
}

function answerOf({ status, headers, cookies, content, redirectURL }: Entry['response'], saved: Buffer): Answer {
  const type = content.mimeType.includes('unknown') ? '' : content.mimeType;
  const all = headersOf(headers, { 'content-type': type, location: redirectURL, 'set-cookie': joined(cookies, ', ') });
  return {
    // For a 304, the browser stores the content from its cache.
    status: status === 304 ? 200 : Math.max(0, status),
    responseHeaders: withoutHeaders(all, ofTransport),
    // Firefox gives a redirect the content of the page that it led to.
    response: all.location && all['content-length'] === '0' ? '' : String(decompressed(saved, all).bytes),
  };
}

function contentOf(
  { postData: { mimeType, params }, cookies, bodySize, ...request }: Entry['request'],
  saved: Buffer,
  isShown: (value: string) => boolean,
): { readonly headers: Headers; readonly bytes: Buffer } {
  const headers = headersOf(request.headers, { 'content-type': mimeType, cookie: joined(cookies, '; ') });
  if (saved.length > 0 || params.length === 0) return decompressed(saved, headers);
  // Some tools store a form only as its fields.
  const boundary = /boundary="?([^";]+)/.exec(headers['content-type'] ?? '')?.[1] ?? 'pitchpole-boundary';
  const [type, body] =
    typeOf(headers) === 'multipart/form-data'
      ? [`multipart/form-data; boundary=${boundary}`, multipartOf(params, boundary)]
      : ['application/x-www-form-urlencoded', formOf(params, Number(headers['content-length'] ?? bodySize), isShown)];
  return { headers: { ...headers, 'content-type': type }, bytes: Buffer.from(body) };
}

/** Chrome stores the fields as they were sent, and other tools decode them. */
function formOf(params: Pairs, length: number, isShown: (value: string) => boolean): string {
  const [asSent, encoded] = [joined(params, '&'), encodedForm(params)];
  const texts = params.flatMap(({ name, value }) => [name, value]);
  if (texts.some((text) => /[^!-~]|&|%(?![\da-f]{2})/i.test(text)) || length === encoded.length) return encoded;
  if (length === asSent.length) return asSent;
  const decode = (text: string): string => percentDecode(text.replaceAll('+', ' '));
  const ambiguous = texts.filter((text) => decode(text) !== text);
  if (ambiguous.map(decode).some(isShown)) return asSent;
  return !ambiguous.some(isShown) && asSent.includes('%') ? asSent : encoded;
}

function shows(response: string, value: string): boolean {
  const json = jsonIn(response);
  if (json !== undefined) return JSON.stringify(json).includes(JSON.stringify(value).slice(1, -1));
  return response.replaceAll('&amp;', '&').includes(value);
}

function multipartOf(params: Pairs, boundary: string): string {
  const quoted = (name: string): string => `"${name.replace(/["\r\n]/g, encodeURIComponent)}"`;
  const parts = params.map(({ name, value, fileName, contentType }) => {
    const file =
      fileName && `; filename=${quoted(fileName)}\r\nContent-Type: ${contentType || 'application/octet-stream'}`;
    return `--${boundary}\r\nContent-Disposition: form-data; name=${quoted(name)}${file}\r\n\r\n${value}\r\n`;
  });
  return `${parts.join('')}--${boundary}--\r\n`;
}

const joined = (pairs: Pairs, separator: string): string =>
  pairs.map(({ name, value }) => `${name}=${value}`).join(separator);

const encodedForm = (pairs: Pairs): string =>
  String(new URLSearchParams(pairs.map(({ name, value }): [string, string] => [name, value])));

/** HTTP/2 sends each cookie in a header of its own, and Firefox joins repeated headers with line breaks. */
function headersOf(pairs: Pairs, defaults: Headers): Headers {
  const listed = groupsOf(pairs, ({ name }) => name.toLowerCase()).map((same) => {
    const name = same[0].name.toLowerCase();
    return [name, same.flatMap(({ value }) => value.split(/\r?\n/)).join(name === 'cookie' ? '; ' : ', ')];
  });
  return Object.fromEntries([...Object.entries(defaults).filter(([, value]) => value !== ''), ...listed]);
}

/** HTTP/1.0 and 1.1. A call is a request and its final response. */
import { type Bytes, isBinary, type Parser, textOf } from './bytes.ts';
import { type Exchange, type Exchanges, maxExcerpt, maxPending, type Parsers } from './protocol.ts';

/** The only headers that are recorded. They identify a request, and none is a credential. */
export const shownHeaders = /^((x-)?(idempotency-key|request-id|correlation-id)|if-match|retry-after)$/;
/** Only at the root or below a customary prefix, because `/jobs/ready` is a call. */
export const healthCheck =
  /^(GET|HEAD) (\/(api|v\d+|actuator|_?internal|[_q-]))*\/_?(health(z|check|-check|y)?|ready|readyz|readiness|livez|liveness|ping|metrics)(\/(live|ready)\w*)?\/?$/;

interface Head {
  shown: string;
  /** Undefined if no header gives it. */
  length: number | 'chunked' | undefined;
}

interface Pending {
  readonly method: string;
  /** Reports the request, once. A server may respond before the body has arrived. */
  open(body?: string): Exchange | undefined;
}

export function http(exchanges: Exchanges): Parsers {
  const pending: Pending[] = [];
  return { requests: requests(exchanges, pending), replies: replies(exchanges, pending) };
}

/** Replaces the segments that look like values: `/v1/orders/o18?full=1` becomes `/v1/orders/:id`. */
export function routeOf(target: string): string {
  const path = target.replace(/^\w+:\/\/[^/]*/, '').replace(/[?#].*/, '');
  const isName = (segment: string): boolean => /^(v\d{1,2}|oauth2|[a-z_.*-]{0,31})$/i.test(segment);
  return path
    .split('/', 12)
    .map((segment) => (isName(segment) ? segment : ':id'))
    .join('/');
}

function* requests(exchanges: Exchanges, pending: Pending[]): Parser {
  while (pending.length < maxPending) {
    const line = yield 'line';
    if (line === '') continue;
    const [, method, target = ''] = /^([A-Z-]{3,20}) (\S+) HTTP\/1\.[01]$/.exec(line) ?? [];
    if (method === undefined) return;
    const head = yield* readHead();
    if (head === undefined) return;
    const label = `${method} ${routeOf(target)}`;
    let exchange: Exchange | undefined;
    const open: Pending['open'] = (body = '') => {
      if (!healthCheck.test(label)) exchange ??= exchanges.open(label, `${method} ${target}${head.shown}${body}`);
      return exchange;
    };
    pending.push({ method, open });
    const body = yield* readBody(head.length ?? 0);
    if (body === undefined) return;
    open(body);
  }
}

function* replies(exchanges: Exchanges, pending: Pending[]): Parser {
  for (;;) {
    const [, code, reason = ''] = /^HTTP\/1\.[01] (\d{3})(.*)$/.exec(yield 'line') ?? [];
    if (code === undefined) return;
    const head = yield* readHead();
    if (head === undefined) return;
    const status = Number(code);
    if (status < 200 && status !== 101) continue;
    const { method, open } = pending.shift() ?? {};
    const exchange = open?.();
    const start = { text: `${code}${reason}${head.shown}`, isError: status >= 400 };
    // Another protocol follows.
    if (status === 101 || (method === 'CONNECT' && status < 300)) return exchanges.end(exchange, start);
    const hasBody = method !== 'HEAD' && status !== 204 && status !== 304;
    // The caller of a write may go on as soon as it has the status. A body without a length ends with the connection.
    if (method !== 'GET' || start.isError || (hasBody && head.length === undefined)) exchanges.preview(exchange, start);
    const body = yield* readBody(hasBody ? (head.length ?? Number.POSITIVE_INFINITY) : 0);
    if (body === undefined) return;
    const isEmpty = method === 'GET' && !start.isError && (!hasBody || isEmptyBody(body));
    exchanges.end(exchange, { ...start, text: start.text + body, isEmpty });
  }
}

function* readHead(): Parser<Head | undefined> {
  const head: Head = { shown: '', length: undefined };
  for (let line = yield 'line'; line !== ''; line = yield 'line') {
    const colon = line.indexOf(':');
    if (colon < 1) return undefined;
    const [name, value] = [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
    if (name === 'transfer-encoding' && /chunked$/i.test(value)) head.length = 'chunked';
    else if (name === 'content-length') {
      if (!/^\d{1,15}$/.test(value)) return undefined;
      head.length ??= Number(value);
    } else if (shownHeaders.test(name) && head.shown.length < maxExcerpt) head.shown += `\n${textOf(line)}`;
  }
  return head;
}

/** Returns the start of the body after a blank line, or undefined if it is malformed. */
function* readBody(length: number | 'chunked'): Parser<string | undefined> {
  if (length !== 'chunked') return showBody(yield length, length);
  let [start, total] = ['', 0];
  for (;;) {
    const digits = /^[\da-f]{1,12}\b/i.exec(yield 'line')?.[0];
    if (digits === undefined) return undefined;
    const size = Number.parseInt(digits, 16);
    if (size === 0) return (yield* readHead()) && showBody(start, total);
    const chunk = yield size;
    yield 'line';
    if (start.length < maxExcerpt) start += chunk;
    total += size;
  }
}

export const isEmptyBody = (body: string): boolean => /^\s*(\[\]|\{\}|null)\s*$/.test(body);

export function showBody(bytes: Bytes, length: number): string {
  if (length === 0) return '';
  const start = bytes.slice(0, 2 * maxExcerpt);
  // In a multipart form, a password is not next to its name, so it could not be masked.
  return `\n\n${isBinary(start) || start.startsWith('--') ? `<${length} bytes>` : textOf(start)}`;
}

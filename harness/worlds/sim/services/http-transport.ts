/**
 * Sends the plain HTTP requests of clients over simulated TCP. `fetch` works in the simulator too, but its web streams take more
 * CPU time than most services need to answer. Connections are reused, and errors are reported, as `fetch` does.
 */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { PlainRequest, PlainResponse } from '#harness/core/model/target';
import { HarnessError } from '#harness/core/util/errors';
import type { Cancel, Machine, Stream } from '../programs/machine.ts';
import { createResponseParser, type ParsedResponse, type ResponseParser } from './http-parser.ts';

/** Servers close idle connections, Node.js after 5 s. A request that crosses their FIN would get an unknown outcome. */
const defaultIdleLimit = seconds(4);

interface HttpConnection {
  readonly stream: Stream;
  /** Set while a request is in flight. */
  exchange?: Exchange | undefined;
  /** Set while the connection is idle. */
  cancelExpiry?: Cancel;
}

interface Exchange {
  readonly request: Uint8Array;
  readonly parse: ResponseParser;
  readonly cancelTimeout: Cancel;
  resolve(response: PlainResponse): void;
  reject(error: Error): void;
}

const networkError = (code: string, message: string): Error =>
  new TypeError('fetch failed', { cause: { code, message } });

/** @param machine the clients' machine. The result must be called in its process. */
export function createHttpTransport(machine: Machine): (request: PlainRequest) => Promise<PlainResponse> {
  const idleByHost = new Map<string, HttpConnection[]>();

  function open({ hostname, port }: URL, idle: HttpConnection[]): HttpConnection {
    const to = { address: hostname, port: Number(port || 80) };
    const stream = machine.connect(to, {
      connected: () => void (connection.exchange && stream.write(connection.exchange.request)),
      data: (bytes) => read(connection, idle, bytes, false),
      ended: () => read(connection, idle, new Uint8Array(), true),
      failed: (code) => drop(connection, idle, networkError(code, `${code} ${to.address}:${to.port}`)),
    });
    const connection: HttpConnection = { stream };
    return connection;
  }

  function read(connection: HttpConnection, idle: HttpConnection[], bytes: Uint8Array, hasEnded: boolean): void {
    const { exchange } = connection;
    let response: ParsedResponse | undefined;
    try {
      response = exchange?.parse(bytes, hasEnded);
    } catch (error) {
      drop(
        connection,
        idle,
        error instanceof HarnessError ? error : networkError('HPE_INVALID', (error as Error).message),
      );
      return;
    }
    if (exchange === undefined || response === undefined) {
      if (hasEnded || exchange === undefined)
        drop(connection, idle, networkError('UND_ERR_SOCKET', 'other side closed'));
      return;
    }
    connection.exchange = undefined;
    exchange.cancelTimeout();
    exchange.resolve(response);
    const limit = response.isReusable ? idleLimitOf(response) : 0;
    if (limit <= 0) drop(connection, idle);
    else {
      idle.push(connection);
      connection.cancelExpiry = machine.after(limit, () => drop(connection, idle));
    }
  }

  return (request) =>
    new Promise((resolve, reject) => {
      const { url, timeoutMs } = request;
      const idle = idleByHost.get(url.host) ?? [];
      idleByHost.set(url.host, idle);
      const reused = idle.pop();
      const connection = reused ?? open(url, idle);
      const cancelTimeout = machine.after(milliseconds(timeoutMs), () =>
        drop(connection, idle, new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
      );
      connection.exchange = {
        request: bytesOf(request),
        parse: createResponseParser(),
        cancelTimeout,
        resolve,
        reject,
      };
      reused?.cancelExpiry?.();
      reused?.stream.write(connection.exchange.request);
    });
}

/** Closes a connection, and fails its request with `error`. */
function drop(connection: HttpConnection, idle: HttpConnection[], error?: Error): void {
  const { stream, exchange, cancelExpiry } = connection;
  connection.exchange = undefined;
  if (idle.includes(connection)) idle.splice(idle.indexOf(connection), 1);
  cancelExpiry?.();
  stream.close();
  exchange?.cancelTimeout();
  if (error !== undefined) exchange?.reject(error);
}

function idleLimitOf({ headers }: PlainResponse): number {
  const announced = /\btimeout=(\d+)/.exec(headers.get('keep-alive') ?? '')?.[1];
  return announced === undefined ? defaultIdleLimit : seconds(Number(announced) - 1);
}

function bytesOf({ url, method, headers, body }: PlainRequest): Uint8Array {
  const all = {
    host: url.host,
    connection: 'keep-alive',
    accept: '*/*',
    'user-agent': 'node',
    ...headers,
    ...((body !== undefined || !['GET', 'DELETE'].includes(method)) && {
      'content-length': Buffer.byteLength(body ?? ''),
    }),
  };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.from(`${method} ${url.pathname}${url.search} HTTP/1.1\r\n${lines.join('')}\r\n${body ?? ''}`);
}

/** Serves the ports of a stack on loopback addresses, and keeps the requests that pass. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer as createListener, type Server, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '#harness/core/util/defined';
import { errorMessage } from '#harness/core/util/errors';
import { asksForFile, type Exchange, isStatic, isWrite } from './exchange.ts';
import { headersOf, maxHeaderSize, type Relay, relayOf } from './relay.ts';
import { connectTo, passThrough, type Route, sortConnection } from './sockets.ts';
import { createTurns, type Drain, oneAtATime } from './turns.ts';

/** How long a write may still take after its client has ended. */
const settleMs = 10_000;
/** How long a watched write keeps its turn. It must end at some time, because a POST can be a long poll too. */
const writeTurnMs = 30_000;

/**
 * Is called before a request is forwarded, and its result before the client gets the answer. The status is 0 if none came.
 * Neither is called for the path of a static file, and the result is not called if the answer turns out to be one.
 */
export type Watch = (sent: Exchange) => Promise<(answered: Exchange) => Promise<void>>;

export interface RecordingProxy {
  /** Leads to the application. */
  readonly url: string;
  /** Serves another route on a free port. Resolves to its URL. */
  listen(route: Route): Promise<string>;
  /** Serves a connection of another listener. */
  accept(client: Socket, route: Route): void;
  /**
   * The answered requests, without static files. A write stands where it was sent and a read where it was answered, so a long poll
   * follows the write that it reports.
   */
  exchanges(): readonly Exchange[];
  /** Returns the exchanges, and forgets them. */
  take(): readonly Exchange[];
  /** Waits for the requests in flight, except slow reads. */
  settled(): Promise<void>;
  /** What has changed in the stores since the last exchange. */
  readonly changes: Drain;
  /** Why the last request without an answer got none. */
  failure(): string | undefined;
  close(): void;
}

/**
 * The `Host` header stays, so that the links which the application makes lead back here.
 *
 * @param observer with it, requests pass one at a time. With a drain, each exchange has its `changes`. With `watch`, none is kept.
 */
export async function openProxy(
  address: string | Route['address'],
  seen: (exchange: Exchange) => void,
  observer?: Drain | { readonly watch: Watch },
): Promise<RecordingProxy> {
  const kept: { readonly at: number; readonly exchange: Exchange }[] = [];
  const inFlight = new Set<Relay>();
  const sockets = new Map<Socket, Route>();
  const listeners: Server[] = [];
  const takeTurn = createTurns();
  const changes = typeof observer === 'function' ? oneAtATime(observer) : undefined;
  const watch = typeof observer === 'object' ? observer.watch : undefined;
  let moments = 0;
  let failure: string | undefined;
  let isClosed = false;

  function tracked(socket: Socket, route: Route): Socket {
    sockets.set(socket, route);
    return socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket));
  }

  async function record(relay: Relay, route: Route): Promise<void> {
    inFlight.add(relay);
    const endTurn = observer && !asksForFile(relay.sent) ? await takeTurn() : undefined;
    let turnTimer: NodeJS.Timeout | undefined;
    const turnedSlow = (): void => {
      if (watch && isWrite(relay.sent)) turnTimer ??= setTimeout(() => endTurn?.(), writeTurnMs);
      else endTurn?.();
      if (!isWrite(relay.sent)) inFlight.delete(relay);
    };
    try {
      if (isClosed) return;
      const sent = { ...relay.sent, ...defined({ to: route.to }) };
      const onAnswer = asksForFile(sent) ? undefined : await watch?.(sent);
      if (isClosed) return;
      const sentAt = moments++;
      const answered = await relay.send(tracked(connectTo(route), route), turnedSlow).catch(async (error: unknown) => {
        if (!isClosed) await onAnswer?.(sent);
        throw error;
      });
      if (isStatic(answered)) return;
      const at = isWrite(answered) ? sentAt : moments++;
      // A store that does not answer its observer must not break the client's request.
      const exchange = { ...answered, ...defined({ to: route.to, changes: await changes?.().catch(() => undefined) }) };
      if (onAnswer) await onAnswer(exchange);
      else kept.splice(kept.findLastIndex((one) => one.at < at) + 1, 0, { at, exchange });
      seen(exchange);
    } finally {
      clearTimeout(turnTimer);
      endTurn?.();
      inFlight.delete(relay);
    }
  }

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!request.url?.startsWith('/'))
      return void response.writeHead(400).end('Use this address as the site, not as a proxy.\n');
    const route = sockets.get(request.socket) as Route;
    try {
      const relay = relayOf(request, await buffer(request), response);
      await record(relay, route);
      relay.finish();
    } catch (error) {
      failure = errorMessage(error);
      if (response.headersSent) response.destroy();
      else response.writeHead(502).end(`The application did not answer: ${failure}\n`);
    }
  }

  const options = { maxHeaderSize, keepAliveTimeout: 0, shouldUpgradeCallback: acceptsUpgrade };
  const server = createServer(options, (...both) => void serve(...both));
  // A page may need its WebSocket, although a flow cannot have one.
  server.on('upgrade', (request, client, rest) => {
    const route = sockets.get(request.socket) as Route;
    client.unshift(Buffer.concat([headOf(request), rest]));
    passThrough(client, tracked(connectTo(route), route));
  });

  const accept: RecordingProxy['accept'] = (client, route) =>
    sortConnection(tracked(client.setNoDelay(), route), route, () => server.emit('connection', client));

  async function listen(route: Route): Promise<string> {
    const listener = createListener((client) => accept(client, route));
    listeners.push(listener);
    await once(listener.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
  }

  async function settled(): Promise<void> {
    for (const end = performance.now() + settleMs; inFlight.size > 0 && performance.now() < end;) await sleep(10);
  }

  return {
    url: await listen({ address: typeof address === 'string' ? () => address : address }),
    listen,
    accept,
    exchanges: () => kept.map(({ exchange }) => exchange),
    take: () => kept.splice(0).map(({ exchange }) => exchange),
    settled,
    changes: () => settled().then(() => changes?.() ?? []),
    failure: () => failure,
    close() {
      isClosed = true;
      for (const listener of listeners) listener.close();
      for (const socket of sockets.keys()) socket.destroy();
    },
  };
}

/** Java's client offers HTTP/2 with each plain request. The offer is removed, so that the request can be recorded. */
function acceptsUpgrade({ headers }: IncomingMessage): boolean {
  if (headers.upgrade !== 'h2c') return true;
  for (const name of ['upgrade', 'connection', 'http2-settings']) delete headers[name];
  return false;
}

function headOf(request: IncomingMessage): Buffer {
  const lines = Object.entries(headersOf(request)).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.from(`${request.method} ${request.url} HTTP/1.1\r\n${lines.join('')}\r\n`, 'latin1');
}

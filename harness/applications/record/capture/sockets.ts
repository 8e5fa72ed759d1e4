/** Tells HTTP from other protocols on a published port, and passes the others through. */
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Endpoint } from './exchange.ts';

/** Where the connections to one port lead. */
export interface Route {
  /** Absent for the application. */
  readonly to?: Endpoint;
  /** The `host:port` in the run. Of several replicas, it names one that runs. */
  address(): string;
  /** Called for each connection that does not speak HTTP/1. */
  unrecorded?(isTls: boolean): void;
}

/** After this silence, the client may be waiting for a greeting, as with MySQL and SMTP. */
const greetingAfterMs = 50;
const tlsHandshake = 0x16;

export function connectTo({ address }: Route): Socket {
  const { hostname, port } = new URL(`http://${address()}`);
  const socket = connect({ host: hostname, port: Number(port || 80), noDelay: true });
  return socket.on('error', () => socket.destroy());
}

export function passThrough(client: Duplex, upstream: Socket): void {
  client.on('close', () => upstream.destroySoon());
  upstream.on('error', () => client.destroy());
  client.pipe(upstream).pipe(client);
}

/** Calls `serveHttp` if the client starts with a request line. */
export function sortConnection(client: Socket, route: Route, serveHttp: () => void): void {
  let upstream: Socket | undefined;
  const dropUpstream = (): void => void upstream?.destroy();
  const pass = (isTls: boolean): void => {
    route.unrecorded?.(isTls);
    upstream?.off('data', greeted);
    client.off('data', spoke).off('close', dropUpstream);
    passThrough(client, upstream?.writable ? upstream : connectTo(route));
  };
  const greeted = (greeting: Buffer): void => {
    // A web server may end an idle connection with a 408.
    if (greeting.toString('latin1').startsWith('HTTP/')) return;
    client.write(greeting);
    pass(false);
  };
  const spoke = (start: Buffer): void => {
    clearTimeout(timer);
    client.pause().unshift(start);
    if (/^[A-Z-]+ (\S+ HTTP\/1\.|\/\S*$)/.test(start.toString('latin1'))) {
      dropUpstream();
      serveHttp();
      client.resume();
    } else pass(start[0] === tlsHandshake);
  };
  const timer = setTimeout(() => {
    // Browsers connect in advance, and an idle connection would block an application that has one worker.
    if (route.to !== undefined && !client.destroyed) upstream = connectTo(route).once('data', greeted);
  }, greetingAfterMs);
  client.once('data', spoke).on('close', dropUpstream);
}

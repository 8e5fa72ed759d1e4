/** The plain requests by which a protocol is told, and HTTP for the servers that speak it. */
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import type { Port } from './family.ts';

/** A server of another protocol may wait for more, and so never answers. */
const greetingTimeoutMs = 1500;

/** @param address `host:port`, or a port as it is */
export function portOf(address: string | Port): Port {
  if (typeof address !== 'string') return address;
  const [host = '', port] = address.split(':');
  return { host, port: Number(port) };
}

export function connectTo({ host, port, tls: secure }: Port): net.Socket {
  const socket = secure === undefined ? net.connect({ host, port }) : tls.connect({ ...secure, host, port });
  // An error reaches the caller through whatever waits for the socket.
  return socket.setNoDelay().on('error', () => {});
}

/** Sends the request, if any, and resolves to the first bytes that arrive. They are empty if none do. */
export async function greet(port: Port, request?: Uint8Array | string): Promise<Buffer> {
  const socket = connectTo(port);
  const answer = Promise.withResolvers<Buffer>();
  socket.once('data', answer.resolve).once('close', () => answer.resolve(Buffer.alloc(0)));
  socket.setTimeout(greetingTimeoutMs, () => socket.destroy());
  if (request !== undefined) socket.write(request);
  return answer.promise.finally(() => socket.destroy());
}

/** A server that wants a certificate may end the handshake, but it does so in the words of TLS. */
export async function speaksTls(port: Port): Promise<boolean> {
  const socket = connectTo({ ...port, tls: { rejectUnauthorized: false } });
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(greetingTimeoutMs) });
    return true;
  } catch (error) {
    return /^ERR_SSL_.*ALERT/.test(String(Object(error).code));
  } finally {
    socket.destroy();
  }
}

/** Since TLS 1.3, a server says so only after the handshake. */
export async function wantsCertificate(port: Port): Promise<boolean> {
  const socket = connectTo({ ...port, tls: { rejectUnauthorized: false } }).resume();
  const [error] = await once(socket, 'error', { signal: AbortSignal.timeout(greetingTimeoutMs) }).catch(() => []);
  socket.destroy();
  return /ALERT_(CERTIFICATE_REQUIRED|BAD_CERTIFICATE|HANDSHAKE_FAILURE)/.test(String(Object(error).code));
}

export interface HttpAnswer {
  readonly status: number;
  readonly text: string;
}

export interface HttpSession {
  send(method: string, path: string, body?: string, headers?: Readonly<Record<string, string>>): Promise<HttpAnswer>;
  close(): void;
}

/** It keeps one connection open. */
export function openHttp({ host, port, tls: secure }: Port): HttpSession {
  const module = secure === undefined ? http : https;
  const agent = new module.Agent({ keepAlive: true, ...secure });
  return {
    async send(method, path, body, headers = {}) {
      const request = module.request({ host, port, method, path, headers, agent }).on('error', () => {});
      request.end(body);
      const [response] = (await once(request, 'response')) as [http.IncomingMessage];
      return { status: response.statusCode ?? 0, text: await text(response) };
    },
    close: () => agent.destroy(),
  };
}

/** One request on a connection of its own. Undefined if no answer comes. */
export async function askHttp(
  port: Port,
  ...request: Parameters<HttpSession['send']>
): Promise<HttpAnswer | undefined> {
  const session = openHttp(port);
  const timer = setTimeout(session.close, greetingTimeoutMs);
  try {
    return await session.send(...request);
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
    session.close();
  }
}

/** @throws Error unless the status is 2xx */
export function jsonIn<Body>({ status, text: body }: HttpAnswer): Body {
  if (status >= 200 && status < 300) return JSON.parse(body) as Body;
  throw new Error(`HTTP ${status}: ${body.replace(/\s+/g, ' ').trim().slice(0, 200)}`);
}

/** Systems that speak HTTP. One request, one answer: nothing is sent twice. */
import type { Json } from '../../../harness/core/model/types.ts';
import { clientsOf } from './actions.ts';
import type { Session } from './session-client.ts';

export class HttpError extends Error {
  readonly status: number;

  constructor(status: number, text: string) {
    super(`HTTP ${status}: ${text.replace(/\s+/g, ' ').trim().slice(0, 200)}`);
    this.status = status;
  }
}

interface Request {
  readonly method?: string;
  readonly body?: Json;
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
}

/** The answer as JSON. @throws HttpError where its status is no 2xx */
export async function request<T = Json>(
  address: string,
  path: string,
  { method = 'POST', body, headers, timeoutMs = 2000 }: Request = {},
): Promise<T> {
  const answer = await fetch(`http://${address}${path}`, {
    method,
    redirect: 'manual',
    signal: AbortSignal.timeout(timeoutMs),
    ...(body === undefined
      ? {}
      : { body: JSON.stringify(body), headers: { 'content-type': 'application/json', ...headers } }),
  }).catch((error: Error) => {
    // On a busy machine our own impatience proves nothing against the server (see `inTime`).
    throw error.name === 'TimeoutError' ? new Error(`given up after ${timeoutMs} ms`) : error;
  });
  const text = await answer.text();
  if (!answer.ok) throw new HttpError(answer.status, text);
  return JSON.parse(text) as T;
}

export interface Endpoint extends Session {
  readonly address: string;
}

/** Never kept: a node that was started again has another address, and `fetch` keeps the connections. */
export const endpointAt = (address: string): Endpoint => ({ address, isOpen: () => false, end() {} });

export const httpClient = clientsOf(async (address) => endpointAt(address));

/** Of the small services of ours that stand beside a system in its container. */
export const servicePort = 8080;

/** Reads and writes of registers at such a service. */
export const registerService = httpClient({
  read: ({ address }, { key }) => request(address, `/read/${key}`),
  write: ({ address }, { key, input }) => request(address, `/write/${key}/${input}`),
});

/** `System.ready` of such a service. */
export const saysReady = (address: string): Promise<boolean> => request<boolean>(address, '/ready');

/**
 * A client for services that speak HTTP: one line for each operation of a workload says which request it is.
 *
 * What an answer means is decided here, once. A 4xx was refused and a refused connection never made: both certainly did not
 * happen. After a 5xx, a time-out or a broken connection nobody knows, unless it was only a read.
 */
import { promisedClient } from './core/model/define.ts';
import type { ClientFactory } from './core/model/target.ts';
import type { Completion, Invocation, Json } from './core/model/types.ts';

export interface HttpRequests {
  /** What the node answers: JSON as its value, any other text as it is, and null for 404. */
  get(path: string): Promise<Json>;
  put(path: string, body?: Json): Promise<Json>;
  post(path: string, body?: Json): Promise<Json>;
  delete(path: string): Promise<Json>;
  /** Any other request; one that is refused throws. */
  send(path: string, request: RequestInit): Promise<Response>;
}

export interface HttpOperation extends HttpRequests, Omit<Invocation, 'key'> {
  readonly key: string;
}

/** For each action what is asked. The value of a read is its output; `false` says that a compare-and-set did not swap. */
export type HttpActions = Readonly<Record<string, (operation: HttpOperation) => Promise<Json | undefined>>>;

export interface HttpOptions {
  /** How long an answer may take (1000). */
  readonly timeoutMs?: number;
  /** Sent with every request, such as `authorization`. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** The actions that it knows, so that a load can do without the others. */
export type HttpClient = ClientFactory & { readonly actions: readonly string[] };

export function httpClient(actions: HttpActions, { timeoutMs = 1000, headers = {} }: HttpOptions = {}): HttpClient {
  const client: ClientFactory = (connection) =>
    promisedClient(async (invocation): Promise<Completion> => {
      const { action, key = '', node = connection.node } = invocation;
      const act = Object.hasOwn(actions, action) ? actions[action] : undefined;
      if (act === undefined) return { type: 'fail', error: `the client has no \`${action}\`` };
      const send: HttpRequests['send'] = async (path, request) => {
        const response = await fetch(`http://${connection.address(node)}${path}`, {
          ...request,
          headers: { ...headers, ...(request.headers as Record<string, string> | undefined) },
          signal: AbortSignal.timeout(timeoutMs),
        });
        if (response.ok) return response;
        throw new Refusal(response.status, `HTTP ${response.status} ${(await response.text()).slice(0, 200)}`.trim());
      };
      try {
        const value = await act({ ...invocation, key, ...requestsOver(send) });
        if (value === false) return { type: 'fail', error: 'precondition' };
        return { type: 'ok', output: writes.includes(action) ? null : (value ?? null) };
      } catch (error) {
        return failureOf(error, action === 'read', timeoutMs);
      }
    });
  return Object.assign(client, { actions: Object.keys(actions) });
}

/** What these answer says nothing about the data. */
const writes = ['write', 'cas', 'append', 'add'];

class Refusal extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

function requestsOver(send: HttpRequests['send']): HttpRequests {
  const withBody = (method: string) => async (path: string, body?: Json) =>
    answerOf(
      await send(path, {
        method,
        ...(body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
      }),
    );
  return {
    send,
    async get(path) {
      try {
        return await answerOf(await send(path, {}));
      } catch (error) {
        if (error instanceof Refusal && error.status === 404) return null;
        throw error;
      }
    },
    put: withBody('PUT'),
    post: withBody('POST'),
    delete: withBody('DELETE'),
  };
}

async function answerOf(response: Response): Promise<Json> {
  const text = await response.text();
  if (text === '') return null;
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}

/** @throws what is a mistake of the client's own code */
function failureOf(error: unknown, reads: boolean, timeoutMs: number): Completion {
  if (error instanceof Refusal) {
    const { status, message } = error;
    if (status === 409 || status === 412) return { type: 'fail', error: 'precondition' };
    return { type: reads || status < 500 ? 'fail' : 'info', error: message };
  }
  if (!(error instanceof Error)) throw error;
  if (error.name === 'TimeoutError')
    return { type: reads ? 'fail' : 'info', error: `no answer within ${timeoutMs} ms` };
  // `fetch` says of what it failed one level deeper; without that it is no matter of the network.
  const { code, message } = (error.cause ?? {}) as { readonly code?: string; readonly message?: string };
  if (code === undefined && message === undefined) throw error;
  return {
    type: reads || code === 'ECONNREFUSED' ? 'fail' : 'info',
    error: [code, message].filter(Boolean).join(': '),
  };
}

/**
 * A client for HTTP services. The user maps each action of a workload to requests, and this file decides the outcome.
 *
 * A wrong `ok` or `fail` leads to a wrong verdict, so the outcome depends on every request that the action sent, not only
 * on the last response. Anything uncertain is `info`.
 */
import { promisedClient } from '../core/model/define.ts';
import type { ClientFactory } from '../core/model/target.ts';
import type { Completion, Invocation, Json } from '../core/model/types.ts';
import { type DurationText, toMillis } from '../core/util/duration.ts';

/** Requests to the client's node. Each one throws unless the status is 2xx. */
export interface HttpRequests {
  /** Returns the body, parsed if it is JSON. Returns null for a 404 or an empty body. */
  get(path: string): Promise<Json>;
  /** Sends `body` as JSON and returns the response body, parsed if it is JSON. */
  put(path: string, body?: Json): Promise<Json>;
  /** Sends `body` as JSON and returns the response body, parsed if it is JSON. */
  post(path: string, body?: Json): Promise<Json>;
  /** Returns the response body, parsed if it is JSON. */
  delete(path: string): Promise<Json>;
  /** Sends any other request. Takes the options of `fetch`, except `signal`: use `timeoutMs`. */
  send(path: string, request: RequestInit): Promise<Response>;
}

/** The argument of an action: the operation to perform, and the functions that send requests. */
export interface HttpOperation extends HttpRequests, Omit<Invocation, 'key'> {
  /** The key that the operation reads or writes. Empty if the workload has no keys. */
  readonly key: string;
}

/** One function per action. `read` returns the value that it read; `cas` returns `false` if it did not swap. */
export type HttpActions = Readonly<Record<string, (operation: HttpOperation) => Promise<Json | undefined>>>;

/** Options of `httpClient`. */
export interface HttpOptions {
  /** Timeout for each request, in milliseconds or as text such as `'2s'`. Default: 1 s. */
  readonly timeoutMs?: number | DurationText;
  /** Headers to send with every request, such as `authorization`. */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Treat 202 Accepted as success. Set this if your service makes a request durable before it answers 202, or if your
   * actions wait for the work to finish. Default: false.
   */
  readonly trustAccepted?: boolean;
}

/** A client factory that lists its actions, so that a workload can leave out the others. */
export type HttpClient = ClientFactory & { readonly actions: readonly string[] };

/**
 * Creates a client for an HTTP service from one function per action.
 *
 * A write is `fail` only if the connection was refused or the status was 4xx, and no other request of the action can
 * have changed anything. It is `info` after 202, 207, 3xx, 408, 460, 499, 5xx, a timeout or a broken connection.
 * A `read` that does not return a value is always `fail`. GET, HEAD and OPTIONS are assumed to change nothing.
 *
 * @example
 * httpClient({
 *   read: ({ key, get }) => get(`/kv/${key}`),
 *   write: ({ key, input, put }) => put(`/kv/${key}`, input),
 * });
 */
export function httpClient(actions: HttpActions, options: HttpOptions = {}): HttpClient {
  const { headers = {}, trustAccepted = false } = options;
  const timeoutMs = Math.ceil(toMillis(options.timeoutMs ?? 1000, 'timeoutMs'));
  const client: ClientFactory = (connection) =>
    promisedClient(async (invocation): Promise<Completion> => {
      const { action, key = '', node = connection.node } = invocation;
      const perform = Object.hasOwn(actions, action) ? actions[action] : undefined;
      if (perform === undefined) return { type: 'fail', error: `the client has no \`${action}\`` };
      const isRead = action === 'read';
      const session = openSession(() => connection.address(node), { timeoutMs, headers, trustAccepted, isRead });
      try {
        const value = await perform({ ...invocation, key, ...requestsOver(session.send) });
        const uncertainty = session.uncertainty();
        if (uncertainty !== undefined) return { type: isRead ? 'fail' : 'info', error: uncertainty };
        if (value === false && !isRead) return { type: 'fail', error: 'precondition' };
        if (!actionsWithoutOutput.includes(action)) return { type: 'ok', output: value ?? null };
        // `get` hides a 404, which is no confirmation if the service takes writes as GET requests.
        if (session.endedNotFound() && !session.mayHaveWritten()) return { type: 'info', error: 'HTTP 404' };
        return { type: 'ok', output: null };
      } catch (error) {
        const failure = classify(error, timeoutMs);
        if (failure === undefined) throw error;
        if (isRead) return rejection(error, failure.message);
        if (!failure.rejected) return { type: 'info', error: failure.message };
        if (!session.mayHaveWritten()) return rejection(error, failure.message);
        return { type: 'info', error: `${failure.message} (another request of this operation may have been applied)` };
      } finally {
        session.close();
      }
    });
  return Object.assign(client, { actions: Object.keys(actions) });
}

/** The response to these actions says nothing about the data. */
const actionsWithoutOutput = ['write', 'cas', 'append', 'add'];
const safeMethods = ['GET', 'HEAD', 'OPTIONS'];
/** Proxies and gateways send these when they give up on a backend that may still apply the request. */
const abandonedStatuses = [408, 460, 499];
/** The number of characters of a response body to keep in the history. */
const maxBodyLength = 200;

class StatusError extends Error {
  readonly status: number;
  readonly body: string;
  /** True if the status proves that the request had no effect. */
  readonly rejected: boolean;

  constructor({ status, redirected }: Response, body: string) {
    super(`HTTP ${status} ${body}`.trim());
    this.status = status;
    this.body = body;
    this.rejected = status >= 400 && status < 500 && !abandonedStatuses.includes(status) && !redirected;
  }
}

class RedirectError extends Error {}

interface SessionOptions extends Required<HttpOptions> {
  readonly timeoutMs: number;
  readonly isRead: boolean;
}

/** Sends the requests of one operation, and tracks what they may have changed. */
function openSession(address: () => string, { timeoutMs, headers, trustAccepted, isRead }: SessionOptions) {
  let pendingWrites = 0;
  let hasWritten = false;
  let uncertainty: string | undefined;
  let endedNotFound = false;
  let isClosed = false;

  async function exchange(path: string, request: RequestInit, isSafe: boolean): Promise<Response> {
    const url = new URL(`http://${address()}${path}`);
    const allHeaders = new Headers(headers);
    for (const [name, value] of new Headers(request.headers)) allHeaders.set(name, value);
    // `fetch` turns a redirected POST into a GET, and a server may apply a write before it redirects.
    const redirect = request.redirect ?? (isRead && isSafe ? 'follow' : 'manual');
    const signal = AbortSignal.timeout(timeoutMs);
    const response = await fetch(url, { ...request, headers: allHeaders, redirect, signal });
    endedNotFound = isSafe && response.status === 404;
    // A follower may redirect a read to the leader. Another path, such as a login page, does not hold the value.
    if (response.redirected && request.redirect === undefined && resourceOf(response.url) !== resourceOf(url)) {
      await response.body?.cancel();
      throw new RedirectError(`redirected to ${response.url.slice(0, maxBodyLength)}`);
    }
    if (response.ok) return response;
    const body = await response.text().catch(() => '');
    const location = response.headers.get('location');
    throw new StatusError(response, (location === null ? body : `to ${location}`).slice(0, maxBodyLength));
  }

  const send: HttpRequests['send'] = async (path, request) => {
    // A concurrent branch of the action must not change anything after the outcome has been recorded.
    if (isClosed) return new Promise<never>(() => {});
    const isSafe = safeMethods.includes((request.method ?? 'GET').toUpperCase());
    const isWrite = !isSafe && !isRead;
    if (isWrite) pendingWrites++;
    try {
      const response = await exchange(path, request, isSafe);
      if (response.status === 202 && !trustAccepted) uncertainty ??= 'HTTP 202: accepted, but not confirmed';
      if (response.status === 207 && isWrite) uncertainty ??= 'HTTP 207: parts of the request may have failed';
      hasWritten ||= isWrite;
      return response;
    } catch (error) {
      const failure = classify(error, timeoutMs);
      // With `redirect: 'follow'`, a refused connection may be the second one.
      const rejected = failure?.rejected === true && (request.redirect !== 'follow' || error instanceof StatusError);
      if (isWrite && !rejected) uncertainty ??= failure?.message ?? String(error);
      throw error;
    } finally {
      if (isWrite) pendingWrites--;
    }
  };

  return {
    send,
    /** The reason why the outcome is unknown even if the action returned normally, such as a timeout that it caught. */
    uncertainty: () => uncertainty ?? (pendingWrites > 0 ? 'a request was still in flight' : undefined),
    endedNotFound: () => endedNotFound,
    mayHaveWritten: () => hasWritten || pendingWrites > 0 || uncertainty !== undefined,
    close() {
      isClosed = true;
    },
  };
}

const resourceOf = (url: string | URL): string => new URL(url).pathname.replace(/\/$/, '');

function requestsOver(send: HttpRequests['send']): HttpRequests {
  const withBody = (method: string) => async (path: string, body?: Json) => {
    const content =
      body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
    return parseBody(await send(path, { method, ...content }));
  };
  return {
    send,
    async get(path) {
      try {
        return await parseBody(await send(path, {}));
      } catch (error) {
        if (error instanceof StatusError && error.status === 404) return null;
        throw error;
      }
    },
    put: withBody('PUT'),
    post: withBody('POST'),
    delete: withBody('DELETE'),
  };
}

async function parseBody(response: Response): Promise<Json> {
  const text = await response.text();
  if (text === '') return null;
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}

/** Describes an HTTP or network error. Returns undefined for any other error, which comes from the action's own code. */
function classify(error: unknown, timeoutMs: number): { message: string; rejected: boolean } | undefined {
  if (error instanceof StatusError) return error;
  if (!(error instanceof Error)) return undefined;
  if (error instanceof RedirectError) return { message: error.message, rejected: false };
  if (error.name === 'TimeoutError') return { message: `no answer within ${timeoutMs} ms`, rejected: false };
  // `fetch` puts the network error in `cause`.
  const { code, message } = (error.cause ?? {}) as { readonly code?: string; readonly message?: string };
  if (code === undefined && message === undefined) return undefined;
  return { message: [code, message].filter(Boolean).join(': '), rejected: code === 'ECONNREFUSED' };
}

/** Checkers recognize a conflict by the error `precondition`, so the response is kept in `output`. */
function rejection(error: unknown, message: string): Completion {
  if (!(error instanceof StatusError)) return { type: 'fail', error: message };
  const { status, body } = error;
  return { type: 'fail', error: status === 409 || status === 412 ? 'precondition' : message, output: { status, body } };
}

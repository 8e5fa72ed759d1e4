/**
 * Sends the HTTP requests of one operation and decides its outcome.
 *
 * A wrong `ok` or `fail` leads to a wrong verdict, so the outcome depends on every request that the operation sent, not only
 * on the last response. Anything uncertain is `info`.
 */
import { truncate } from '../../core/measure/format.ts';
import { errorKinds, hasErrorKind } from '../../core/measure/outcomes.ts';
import type { StubLog } from '../../core/model/stack/stub.ts';
import type { Connection } from '../../core/model/target.ts';
import type { Completion, Json, NodeId } from '../../core/model/types.ts';
import type { RequestRecorder } from '../../core/trace/trace.ts';
import { defined } from '../../core/util/defined.ts';
import { type DurationText, toMillis } from '../../core/util/duration.ts';
import { refuseUnknownKeys } from '../mistakes.ts';
import { stubLogOf } from '../stubs/stubs.ts';
import { classify, type Failure, StatusError } from './errors.ts';
import { requestsOver } from './methods.ts';
import { type Exchange, notesOf, setsNewCookie } from './notes.ts';
import { type Credentials, type Hop, type Navigation, navigate, type Visitor } from './redirects.ts';
import {
  type HttpHeaders,
  type HttpRequest,
  hasSafeMethod,
  mergeHeaders,
  type Reply,
  sendPlain,
  viaFetch,
} from './request.ts';
import { parsePublicUrl, type Site, siteOf } from './site.ts';
import { bodyText, observeResponse } from './trace.ts';

/** Requests to the client's node. Each one throws unless the status is 2xx. A type argument describes the response body. */
export interface HttpRequests {
  /** Returns the body, parsed if it is JSON. Returns null for a 404 or an empty body. */
  get<Body = Json>(path: string, headers?: HttpHeaders): Promise<Body>;
  /** Sends `body` as JSON, or as a form if it is `FormData` or `URLSearchParams`. Returns the response body, parsed if it is JSON. */
  put<Body = Json>(path: string, body?: unknown, headers?: HttpHeaders): Promise<Body>;
  /** Sends `body` as JSON, or as a form if it is `FormData` or `URLSearchParams`. Returns the response body, parsed if it is JSON. */
  post<Body = Json>(path: string, body?: unknown, headers?: HttpHeaders): Promise<Body>;
  /** Sends `body` as JSON, or as a form if it is `FormData` or `URLSearchParams`. Returns the response body, parsed if it is JSON. */
  patch<Body = Json>(path: string, body?: unknown, headers?: HttpHeaders): Promise<Body>;
  /** Returns the response body, parsed if it is JSON. */
  delete<Body = Json>(path: string, headers?: HttpHeaders): Promise<Body>;
  /** Sends any other request. Takes the options of `fetch`, except `signal`: use `timeoutMs`. */
  send(path: string, request: RequestInit): Promise<Response>;
  /** Requests to another service or node: `at('bank').get('/transfers')`. Default for `port`: its first. */
  at(service: string, port?: number): HttpRequests;
  /**
   * The `host:port` of any service's published port, for your own driver. It is the same after a restart. Of several
   * replicas, it names one that runs. Default for `port`: the service's first.
   */
  address(service: string, port?: number): string;
  /** The requests that a stub has received: `stub('pay.example').effects('POST /v1/charges')`. */
  stub(host: string): StubLog;
}

/** Options of `httpClient`, and a service's `http`. Their defaults differ. */
export interface HttpOptions {
  /**
   * Timeout for each request, in milliseconds or as text such as `'2s'`. Invariants and `setup` get at least 10 s.
   * Default: 2 s for actions, and 1 s for `httpClient`. Each contract has a default of its own.
   */
  readonly timeoutMs?: number | DurationText;
  /** Headers to send with every request, such as `authorization`. */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Treat 202 Accepted as success, which is right if your service makes a request durable before it answers. Otherwise the
   * outcome of such a request is unknown. Default: true for actions, and false for `httpClient` and contracts.
   */
  readonly trustAccepted?: boolean;
  /**
   * The address under which the application knows itself, such as `'http://localhost:8080'`. Requests carry it as `Host`, and
   * writes as `Origin`. Links and redirects to it lead into the run. Default: none.
   */
  readonly publicUrl?: string;
}

/** The number of characters of a response body to keep in the history. */
const maxBodyLength = 200;

export interface SessionOptions extends Required<Omit<HttpOptions, 'publicUrl'>> {
  readonly publicUrl?: URL | undefined;
  readonly timeoutMs: number;
  /** The operation changes nothing, whatever methods it uses. */
  readonly isRead: boolean;
  /** Parse a JSON integer that a number would round, such as a 64-bit ID, as a string of digits. */
  readonly hasExactIntegers?: boolean;
  /** An error gets the note `status`. */
  readonly notesStatus?: boolean;
  /** Default: `same-path` for a read, and otherwise `none`. */
  readonly follows?: Navigation<Reply>['follows'];
  readonly visitor?: Visitor;
  /** Sees each request that may write, and returns the one to send. */
  readonly rewrite?: ((path: string, request: RequestInit) => [string, RequestInit]) | undefined;
}

type Problem = Pick<Failure, 'message' | 'kind' | 'status'>;

type Transport<Result extends Reply> = (url: URL, request: HttpRequest) => Promise<Result>;

export type Session = ReturnType<typeof openSession>;

/** Validates the options and fills in the defaults. `owner` names them in an error. */
export function sessionOptions(owner: string, options: HttpOptions): Omit<SessionOptions, 'isRead'> {
  refuseUnknownKeys(owner, options, ['timeoutMs', 'headers', 'trustAccepted', 'publicUrl']);
  const { timeoutMs = 1000, headers = {}, trustAccepted = false } = options;
  const publicUrl = options.publicUrl === undefined ? undefined : parsePublicUrl(options.publicUrl);
  return { timeoutMs: Math.ceil(toMillis(timeoutMs, 'timeoutMs')), headers, trustAccepted, publicUrl };
}

/**
 * Performs one operation against `node`. `perform` sends the requests and returns the completion for the case that all went
 * well. An error that is not an HTTP or network error is passed on.
 */
export async function overHttp(
  connection: Connection,
  node: NodeId,
  options: SessionOptions,
  perform: (
    requests: HttpRequests,
    session: Session,
    requestsAs: (visitor: Visitor) => HttpRequests,
  ) => Promise<Completion>,
): Promise<Completion> {
  const { isRead, timeoutMs, follows = isRead ? 'same-path' : 'none' } = options;
  const site = siteOf(connection, node, options.publicUrl);
  const session = openSession(options, site, connection.traceRequests?.());
  const plain: Transport<Reply> = (url, request) => sendPlain(connection, url, request);
  function requestsAs(visitor: Visitor | undefined, to: string = node, port?: number): HttpRequests {
    const over =
      <Result extends Reply>(transport: Transport<Result>) =>
      async (...given: [string, RequestInit]): Promise<Result> => {
        const [path, request] = options.rewrite && !hasSafeMethod(given[1]) ? options.rewrite(...given) : given;
        const first = { ...site.placeOf(path, to, port), request };
        const send: Navigation<Result>['send'] = (...hop) => session.send(...hop, transport);
        return session.track(hasSafeMethod(request), navigate(first, { connection, site, visitor, follows, send }));
      };
    return {
      ...requestsOver(over(plain), options.hasExactIntegers === true),
      send: over((url, request) => viaFetch(connection, url, request)),
      at: (other, otherPort) => requestsAs(visitor, other, otherPort),
      stub: (host) => stubLogOf(connection, host),
      address(other, otherPort) {
        session.bypass();
        return connection.address(other, otherPort);
      },
    };
  }
  const noted = (completion: Completion, { status }: Problem): Completion =>
    options.notesStatus && status !== undefined ? { ...completion, notes: { status } } : completion;
  try {
    const completion = await perform(requestsAs(options.visitor), session, requestsAs);
    const uncertainty = session.uncertainty();
    return uncertainty === undefined
      ? completion
      : noted(completionOf(isRead ? 'fail' : 'info', uncertainty), uncertainty);
  } catch (error) {
    const failure = classify(error, timeoutMs);
    if (failure === undefined) throw error;
    // A driver may have sent the request on an earlier connection.
    if (failure.isRefusedConnection && !session.hasMet(error)) session.bypass();
    if (isRead || (failure.rejected && !session.mayHaveWritten())) return noted(rejection(failure), failure);
    if (!failure.rejected) return noted(completionOf('info', failure), failure);
    const message = `${failure.message} (another request of this operation may have been applied)`;
    const kind = session.uncertainty() ? 'other' : failure.kind;
    return noted(completionOf('info', { message, ...defined({ kind }) }), failure);
  } finally {
    session.close();
  }
}

/** Sends the requests of one operation, and tracks what they may have changed. */
function openSession(
  { timeoutMs, headers, trustAccepted, isRead }: SessionOptions,
  site: Site,
  record: RequestRecorder | undefined,
) {
  let pendingWrites = 0;
  let hasWritten = false;
  let writes = 0;
  let uncertainty: Problem | undefined;
  const exchanges: Exchange[] = [];
  let endedNotFound = false;
  let isClosed = false;
  let isNewVisitor = false;
  const networkErrors = new Set<unknown>();

  const explain = (error: unknown): string => classify(error, timeoutMs)?.message ?? String(error);

  async function exchange<Result extends Reply>(
    { to, url, request }: Hop,
    credentials: Credentials | undefined,
    isExpected: (response: Reply) => boolean,
    transport: Transport<Result>,
  ): Promise<Result> {
    const isSafe = hasSafeMethod(request);
    const configured = { ...headers, ...credentials?.headers };
    const { host, origin } = site.publicUrlAt({ to, url }) ?? {};
    const implied = isSafe || origin === undefined ? {} : { origin };
    const allHeaders = mergeHeaders(implied, configured, credentials?.cookies.headersFor(url, isSafe), request.headers);
    const observer = record?.({
      to,
      method: (request.method ?? 'GET').toUpperCase(),
      path: url.pathname + url.search,
      headers: Object.entries(allHeaders).sort(([a], [b]) => (a < b ? -1 : 1)),
      body: bodyText(request.body),
      configured,
    });
    const response = await transport(url, { ...request, headers: allHeaders, timeoutMs, host }).catch(
      (error: unknown) => {
        observer?.failed(explain(error));
        networkErrors.add(error);
        throw error;
      },
    );
    if (observer !== undefined) observeResponse(response, observer, explain);
    credentials?.cookies.keep(url, response);
    if (credentials?.isAnonymous)
      isNewVisitor ||= allHeaders.authorization === undefined && setsNewCookie(allHeaders, response);
    // A redirect and a new login are only on the way to the answer.
    if (!response.ok && isExpected(response)) return response;
    if (response.status !== 401) exchanges.push({ url, status: response.status });
    endedNotFound = isSafe && response.status === 404;
    if (response.ok) return response;
    const body = await response.text().catch(() => '');
    const location = response.headers.get('location') ?? null;
    throw new StatusError(response, truncate(location === null ? body : `to ${location}`, maxBodyLength));
  }

  const send: typeof exchange = async (hop, ...rest) => {
    // A concurrent branch of the action must not change anything after the outcome has been recorded.
    if (isClosed) return new Promise<never>(() => {});
    const isWrite = !hasSafeMethod(hop.request) && !isRead;
    try {
      const response = await exchange(hop, ...rest);
      if (response.status === 202 && !trustAccepted)
        uncertainty ??= { message: 'HTTP 202: accepted, but not confirmed', status: 202 };
      if (response.status === 207 && isWrite)
        uncertainty ??= { message: 'HTTP 207: parts of the request may have failed', status: 207 };
      hasWritten ||= isWrite;
      if (isWrite) writes++;
      return response;
    } catch (error) {
      const failure = classify(error, timeoutMs);
      if (isWrite && failure?.rejected !== true) uncertainty ??= failure ?? { message: String(error) };
      throw error;
    }
  };

  /** A write counts as in flight from the start, while it still waits for a login. */
  async function track<Result>(isSafe: boolean, sending: Promise<Result>): Promise<Result> {
    const isWrite = !isSafe && !isRead;
    if (isWrite) pendingWrites++;
    try {
      return await sending;
    } catch (error) {
      // The action did not await this request, so nothing would handle its error.
      if (isClosed) return new Promise<never>(() => {});
      throw error;
    } finally {
      if (isWrite) pendingWrites--;
    }
  }

  return {
    timeoutMs,
    send,
    track,
    /** The reason why the outcome is unknown even if the action returned normally, such as a timeout that it caught. */
    uncertainty: () => uncertainty ?? (pendingWrites > 0 ? { message: 'a request was still in flight' } : undefined),
    /** Whether one of its own requests, which are never repeated, got this network error. */
    hasMet: (error: unknown) => networkErrors.has(error),
    endedNotFound: () => endedNotFound,
    writes: () => writes,
    isNewVisitor: () => isNewVisitor,
    notes: () => notesOf(exchanges),
    /** Whether anything that the operation did got another answer than 404. */
    hasReached: () => hasWritten || exchanges.some(({ status }) => status !== 404),
    hasRequested: (path: RegExp) => exchanges.some(({ url }) => path.test(url.pathname + url.search)),
    mayHaveWritten: () => hasWritten || pendingWrites > 0 || uncertainty !== undefined,
    /** The operation talks to a service by other means, so a later rejection no longer proves that it had no effect. */
    bypass() {
      hasWritten = true;
    },
    close() {
      isClosed = true;
    },
  };
}

/** Without a `kind`, checkers classify an error by its words. So it is set if those of the body would mislead them. */
function completionOf(type: 'fail' | 'info', { message: error, kind }: Problem): Completion {
  const byWords = errorKinds.filter((other) => hasErrorKind({ type, error }, other)).join() || 'other';
  return { type, error, ...(byWords !== kind && defined({ kind })) };
}

/** Checkers recognize a conflict by the error `precondition`, so the response is kept in `output`. */
function rejection(failure: Failure): Completion {
  if (!(failure instanceof StatusError)) return completionOf('fail', failure);
  const { status, body } = failure;
  const problem = status === 409 || status === 412 ? { message: 'precondition' } : failure;
  return { ...completionOf('fail', problem), output: { status, body } };
}

/** Stubs, which answer in place of outside providers, and the requests that they have received. */
import type { ActiveFault } from '../../faults/cluster.ts';
import type { JsonObject, Nanos, NodeId } from '../types.ts';

/** A request of the application to a stub. A type argument describes the body. */
export interface StubRequest<Body = JsonObject> {
  /** Unique in the run, such as `req_7`. Use it as the ID of what the request creates. */
  readonly id: string;
  /** The container that sent it. */
  readonly from: NodeId;
  /** The key of the route that matched, such as `GET /v1/charges/:id`. */
  readonly route: string;
  readonly method: string;
  /** Without the query. */
  readonly path: string;
  /** The values of the route's `:name` segments. */
  readonly params: Readonly<Record<string, string>>;
  /** The values of a repeated parameter are joined with commas. */
  readonly query: Readonly<Record<string, string>>;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** Parsed from JSON or a URL-encoded form, in which a repeated field is a list. Empty for any other body. */
  readonly body: Body;
  /** The body. It is decompressed if it was sent as `gzip`, `deflate`, `br` or `zstd`. */
  readonly text: string;
}

/** A request that a stub has answered. The answer may have been lost on its way. */
export interface AnsweredRequest<Body = JsonObject> extends StubRequest<Body> {
  /** When it arrived, in nanoseconds since the run started. 0 during start-up. */
  readonly at: Nanos;
  readonly status: number;
  /** The body of the response. */
  readonly answer?: string;
  /** Its route ran and answered with a status below 400. False for the repeat of an idempotency key, and for a fault. */
  readonly tookEffect: boolean;
}

/** What a stub has answered in this run, oldest first. `route` is a key of the stub. Default: all routes. */
export interface StubLog {
  /** All requests, including repeats and those that were answered with an error. */
  requests<Body = JsonObject>(route?: string): AnsweredRequest<Body>[];
  /** The requests that took effect. */
  effects<Body = JsonObject>(route?: string): AnsweredRequest<Body>[];
}

/** What a route leaves behind at the provider: nothing, something for each request, or the end of what another route has left. */
export type StubEffect = 'none' | 'lasting' | { readonly undoes: string };

/** The stubs of a run. */
export interface Stubs {
  readonly hosts: readonly string[];
  /** Throws a `HarnessError` if the host has no stub. */
  logOf(host: string): StubLog;
  /** For the nemesis `dependency`. */
  inject?(fault: StubFault): ActiveFault;
  /** What the user has declared about the route. */
  effectOf?(host: string, route: string): StubEffect | undefined;
  /** For rewinding. */
  readonly memory?: StubMemory;
}

/** What the stubs of a run remember. */
export interface StubMemory {
  /** The number in the next request's ID. */
  nextId: number;
  /** Returns a function that brings the present logs and idempotency keys back. */
  mark(): () => void;
}

export interface StubResponse {
  readonly status: number;
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly body: Uint8Array;
}

/** A stub as a world serves it. It has no state. */
export interface ResolvedStub {
  readonly host: string;
  readonly ports: readonly number[];
  readonly routes: readonly string[];
  readonly effects?: Readonly<Record<string, StubEffect>>;
  match(method: string, path: string): Pick<StubRequest, 'route' | 'params'> | undefined;
  /** The request's idempotency key, if it has one and the stub honors it. */
  keyOf(request: StubRequest): string | undefined;
  /** Runs the request's route. Rejects with a `HarnessError` if that throws. */
  answer(request: StubRequest, log: StubLog): Promise<StubResponse>;
}

/** The note that a container looked up a host that neither a container nor a stub answers for. Data: the host. */
export const unknownHostNote = 'unknown-host';

/**
 * How a request to a stub fails. After `error`, `close` and `hang` its route has not run, and after the others it has. A hanging
 * request goes on when the fault ends, if its caller still waits.
 */
export const stubFailures = ['error', 'close', 'hang', 'close-reply', 'hang-reply', 'alter-reply'] as const;
export type StubFailure = (typeof stubFailures)[number];

/** The `Retry-After` header of an error. A date is rounded up to a whole second, and `none` leaves the header out. */
export type RetryAfter = { readonly seconds: number; readonly as: 'seconds' | 'date' | 'none' };

/** A fault of stubs. It brings its own clock and randomness, so it is the same in every world. */
export interface StubFault {
  matches(host: string, request: StubRequest): boolean;
  /** The faults that take its place, each for one request. A request takes its answer from the oldest list that has one left. */
  readonly answers?: readonly StubFault[];
  /** Decides about the next request that matches. */
  failure(): StubFailure | undefined;
  /** The status of an `error`. */
  readonly status: number;
  /** Default: one second for HTTP 429, and otherwise none. */
  readonly retryAfter?: RetryAfter | undefined;
  /** The field of the JSON answer that `alter-reply` changes. */
  readonly field?: string | undefined;
  /** Resolves when a request has been delayed enough. */
  delay?(): Promise<void>;
  /** How many requests to one host are delayed at once. The others wait for their turn. */
  readonly capacity: number;
}

/** The notes of a run with faults on stubs: a request has arrived, it has ended, and later ones are not recorded. */
export const stubNotes = { start: 'stub-request', end: 'stub-reply', full: 'stub-requests-missing' } as const;

/**
 * The trace of a container run: the HTTP requests of its operations and the output of its containers, on the run's clock. It is
 * stored next to the history, because checkers do not read it.
 */
import type { Nanos, NodeId, Operation } from '../model/types.ts';

export type HeaderList = readonly (readonly [name: string, value: string])[];

/** The start of a body. */
export interface BodyExcerpt {
  readonly text: string;
  /** The number of characters in the whole body. */
  readonly length: number;
}

/** One HTTP request of an operation. */
export interface TracedRequest {
  /** The operation's index in the history. */
  readonly operation: number;
  /** The node or service that it was sent to. */
  readonly to: string;
  readonly at: Nanos;
  readonly method: string;
  readonly path: string;
  readonly headers: HeaderList;
  readonly body?: BodyExcerpt;
  /** When the response's headers or the error arrived. */
  readonly endedAt?: Nanos;
  readonly status?: number;
  readonly responseHeaders?: HeaderList;
  /** Absent if the operation did not read it as text or JSON. */
  readonly responseBody?: BodyExcerpt;
  /** Why the response is missing or incomplete. */
  readonly error?: string;
}

export interface LogLine {
  /** Negative while the containers start. */
  readonly at: Nanos;
  readonly node: NodeId;
  readonly text: string;
}

/** Records that were left out to meet a size limit. Others from the same interval may have been kept. */
export interface Omission {
  readonly kind: 'request' | 'call' | 'log line';
  readonly from: Nanos;
  readonly to: Nanos;
  readonly count: number;
}

export interface Trace {
  readonly version: 1;
  /** The service of each container. Replicas share one. */
  readonly services: Readonly<Record<NodeId, string>>;
  /** In order of time. */
  readonly requests: readonly TracedRequest[];
  /** In order of time. */
  readonly logs: readonly LogLine[];
  readonly omissions: readonly Omission[];
  /** What reports show of the operations that still hold a secret in the history, such as a password in an input. */
  readonly masked?: readonly Pick<Operation, 'index' | 'input' | 'completion'>[];
}

/** A request as a client reports it: whole, and with its secrets. */
export interface SentRequest extends Pick<TracedRequest, 'to' | 'method' | 'path' | 'headers'> {
  readonly body: string | undefined;
  /** The headers that the user configured for all requests. They count as secret whatever their names. */
  readonly configured: Readonly<Record<string, string>>;
}

/** Receives what becomes of a request. */
export interface RequestObserver {
  responded(status: number, headers: HeaderList): void;
  read(body: string): void;
  failed(error: string): void;
}

export type RequestRecorder = (request: SentRequest) => RequestObserver;

/** The name of the trace file, given the common prefix of a history's log files. */
export const traceName = (logs: string): string => `${logs}.trace.json.gz`;

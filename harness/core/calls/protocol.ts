/** The interface between a connection's decoder and the parsers of one protocol. */
import type { Call, CallProtocol } from '../model/types.ts';
import type { Parser } from './bytes.ts';

/** The most characters that a call keeps of its request, and of its reply. */
export const maxExcerpt = 1000;

/** A call without its place in the run. The reply is filled in as it arrives. */
export type Exchange = {
  -readonly [Field in keyof Call as Exclude<Field, 'id' | 'from' | 'to' | 'connection'>]: Call[Field];
};

export interface DecodedReply {
  readonly text: string;
  readonly isEmpty?: boolean;
  readonly isError?: boolean;
}

/** The methods ignore `undefined`, which parsers use for requests that are not calls, such as logins and pings. */
export interface Exchanges {
  /**
   * Reports a complete request.
   *
   * @param protocol Default: that of the connection.
   */
  open(label: string, request: string, protocol?: CallProtocol): Exchange;
  /** Reports a complete request to which the protocol has no reply. */
  send(label: string, request: string): void;
  /** Reports a complete message that the callee sent unasked. */
  push(label: string, message: string): void;
  /** Reports the part of a reply on which the caller may already act. */
  preview(exchange: Exchange | undefined, reply: DecodedReply): void;
  /** Reports the complete reply, or that there will be none. */
  end(exchange: Exchange | undefined, reply?: DecodedReply): void;
  /** Whether `maxPending` requests await their reply. */
  isFull(): boolean;
}

/** A parser returns when the bytes are no longer in its protocol. */
export interface Parsers {
  readonly requests: Parser;
  readonly replies: Parser;
}

/** A parser gives up on a connection with more unanswered requests than this. */
export const maxPending = 10_000;

const idInName = /(?<=\.gen-|\.anonymous\.|\.reply-to\.).+|[\da-f]{8}(-?[\da-f]{4,})+|(?<![a-z\d])\d+(?![a-z\d])/gi;

/** A label with the name of a queue, topic or collection, without what differs between runs: `basic.publish replies.:id`. */
export const labelWith = (verb: string, name = ''): string =>
  `${verb} ${name
    .slice(0, 100)
    .replace(idInName, ':id')
    .replace(/[^!-~]/g, '_')}`.trim();

const maxRemembered = 2000;

/** Stores a value such as a prepared statement, and forgets the oldest one if there are too many. */
export function remember<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > maxRemembered) map.delete(map.keys().next().value as Key);
}

/**
 * Turns the bytes of one TCP connection into exchanges. The protocol is detected from the bytes. If they stop making
 * sense, the unanswered exchanges end, and detection starts again with each following request.
 */
import { truncate } from '../measure/format.ts';
import type { CallProtocol, Nanos } from '../model/types.ts';
import { maskSecrets } from '../secrets/classify.ts';
import { amqp, amqpGreeting } from './amqp.ts';
import { type Bytes, createReader } from './bytes.ts';
import { detect } from './detect.ts';
import { http } from './http.ts';
import { http2 } from './http2.ts';
import { kafka, type Topics } from './kafka.ts';
import { mongodb } from './mongodb.ts';
import { isMysqlGreeting, mysql } from './mysql.ts';
import { createTurns, tls } from './opaque.ts';
import { postgres } from './postgres.ts';
import { type Exchange, type Exchanges, maxExcerpt, maxPending, type Parsers } from './protocol.ts';
import { redis } from './redis.ts';

export interface ExchangeListener {
  /** The request is complete. For a push, this comes just before `onReply`, and the caller has sent nothing. */
  onRequest(exchange: Exchange): void;
  /** The caller has enough of the reply to act on it. Called again when more of it is known. */
  onReply(exchange: Exchange): void;
  /** The exchange will not change any more. */
  onEnd(exchange: Exchange): void;
}

export interface Decoder {
  /** Bytes from the caller, in order. */
  request(bytes: Bytes, at: Nanos): void;
  /** Bytes from the callee, in order. */
  reply(bytes: Bytes, at: Nanos): void;
  /** Ends the unanswered exchanges, because the connection has closed or some of its bytes were missed. */
  interrupt(): void;
}

/**
 * @param isJoinedMidway The first bytes of the connection were missed.
 * @param topics The same for all connections of a run.
 */
export function createDecoder(listener: ExchangeListener, isJoinedMidway = false, topics: Topics = new Map()): Decoder {
  const open = new Set<Exchange>();
  let isMidway = isJoinedMidway;
  let now: Nanos = 0;
  let protocol: CallProtocol | undefined;
  let readers: Record<keyof Parsers, ReturnType<typeof createReader>> | undefined;
  /** What each side has sent while the protocol is unknown. */
  let [start, greeting] = ['', ''];

  const begin = (label: string, request: string, more?: Partial<Exchange>): Exchange => {
    const exchange = { protocol: protocol ?? 'tcp', label, request: excerptOf(request), sentAt: now, ...more };
    open.add(exchange);
    listener.onRequest(exchange);
    return exchange;
  };
  const exchanges: Exchanges = {
    open: (label, request, own) => begin(label, request, own && { protocol: own }),
    send: (label, request) => exchanges.end(begin(label, request, { isOneWay: true, answeredAt: now })),
    push: (label, text) => exchanges.end(begin(label, label, { isPush: true }), { text }),
    isFull: () => open.size >= maxPending,
    preview(exchange, { text, isEmpty, isError }) {
      if (exchange === undefined || !open.has(exchange)) return;
      exchange.reply = excerptOf(text);
      exchange.answeredAt ??= now;
      if (isEmpty === true) exchange.isEmpty = true;
      if (isError === true) exchange.isError = true;
      listener.onReply(exchange);
    },
    end(exchange, reply) {
      if (reply !== undefined) exchanges.preview(exchange, reply);
      if (exchange !== undefined && open.delete(exchange)) listener.onEnd(exchange);
    },
  };
  const turns = createTurns(exchanges, 'exchange');

  const interrupt = (): void => {
    for (const exchange of open) exchanges.end(exchange);
    turns.reply();
    [protocol, readers, start, greeting, isMidway] = [undefined, undefined, '', '', true];
  };

  /** Returns the bytes that the protocol's parser left unread. */
  const read = (bytes: Bytes): Bytes => {
    if (readers === undefined) {
      if (protocol === undefined || (isMidway && !turns.isWaiting()))
        protocol = detect(start + bytes, greeting, isMidway);
      if (protocol === undefined) start += bytes;
      else if (protocol === 'tcp') {
        start = '';
        turns.request();
      } else {
        const { requests, replies } = parsersOf(protocol, exchanges, start + bytes, greeting, topics);
        readers = { requests: createReader(requests), replies: createReader(replies) };
        // An HTTP/2 server may send its settings first.
        if (protocol === 'grpc') readers.replies(greeting);
        return read(start + bytes);
      }
      return '';
    }
    const rest = readers.requests(bytes);
    if (rest === undefined) return '';
    interrupt();
    return rest;
  };

  return {
    request(bytes, at) {
      now = at;
      for (let rest = bytes; rest !== '';) rest = read(rest);
    },
    reply(bytes, at) {
      now = at;
      if (readers !== undefined) {
        if (readers.replies(bytes) !== undefined) interrupt();
      } else if (protocol === undefined && start === '') greeting += bytes.slice(0, 256 - greeting.length);
      else {
        // The request was too short to tell its protocol.
        if (start !== '') turns.request();
        [protocol, start] = ['tcp', ''];
        turns.reply();
      }
    },
    interrupt,
  };
}

function excerptOf(text: string): string {
  const safe = maskSecrets(text.slice(0, 2 * maxExcerpt));
  return truncate(safe, maxExcerpt);
}

function parsersOf(
  protocol: Exclude<CallProtocol, 'tcp'>,
  exchanges: Exchanges,
  first: Bytes,
  greeting: Bytes,
  topics: Topics,
): Parsers {
  if (protocol === 'postgres') return postgres(exchanges, first[0] !== '\0');
  if (protocol === 'mysql') return mysql(exchanges, isMysqlGreeting(greeting) ? greeting : '');
  if (protocol === 'amqp') return amqp(exchanges, !first.startsWith(amqpGreeting));
  if (protocol === 'kafka') return kafka(exchanges, topics);
  return { grpc: http2, http, mongodb, redis, tls }[protocol](exchanges);
}

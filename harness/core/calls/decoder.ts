/**
 * Turns the bytes of one TCP connection into exchanges. The protocol is detected from the bytes. If they stop making
 * sense, the unanswered exchanges end, and detection starts again with each following request.
 */
import { truncate } from '../measure/format.ts';
import type { CallProtocol, Nanos } from '../model/types.ts';
import { maskSecrets } from '../secrets/classify.ts';
import { amqp, amqpGreeting, isAmqpFrame } from './amqp.ts';
import { type Bytes, bigEndian, createReader, littleEndian } from './bytes.ts';
import { http } from './http.ts';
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

/** @param isJoinedMidway The first bytes of the connection were missed. */
export function createDecoder(listener: ExchangeListener, isJoinedMidway = false): Decoder {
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
    open: (label, request) => begin(label, request),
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
        const { requests, replies } = parsersOf(protocol, exchanges, start + bytes, greeting);
        readers = { requests: createReader(requests), replies: createReader(replies) };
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
      for (let rest = bytes; rest !== ''; ) rest = read(rest);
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

const httpStart = /^(CONNECT \w|[A-Z-]{3,20} (\/|\* |https?:))/;
/** Other text protocols look much the same, so only common commands count. Memcached's are in lower case. */
const inlineRedisStart =
  /^(ping|PING|AUTH|SELECT|CLIENT|INFO|ECHO|MULTI|EXISTS|DEL|[HM]?[GS]ET|INCR(BY)?|[LR]PUSH|[SXZ]ADD)\s/;
const incompleteStart = /^(\0.{0,9}|\*\d{0,7}\r?\n?|p|pi|ping?|[A-Z-]{1,20}( (\*|h|htt?|https?)?)?)$/s;
/** Version 3 of PostgreSQL's protocol, and the code of its requests for encryption or cancellation. */
const postgresVersions = [3, 1234];

/** Returns undefined if more bytes are needed. */
function detect(bytes: Bytes, greeting: Bytes, isMidway: boolean): CallProtocol | undefined {
  if (isMysqlGreeting(greeting)) return 'mysql';
  if (bytes.startsWith(amqpGreeting) || (isMidway && isAmqpFrame(bytes))) return 'amqp';
  if (httpStart.test(bytes)) return 'http';
  if (/^\*\d{1,7}\r\n\$/.test(bytes)) return 'redis';
  if (bytes.startsWith('\x16\x03')) return 'tls';
  if (bytes.startsWith('\0\0') && bytes.length >= 8 && postgresVersions.includes(bigEndian(bytes, 4, 2)))
    return 'postgres';
  if (isMidway && isPostgresQuery(bytes)) return 'postgres';
  if (isMidway && isMysqlQuery(bytes)) return 'mysql';
  if (bytes === '\x16' || amqpGreeting.startsWith(bytes) || incompleteStart.test(bytes)) return undefined;
  return !isMidway && greeting === '' && inlineRedisStart.test(bytes) ? 'redis' : 'tcp';
}

/** A Query, Parse or Bind message that is complete. */
function isPostgresQuery(bytes: Bytes): boolean {
  const length = bigEndian(bytes, 1, 4);
  return /^[QPB]/.test(bytes) && length > 5 && length < bytes.length && (bytes[0] !== 'Q' || bytes[length] === '\0');
}

/** Exactly one packet, with a query or a prepared statement. */
const isMysqlQuery = (bytes: Bytes): boolean =>
  littleEndian(bytes, 0, 3) === bytes.length - 4 && ['\0\x03', '\0\x16', '\0\x17'].includes(bytes.slice(3, 5));

function parsersOf(
  protocol: Exclude<CallProtocol, 'tcp'>,
  exchanges: Exchanges,
  first: Bytes,
  greeting: Bytes,
): Parsers {
  if (protocol === 'postgres') return postgres(exchanges, first[0] !== '\0');
  if (protocol === 'mysql') return mysql(exchanges, isMysqlGreeting(greeting) ? greeting : '');
  if (protocol === 'amqp') return amqp(exchanges, !first.startsWith(amqpGreeting));
  return { http, redis, tls }[protocol](exchanges);
}

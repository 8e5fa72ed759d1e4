/** Connections in each protocol, written from its specification, with the calls that they hold. */
import type { Bytes } from '../bytes.ts';
import { createDecoder, type Decoder, type ExchangeListener } from '../decoder.ts';
import type { Side } from '../match.ts';
import type { Exchange } from '../protocol.ts';

export type Turn = readonly [side: Side, bytes: Bytes, connection?: number | undefined];

export interface Transcript {
  readonly turns: readonly Turn[];
  /** As from `summaryOf`. */
  readonly calls: readonly string[];
}

export const summaryOf = ({ label, request, reply, isEmpty, isError, isOneWay, isPush }: Exchange): string =>
  `${label} | ${isPush ? 'push' : request} | ${reply ?? (isOneWay ? 'one-way' : 'no reply')}${isEmpty ? ' (empty)' : ''}${isError ? ' (error)' : ''}`;

export function decodeAll(turns: Iterable<Turn>, isMidway = false): Exchange[] {
  const exchanges: Exchange[] = [];
  feed(turns, { onRequest: (exchange) => exchanges.push(exchange), onReply() {}, onEnd() {} }, isMidway);
  return exchanges;
}

/** Decodes each connection, and then closes it. */
export function feed(turns: Iterable<Turn>, listener: ExchangeListener, isMidway: boolean): void {
  const decoders = new Map<number, Decoder>();
  const topics = new Map<Bytes, string>();
  for (const [side, bytes, connection = 0] of turns) {
    const decoder = decoders.get(connection) ?? createDecoder(listener, isMidway, topics);
    decoders.set(connection, decoder);
    decoder[side](bytes, 0);
  }
  for (const decoder of decoders.values()) decoder.interrupt();
}

export const ask = (...parts: Bytes[]): Turn => ['request', parts.join('')];
export const tell = (...parts: Bytes[]): Turn => ['reply', parts.join('')];

export const little = (value: number, size: number): Bytes =>
  String.fromCharCode(...Array.from({ length: size }, (_, index) => Math.floor(value / 256 ** index) % 256));
export const big = (value: number, size: number): Bytes => [...little(value, size)].reverse().join('');

export const pg = (type: string, body = ''): Bytes => type + big(body.length + 4, 4) + body;
const values = (...items: (string | null)[]): Bytes =>
  big(items.length, 2) +
  items.map((item) => (item === null ? '\xff\xff\xff\xff' : big(item.length, 4) + item)).join('');
const columns = (...names: string[]): Bytes =>
  pg('T', big(names.length, 2) + names.map((name) => name + '\0'.repeat(19)).join(''));
const execute = (statement: string, ...parameters: (string | null)[]): Bytes =>
  pg('B', `\0${statement}\0\0\0${values(...parameters)}\0\0`) + pg('E', '\0\0\0\0\0');
const [sync, ready] = [pg('S'), pg('Z', 'I')];

const postgres: Transcript = {
  turns: [
    ask(big(8, 4), big(80877103, 4)),
    tell('N'),
    ask(pg('', `${big(3 << 16, 4)}user\0ann\0\0`)),
    tell(pg('R', big(3, 4))),
    ask(pg('p', 'hunter2\0')),
    tell(pg('R', big(0, 4)), pg('S', 'TimeZone\0UTC\0'), ready),
    ask(pg('Q', 'SELECT 1\0')),
    tell(columns('x'), pg('D', values('1')), pg('C', 'SELECT 1\0'), ready),
    ask(pg('Q', 'begin\0')),
    tell(pg('C', 'BEGIN\0'), ready),
    ask(pg('P', 's1\0SELECT * FROM users WHERE name = $1\0\0\0'), pg('D', 'Ss1\0'), sync),
    tell(pg('1'), pg('t', '\0\0'), columns('name', 'password_hash'), ready),
    ask(execute('s1', 'zo\xc3\xab'), execute('s1', null), sync),
    tell(
      pg('2'),
      pg('D', values('zo\xc3\xab', 'hunter2')),
      pg('C', 'SELECT 1\0'),
      pg('2'),
      pg('C', 'SELECT 0\0'),
      ready,
    ),
    ask(pg('P', '\0INSERT INTO "orders" VALUES ($1)\0\0\0'), execute('', '\0\0\0\x07'), execute('', '8'), sync),
    tell(pg('1'), pg('2'), pg('E', 'SERROR\0C23505\0Mduplicate key\0\0'), ready),
    ask(pg('P', '\0UPDATE users SET password = $1\0\0\0'), execute('', 'hunter2'), sync, pg('Q', 'COMMIT\0')),
    tell(pg('1'), pg('2'), pg('A', '\0\0\0\x01jobs\0\0'), pg('C', 'UPDATE 2\0'), ready, pg('C', 'COMMIT\0'), ready),
    ask(pg('P', '\0DELETE FROM users\0\0\0'), execute(''), sync),
    tell(pg('1'), pg('2'), pg('C', 'DELETE 1\0'), pg('E', 'SERROR\0C23503\0Mdeferred constraint\0\0'), ready),
  ],
  calls: [
    'BEGIN | begin | BEGIN',
    "SELECT users | SELECT * FROM users WHERE name = $1 -- 'zoë' | SELECT 1: (name='zoë', password_hash=***)",
    'SELECT users | SELECT * FROM users WHERE name = $1 -- NULL | SELECT 0 (empty)',
    'INSERT orders | INSERT INTO "orders" VALUES ($1) -- 0x00000007 | ERROR 23505: duplicate key (error)',
    `INSERT orders | INSERT INTO "orders" VALUES ($1) -- '8' | no reply`,
    'UPDATE users | UPDATE users SET password = *** -- *** | UPDATE 2',
    'COMMIT | COMMIT | COMMIT',
    'DELETE users | DELETE FROM users | ERROR 23503: deferred constraint (error)',
  ],
};

export const my = (first: number, ...bodies: Bytes[]): Bytes =>
  bodies.map((body, index) => little(body.length, 3) + little(first + index, 1) + body).join('');
const strings = (...items: string[]): Bytes => items.map((item) => little(item.length, 1) + item).join('');
const column = (name: string): Bytes => strings('def', 'db', 't', 't', name, name);
const ok = (rows: number, status = 0): Bytes => `\0${little(rows, 1)}\0${little(status, 2)}\0\0`;
const greeting = my(0, `\n8.4.0\0${'x'.repeat(12)}\0\xff\xff\x21\0\0\xff\xff`);
const [eof, modernEof] = ['\xfe\0\0\0\0', '\xfe\0\0\0\0\0\0'];

const mysql: Transcript = {
  turns: [
    tell(greeting),
    ask(my(1, `${little(0x200, 4)}root\0hunter2`)),
    tell(my(2, '\xfemysql_native_password\0')),
    ask(my(3, '\x03hunter2')),
    tell(my(4, ok(0))),
    ask(my(0, '\x0e')),
    tell(my(1, ok(0))),
    ask(my(0, '\x03START TRANSACTION')),
    tell(my(1, ok(0))),
    ask(my(0, '\x03SELECT a, b FROM `jobs`')),
    tell(my(1, '\x02', column('a'), column('b'), eof, `${strings('')}\xfb`, strings('x', 'y'), eof)),
    ask(my(0, '\x16UPDATE jobs SET a = ? WHERE id = ?')),
    tell(my(1, `\0${little(7, 4)}\0\0\x02\0\0\0\0`, column('?'), column('?'), eof)),
    ask(my(0, `\x17${little(7, 4)}\0${little(1, 4)}\0\x01\xfd\0\x03\0${strings('o18')}\xfe\xff\xff\xff`)),
    tell(my(1, ok(0))),
    ask(my(0, `\x19${little(7, 4)}`), my(0, "\x03INSERT INTO a VALUES (';'); DELETE FROM b")),
    tell(my(1, ok(1, 8), `\xff${little(1146, 2)}#42S02No such table`)),
  ],
  calls: [
    'BEGIN | START TRANSACTION | OK',
    "SELECT jobs | SELECT a, b FROM `jobs` | SELECT, 2 rows: (a='', b=NULL) (a='x', b='y')",
    "UPDATE jobs | UPDATE jobs SET a = ? WHERE id = ? -- 'o18', -2 | OK, 0 rows (empty)",
    "INSERT a; DELETE b | INSERT INTO a VALUES (';'); DELETE FROM b | ERROR 1146: No such table (error)",
  ],
};

const mysqlWithAttributes: Transcript = {
  turns: [
    tell(greeting),
    ask(my(1, `${little(0x09000200, 4)}root\0hunter2`)),
    tell(my(2, ok(0))),
    ask(my(0, `\x03\x01\x01\0\x01\xfd\0${strings('trace', 'abc')}SELECT a FROM jobs`)),
    tell(my(1, '\x01', column('a'), modernEof)),
  ],
  calls: ['SELECT jobs | SELECT a FROM jobs | SELECT, 0 rows (empty)'],
};

export const command = (...words: string[]): Bytes =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

const redis: Transcript = {
  turns: [
    ask(
      command('HELLO', '3', 'AUTH', 'ann', 'hunter2'),
      command('lpush', 'jobs', 'a\r\nb'),
      command('BRPOP', 'q', '0'),
    ),
    tell('%1\r\n+proto\r\n:3\r\n', ':1\r\n', '>2\r\n+invalidate\r\n_\r\n'),
    tell('*-1\r\n'),
    ask(command('XGROUP', 'create', 's', 'g'), command('SET', 'token:ann', 'hunter2'), command('HGETALL', 'ann')),
    tell('-BUSYGROUP exists\r\n+OK\r\n', command('password', 'hunter2', 'age', '7')),
    ask(command('SUBSCRIBE', 'news'), command('LLEN', 'jobs')),
    tell(command('subscribe', 'news', '1'), command('message', 'news', 'hi'), ':0\r\n'),
  ],
  calls: [
    'LPUSH | LPUSH jobs "a\r\nb" | 1',
    'BRPOP | BRPOP q 0 | nil (empty)',
    'XGROUP CREATE | XGROUP CREATE s g | BUSYGROUP exists (error)',
    'SET | SET token:*** *** | OK',
    'HGETALL | HGETALL ann | [password, ***, age, 7]',
    'LLEN | LLEN jobs | 0 (empty)',
  ],
};

const lines = (...parts: string[]): Bytes => `${parts.join('\r\n')}\r\n\r\n`;

const http: Transcript = {
  turns: [
    ask(lines('GET /healthz HTTP/1.1')),
    tell(lines('HTTP/1.1 200 OK', 'Content-Length: 2'), 'ok'),
    ask(
      lines('POST /v1/orders/o18?token=hunter2 HTTP/1.1', 'Cookie: hunter2', 'Idempotency-Key: k', 'Content-Length: 2'),
    ),
    tell(lines('HTTP/1.1 100 Continue')),
    ask('{}', lines('HEAD /jobs HTTP/1.1'), lines('GET /jobs HTTP/1.1')),
    tell(lines('HTTP/1.1 201 Created', 'Transfer-Encoding: chunked'), '1\r\na\r\n2;x\r\nbc\r\n0\r\n\r\n'),
    tell(lines('HTTP/1.1 404 Not Found', 'Content-Length: 9'), lines('HTTP/1.1 200 OK', 'content-length: 2'), '[]'),
    ask(lines('GET /feed HTTP/1.1', 'Upgrade: websocket')),
    tell(lines('HTTP/1.1 101 Switching Protocols')),
    ask('\x81\x07hunter2'),
    tell('\x81\x02ok'),
  ],
  calls: [
    'POST /v1/orders/:id | POST /v1/orders/o18?token=***\nIdempotency-Key: k\n\n{} | 201 Created\n\nabc',
    'HEAD /jobs | HEAD /jobs | 404 Not Found (error)',
    'GET /jobs | GET /jobs | 200 OK\n\n[] (empty)',
    'GET /feed | GET /feed | 101 Switching Protocols',
    'exchange | exchange 1 of this connection | answered',
  ],
};

const record = (type: number, size = 7): Bytes => `${little(type, 1)}\x03\x03${big(size, 2)}${'hunter2'.padEnd(size)}`;
const encrypted = (label: string): string[] =>
  [1, 2].map((count) => `${label} | exchange ${count} of this connection | answered`);
const twoExchanges = [ask(record(23), record(23)), tell(record(23), record(23)), ask(record(23)), tell(record(23))];

export const transcripts: Readonly<Record<string, Transcript>> = {
  postgres,
  mysql,
  'MySQL with query attributes': mysqlWithAttributes,
  redis,
  'Redis with inline commands and without replies': {
    turns: [
      ask('PING\r\n\r\n', 'CLIENT REPLY SKIP\r\n', 'set a "b c"\r\n', command('INCR', 'n')),
      ask('client reply off\r\n', 'CLIENT REPLY SKIP\r\n', 'DEL a\r\n', 'DEL b\r\n', 'RESET\r\n', 'GET n\r\n'),
      tell('+PONG\r\n:1\r\n+RESET\r\n$1\r\n1\r\n'),
    ],
    calls: [
      'SET | SET a "b c" | one-way',
      'INCR | INCR n | 1',
      'DEL | DEL a | one-way',
      'DEL | DEL b | one-way',
      'GET | GET n | 1',
    ],
  },
  'Redis before and after a subscription': {
    turns: [
      ask(command('HGETALL', 'a'), command('SUBSCRIBE', 'c'), command('UNSUBSCRIBE'), command('HGETALL', 'b')),
      tell(command('message', 'x'), command('subscribe', 'c', '1'), command('message', 'c', 'y')),
      tell(command('unsubscribe', 'c', '0'), command('message', 'z')),
    ],
    calls: ['HGETALL | HGETALL a | [message, x]', 'HGETALL | HGETALL b | [message, z]'],
  },
  http,
  'HTTP with other methods, and paths that resemble health checks': {
    turns: ['VERSION-CONTROL /a', 'GET /jobs/ready', 'GET /api/v1/ready', 'GET /ads/7/metrics'].flatMap((line) => [
      ask(lines(`${line} HTTP/1.1`)),
      tell(lines('HTTP/1.1 200 OK', 'Content-Length: 0')),
    ]),
    calls: [
      'VERSION-CONTROL /a | VERSION-CONTROL /a | 200 OK',
      'GET /jobs/ready | GET /jobs/ready | 200 OK',
      'GET /ads/:id/metrics | GET /ads/7/metrics | 200 OK',
    ],
  },
  'TLS 1.3 with session tickets after the first request': {
    turns: [
      ...[ask(record(22)), tell(record(22), record(23)), ask(record(20), record(23, 69), record(23))],
      tell(record(23, 282), record(23, 282)),
    ],
    calls: ['TLS exchange | exchange 1 of this connection | no reply'],
  },
  'TLS 1.3 with a client certificate and a closing alert': {
    turns: [
      ...[ask(record(22)), tell(record(22), record(23)), ask(record(23, 811), record(23, 281), record(23, 69))],
      ...[tell(record(23, 1001)), ...twoExchanges, ask(record(23, 19))],
    ],
    calls: encrypted('TLS exchange'),
  },
  'TLS 1.2 within PostgreSQL': {
    turns: [
      ...[ask(big(8, 4), big(80877103, 4)), tell('S'), ask(record(22)), tell(record(22))],
      ...[ask(record(22), record(20), record(22)), tell(record(20), record(22)), ...twoExchanges],
    ],
    calls: encrypted('TLS exchange'),
  },
  'TLS 1.3 within MySQL': {
    turns: [
      ...[tell(greeting), ask(my(1, little(0x800, 4)), record(22)), tell(record(22), record(20), record(23))],
      ...[ask(record(20), record(23)), tell(record(23)), ...twoExchanges],
    ],
    calls: encrypted('TLS exchange'),
  },
  'an unknown protocol': {
    turns: [tell('welcome\n'), ask('login hunter2\n'), tell('ok\n'), tell('news\n'), ask('GO'), tell('ok\n')],
    calls: encrypted('exchange'),
  },
};

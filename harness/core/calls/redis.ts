/** The protocol of Redis and Valkey, RESP2 and RESP3. A call is a command, also within a pipeline or a transaction. */

import { masked, mentionsSecret } from '../secrets/classify.ts';
import { type Bytes, type Parser, showBytes, textOf } from './bytes.ts';
import { type Exchange, type Exchanges, maxExcerpt, maxPending, type Parsers } from './protocol.ts';

/** Logins, health checks, and what clients send when they connect. */
const notCalls = /^(AUTH|HELLO|PING|INFO|CLIENT|COMMAND|SELECT|QUIT|RESET|READONLY)$/;
const withSubcommand = /^(ACL|CLUSTER|CONFIG|FUNCTION|MEMORY|OBJECT|PUBSUB|SCRIPT|SENTINEL|XGROUP|XINFO)$/;
/** For these, 0 means that nothing was found or changed. */
const counting = /^(EXISTS|H?DEL|UNLINK|[HLX]LEN|[SZ]CARD|ZCOUNT|[LSZ]REM|ZREMRANGEBYSCORE|XACK|XDEL|H?SETNX|SADD)$/;
const maxDepth = 32;
/** A long script must leave room for its arguments. */
const maxScript = 200;

interface Session {
  readonly exchanges: Exchanges;
  readonly pending: { readonly exchange: Exchange | undefined; readonly hasSecret: boolean }[];
  /** Subscribers also get messages that answer no command. Monitors and replicas get nothing else. */
  mode: 'commands' | 'subscribed' | 'streaming';
  /** The server counts the subscriptions to shard channels separately. */
  isListening: { channels?: boolean; shards?: boolean };
  /** As set by `CLIENT REPLY`. */
  replying: 'ON' | 'OFF' | 'SKIP';
}

export function redis(exchanges: Exchanges): Parsers {
  const session: Session = { exchanges, pending: [], mode: 'commands', isListening: {}, replying: 'ON' };
  return { requests: requests(session), replies: replies(session) };
}

const sizeOf = (line: Bytes): number => (/^.(-1|\d{1,10})$/s.test(line) ? Number(line.slice(1)) : Number.NaN);

function show(bytes: Bytes): string {
  return showBytes(bytes.slice(0, maxExcerpt), bytes === '' || /\s/.test(bytes) ? '"' : '');
}

function* requests(session: Session): Parser {
  while (session.pending.length < maxPending) {
    const header = yield 'line';
    const inline = header[0] === '*' ? undefined : wordsOf(header);
    const count = inline?.length ?? sizeOf(header);
    if (count === 0) continue;
    if (!(count > 0)) return;
    let [label, text, hasSecret] = ['', '', false];
    for (let index = 0; index < count; index++) {
      const word = inline?.[index] ?? (yield* bulkString());
      if (word === undefined) return;
      if (index === 0 || (index === 1 && withSubcommand.test(label))) {
        if (!/^[a-z][\w.-]{0,31}$/i.test(word)) return;
        label = `${label} ${word.toUpperCase()}`.trim();
        hasSecret = /^(ACL|MIGRATE)/.test(label);
      } else if (index === 1 && label.startsWith('EVAL') && word.length > maxScript) {
        text += ` ${show(word.slice(0, maxScript))}…`;
      } else if (text.length < maxExcerpt) {
        text += ` ${hasSecret ? masked : show(word).replace(/^(sess(ion)?s?:).*/is, `$1${masked}`)}`;
        // What follows a key or a field such as `password` is its value.
        hasSecret ||= /^[\w:.-]{1,200}$/.test(word) && (mentionsSecret(word) || /^sess(ion)?s?:/i.test(word));
      }
    }
    const isAnswered = expectsReply(session, label + text);
    if (/^(MONITOR|P?SYNC)$/.test(label)) {
      session.mode = 'streaming';
      yield Number.POSITIVE_INFINITY;
    } else if (/^[PS]?(UN)?SUBSCRIBE$/.test(label)) session.mode = 'subscribed';
    else if (isAnswered) {
      const exchange = notCalls.test(label) ? undefined : session.exchanges.open(label, label + text);
      session.pending.push({ exchange, hasSecret });
    } else if (!notCalls.test(label)) session.exchanges.send(label, label + text);
  }
}

/** An inline command is a line of words, which may be quoted. */
const wordsOf = (line: Bytes): readonly Bytes[] =>
  [...line.matchAll(/"((?:[^"\\]|\\.)*)"?|'([^']*)'?|\S+/g)].map(([word, double, single]) => double ?? single ?? word);

function* bulkString(): Parser<Bytes | undefined> {
  const line = yield 'line';
  if (line[0] !== '$' || !(sizeOf(line) >= 0)) return undefined;
  const word = yield sizeOf(line);
  yield 2;
  return word;
}

/** Takes each command in order. */
function expectsReply(session: Session, command: string): boolean {
  const before = session.replying;
  const wish = command === 'RESET' ? 'ON' : /^CLIENT REPLY (ON|OFF|SKIP)$/i.exec(command)?.[1]?.toUpperCase();
  if (wish === 'ON' || wish === 'OFF') session.replying = wish;
  else if (before !== 'OFF') session.replying = wish === 'SKIP' ? wish : 'ON';
  return (wish ?? before) === 'ON';
}

/** Takes each reply in order. In RESP2, a published message looks like any list, so the subscriptions decide. */
function isPubSub(session: Session, text: string): boolean {
  if (session.mode !== 'subscribed') return false;
  if (text === 'RESET') session.isListening = {};
  const { isListening } = session;
  const prefix = /^\[([ps]?)(un)?subscribe,/.exec(text)?.[1];
  if (prefix === undefined) return Object.values(isListening).includes(true) && /^\[[ps]?message,/.test(text);
  isListening[prefix === 's' ? 'shards' : 'channels'] = !text.endsWith(', 0]');
  return true;
}

function* replies(session: Session): Parser {
  for (;;) {
    const line = yield 'line';
    if (session.mode === 'streaming') yield Number.POSITIVE_INFINITY;
    const text = yield* value(line, 0);
    if (text === undefined) return;
    if (line[0] === '>' || line[0] === '|' || isPubSub(session, text)) continue;
    const { exchange, hasSecret } = session.pending.shift() ?? {};
    const isError = line[0] === '-' || line[0] === '!';
    // The last form is a cursor with no items, as from SCAN or XAUTOCLAIM.
    const isEmpty =
      /^(nil|\[\]|\[[\d-]+(, \[\])+\])$/.test(text) || (line === ':0' && counting.test(exchange?.label ?? ''));
    const isPlain = isEmpty || '+:'.includes(line.charAt(0));
    session.exchanges.end(exchange, { text: hasSecret && !isPlain ? masked : text, isEmpty, isError });
  }
}

/** Reads the value that begins with `line`. Returns the start of its text, or undefined if it is malformed. */
function* value(line: Bytes, depth: number): Parser<string | undefined> {
  const type = line[0] ?? ' ';
  if ('+-:,#('.includes(type)) return textOf(line.slice(1, maxExcerpt));
  const size = sizeOf(line);
  if (type === '_' || size === -1) return 'nil';
  if (Number.isNaN(size) || depth > maxDepth) return undefined;
  if ('$!='.includes(type)) {
    const bytes = yield size;
    yield 2;
    return show(bytes);
  }
  if (!'*~>%|'.includes(type)) return undefined;
  let [text, isSecret] = ['', false];
  for (let left = '%|'.includes(type) ? 2 * size : size; left > 0; left--) {
    const item: string | undefined = yield* value(yield 'line', depth + 1);
    if (item === undefined) return undefined;
    if (text.length < maxExcerpt) text += `${text === '' ? '' : ', '}${isSecret ? masked : item}`;
    isSecret = /^[\w.-]{1,60}$/.test(item) && mentionsSecret(item);
  }
  return `[${text}]`;
}

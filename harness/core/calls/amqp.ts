/**
 * AMQP 0-9-1, as RabbitMQ speaks it. The calls are what moves a message: a publish, a delivery, a get, an acknowledgement
 * and the end of a transaction. Logins, heartbeats, declarations and subscriptions are not calls.
 */
import { type Bytes, bigEndian, type Cursor, cursorOf, isBinary, type Parser, textOf } from './bytes.ts';
import { shownHeaders } from './http.ts';
import { type Exchange, type Exchanges, labelWith, maxExcerpt, type Parsers, remember } from './protocol.ts';

export const amqpGreeting = 'AMQP\0\0\x09\x01';

const frames = { method: 1, header: 2, body: 3, heartbeat: 8 };
const frameEnd = '\xce';

/** Whether the bytes begin with a whole method or heartbeat. */
export const isAmqpFrame = (bytes: Bytes): boolean =>
  [frames.method, frames.heartbeat].includes(bytes.charCodeAt(0)) && bytes[7 + bigEndian(bytes, 3, 4)] === frameEnd;

/** By class ID and method ID. */
const methods: Readonly<Record<string, string>> = {
  '10.50': 'connection.close',
  '20.10': 'channel.open',
  '20.40': 'channel.close',
  '60.20': 'basic.consume',
  '60.40': 'basic.publish',
  '60.50': 'basic.return',
  '60.60': 'basic.deliver',
  '60.70': 'basic.get',
  '60.71': 'basic.get-ok',
  '60.72': 'basic.get-empty',
  '60.80': 'basic.ack',
  '60.90': 'basic.reject',
  '60.120': 'basic.nack',
  '85.10': 'confirm.select',
  '90.20': 'tx.commit',
  '90.21': 'tx.commit-ok',
  '90.30': 'tx.rollback',
  '90.31': 'tx.rollback-ok',
};

interface Message {
  /** The exchange, or the queue if the message went through the default exchange. */
  readonly source: string;
  readonly text: string;
}

interface Channel {
  /** The number of publishes since `confirm.select`. Undefined without confirms. */
  published?: number;
  /** False if the broker expects no acknowledgements, so that deliveries need not be remembered. */
  acknowledges?: boolean;
  readonly unconfirmed: Map<number, Exchange>;
  readonly unacknowledged: Map<number, Message>;
  /** The get, commit or rollback that awaits its reply. */
  waiting?: Exchange;
}

interface Session {
  readonly exchanges: Exchanges;
  readonly channels: Map<number, Channel>;
}

/** If content follows the method, returns the function that takes its text. */
type OnMethod = (session: Session, number: number, name: string, fields: Cursor) => OnContent | undefined;
type OnContent = (content: string) => void;

export function amqp(exchanges: Exchanges, isMidway: boolean): Parsers {
  const session: Session = { exchanges, channels: new Map() };
  return {
    requests: readFrames(session, onRequest, isMidway ? 0 : amqpGreeting.length),
    replies: readFrames(session, onReply, 0),
  };
}

function channelOf({ channels }: Session, number: number): Channel {
  if (!channels.has(number)) remember(channels, number, { unconfirmed: new Map(), unacknowledged: new Map() });
  return channels.get(number) as Channel;
}

const onRequest: OnMethod = (session, number, name, fields) => {
  const { exchanges, channels } = session;
  if (name === 'channel.open') channels.delete(number);
  const channel = channelOf(session, number);
  if (name === 'basic.publish') {
    fields.bytes(2);
    const { source, text } = routeOf(fields);
    return (content) => {
      const [label, request] = [labelWith(name, source), `${name} ${text}${content}`];
      if (channel.published === undefined) exchanges.send(label, request);
      else channel.unconfirmed.set(++channel.published, exchanges.open(label, request));
    };
  }
  if (name === 'confirm.select') channel.published ??= 0;
  else if (name === 'basic.consume') {
    const [_reserved, _queue, _consumer, bits] = [fields.bytes(2), fields.sized(1), fields.sized(1), fields.number(1)];
    channel.acknowledges ||= (bits & 2) === 0;
  } else if (name === 'basic.get') {
    const [_reserved, queue, bits] = [fields.bytes(2), textOf(fields.sized(1)), fields.number(1)];
    channel.acknowledges ||= bits === 0;
    channel.waiting = exchanges.open(labelWith(name, queue), `${name} ${queue}`);
  } else if (name === 'tx.commit' || name === 'tx.rollback') channel.waiting = exchanges.open(name, name);
  else if (/^basic\.(n?ack|reject)$/.test(name)) {
    const [tag, bits] = [fields.number(8), fields.number(1)];
    const isRequeued = (bits & (name === 'basic.reject' ? 1 : 2)) !== 0;
    // The tag alone would not show which request the acknowledgement belongs to.
    const messages = take(channel.unacknowledged, tag, name !== 'basic.reject' && (bits & 1) !== 0).reverse();
    const texts = messages.slice(0, 10).map(({ text }) => `\n${text}`);
    exchanges.send(
      labelWith(name, messages[0]?.source),
      `${name} ${tag}${isRequeued ? ' requeue' : ''}${texts.join('')}`,
    );
  }
  return undefined;
};

const onReply: OnMethod = (session, number, name, fields) => {
  const { exchanges, channels } = session;
  const channel = channelOf(session, number);
  if (name === 'basic.deliver' || name === 'basic.get-ok') {
    if (name === 'basic.deliver') fields.sized(1);
    const [tag, redelivered] = [fields.number(8), fields.number(1) === 0 ? '' : 'redelivered '];
    const { source, text } = routeOf(fields);
    return (content) => {
      if (channel.acknowledges !== false) remember(channel.unacknowledged, tag, { source, text: text + content });
      if (name === 'basic.deliver') exchanges.push(labelWith(name, source), redelivered + text + content);
      else exchanges.end(channel.waiting, { text: redelivered + text + content });
    };
  }
  if (name === 'basic.return') {
    const reason = reasonOf(fields);
    const route = `basic.publish ${routeOf(fields).text}`;
    // A return has no tag, but it comes before the confirm of its message.
    const isReturned = ({ request, isError }: Exchange): boolean => !isError && request.split('\n', 1)[0] === route;
    exchanges.end([...channel.unconfirmed.values()].find(isReturned), { text: `returned: ${reason}`, isError: true });
  } else if (name === 'basic.ack' || name === 'basic.nack') {
    const reply = name === 'basic.ack' ? { text: 'confirmed' } : { text: 'refused', isError: true };
    for (const one of take(channel.unconfirmed, fields.number(8), (fields.number(1) & 1) !== 0))
      exchanges.end(one, reply);
  } else if (name === 'basic.get-empty') exchanges.end(channel.waiting, { text: 'no message', isEmpty: true });
  else if (name.endsWith('-ok')) exchanges.end(channel.waiting, { text: 'ok' });
  else if (name.endsWith('.close')) {
    const reply = { text: reasonOf(fields), isError: true };
    for (const { waiting, unconfirmed } of name === 'channel.close' ? [channel] : channels.values()) {
      for (const one of [waiting, ...take(unconfirmed, 0, true)]) exchanges.end(one, reply);
    }
  }
  return undefined;
};

const reasonOf = (fields: Cursor): string => `${fields.number(2)} ${textOf(fields.sized(1))}`;

/** Reads an exchange and a routing key. */
function routeOf(fields: Cursor): Message {
  const [exchange, key] = [textOf(fields.sized(1)), textOf(fields.sized(1))];
  return { source: exchange || key, text: `${exchange} ${key}`.trim() };
}

/** Removes the item with this tag, or all up to it. Then 0 stands for all. */
function take<Item>(items: Map<number, Item>, tag: number, isMultiple: boolean): Item[] {
  const tags = isMultiple ? [...items.keys()].filter((other) => other <= tag || tag === 0) : [tag];
  const taken = tags.flatMap((one) => items.get(one) ?? []);
  for (const one of tags) items.delete(one);
  return taken;
}

/** A message whose frames have not all arrived. Those of other channels may come between them. */
interface Content {
  readonly onContent: OnContent;
  properties: string;
  size: number;
  received: number;
  start: Bytes;
}

function* readFrames(session: Session, onMethod: OnMethod, skipped: number): Parser {
  yield skipped;
  const contents = new Map<number, Content>();
  while (!session.exchanges.isFull()) {
    const header = cursorOf(yield 7);
    const [type, number, size] = [header.number(1), header.number(2), header.number(4)];
    if (!Object.values(frames).includes(type)) return;
    const payload = yield size;
    if ((yield 1) !== frameEnd) return;
    const [fields, content] = [cursorOf(payload), contents.get(number)];
    if (type === frames.method) {
      const onContent = onMethod(session, number, methods[`${fields.number(2)}.${fields.number(2)}`] ?? '', fields);
      if (onContent) remember(contents, number, { onContent, properties: '', size: 0, received: 0, start: '' });
    } else if (content !== undefined && type !== frames.heartbeat) {
      if (type === frames.header) {
        content.size = bigEndian(fields.bytes(12), 4, 8);
        content.properties = propertiesOf(fields);
      } else {
        content.received += size;
        content.start += payload.slice(0, 2 * maxExcerpt - content.start.length);
      }
      if (content.received < content.size) continue;
      contents.delete(number);
      const body = isBinary(content.start) ? `<${content.size} bytes>` : textOf(content.start);
      content.onContent(`${content.properties}${body && `\n\n${body}`}`);
    }
  }
}

/** In the order of their flags, with their size. A string has none. */
const properties = [
  ['content-type'],
  ['content-encoding'],
  ['headers'],
  ['delivery-mode', 1],
  ['priority', 1],
  ['correlation-id'],
  ['reply-to'],
  ['expiration'],
  ['message-id'],
  ['timestamp', 8],
  ['type'],
] as const;

/** The properties and headers that identify a message. Others could be credentials. Celery names its task in `task`. */
function propertiesOf(fields: Cursor): string {
  const flags = fields.number(2);
  return properties
    .filter((_, index) => (flags & (0x8000 >> index)) !== 0)
    .flatMap(([name, size]) =>
      name === 'headers' ? stringsOf(fields.sized(4)) : [[name, size ? fields.bytes(size) : fields.sized(1)] as const],
    )
    .filter(([name, value]) => (shownHeaders.test(name) || /^(message-id|type|task)$/.test(name)) && !isBinary(value))
    .map(([name, value]) => `\n${name}: ${textOf(value.slice(0, 200))}`)
    .join('');
}

/** The types of a table's values, by their size. The others begin with their length. */
const typesBySize = ['V', 'tbB', 'suU', '', 'Iif', 'D', '', '', 'lLdT'];

function stringsOf(table: Bytes): (readonly [name: string, value: Bytes])[] {
  const strings: [string, Bytes][] = [];
  for (const fields = cursorOf(table); !fields.isAtEnd(); ) {
    const [name, type] = [fields.sized(1), fields.bytes(1)];
    const size = typesBySize.findIndex((types) => types.includes(type));
    const value = size < 0 ? fields.sized(4) : fields.bytes(size);
    if (type === 'S') strings.push([name.toLowerCase(), value]);
  }
  return strings;
}

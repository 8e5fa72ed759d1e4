/**
 * AMQP 0-9-1, as RabbitMQ speaks it. The calls are what moves a message: a publish, a delivery, a get, an acknowledgement
 * and the end of a transaction. Logins, heartbeats, declarations and subscriptions are not calls.
 */
import { type Method, type MethodName, readFrames, shortString, sizes } from './amqp-frames.ts';
import type { Cursor } from './bytes.ts';
import { type DecodedReply, type Exchange, type Exchanges, labelWith, type Parsers, remember } from './protocol.ts';

export const amqpGreeting = 'AMQP\0\0\x09\x01';

/** Reads the frames in each direction, and passes each method to its handler along with the state of its channel. */
export function amqp(exchanges: Exchanges, isMidway: boolean): Parsers {
  const channels = new Map<number, Channel>();
  const dispatchTo =
    (handlers: Handlers) =>
    (method: Method): void => {
      const channel = channels.get(method.channelId) ?? openChannel(channels, method.channelId);
      handlers[method.name]?.(method, { exchanges, channels, channel });
    };
  return {
    requests: readFrames(exchanges, dispatchTo(fromClient), isMidway ? 0 : amqpGreeting.length),
    replies: readFrames(exchanges, dispatchTo(fromBroker), 0),
  };
}

type Handlers = Readonly<Partial<Record<MethodName, (method: Method, session: Session) => void>>>;

const fromClient: Handlers = {
  'channel.open': ({ channelId }, { channels }) => openChannel(channels, channelId),
  'confirm.select': enableConfirms,
  'basic.publish': publish,
  'basic.consume': consume,
  'basic.get': get,
  'basic.ack': acknowledge,
  'basic.nack': acknowledge,
  'basic.reject': acknowledge,
  'tx.commit': endTransaction,
  'tx.rollback': endTransaction,
};

const fromBroker: Handlers = {
  'basic.deliver': deliver,
  'basic.get-ok': answerGet,
  'basic.get-empty': answerWith({ text: 'no message', isEmpty: true }),
  'basic.return': returnPublish,
  'basic.ack': confirmWith({ text: 'confirmed' }),
  'basic.nack': confirmWith({ text: 'refused', isError: true }),
  'tx.commit-ok': answerWith({ text: 'ok' }),
  'tx.rollback-ok': answerWith({ text: 'ok' }),
  'channel.close': (method, { exchanges, channel }) => failOpenCalls(method, exchanges, [channel]),
  'connection.close': (method, { exchanges, channels }) => failOpenCalls(method, exchanges, channels.values()),
};

type Flag = 'noLocal' | 'noAck' | 'multiple' | 'requeue' | 'redelivered';

/** A method's flags share one octet, with the first in the lowest bit. */
const flagOrder: Readonly<Partial<Record<MethodName, readonly Flag[]>>> = {
  'basic.consume': ['noLocal', 'noAck'],
  'basic.get': ['noAck'],
  'basic.ack': ['multiple'],
  'basic.nack': ['multiple', 'requeue'],
  'basic.reject': ['requeue'],
  'basic.deliver': ['redelivered'],
  'basic.get-ok': ['redelivered'],
};

interface Session {
  /** The connection's calls. They have nothing to do with AMQP's exchanges. */
  readonly exchanges: Exchanges;
  readonly channels: Map<number, Channel>;
  /** That of the current method. */
  readonly channel: Channel;
}

interface Channel {
  /** The number of publishes since `confirm.select`. Undefined without confirms. */
  published?: number;
  /** False if the broker expects no acknowledgements, so that deliveries need not be remembered. */
  acknowledges?: boolean;
  /** Publishes, by delivery tag. */
  readonly unconfirmed: Map<number, Exchange>;
  /** Deliveries, by delivery tag. */
  readonly unacknowledged: Map<number, Message>;
  /** The get, commit or rollback that awaits its reply. */
  waiting?: Exchange;
}

interface Message {
  /** The exchange, or the queue if the message went through the default exchange. */
  readonly source: string;
  readonly text: string;
}

/** A client may reuse the ID of a closed channel. Its tags then start at 1 again. */
function openChannel(channels: Map<number, Channel>, id: number): Channel {
  const channel: Channel = { unconfirmed: new Map(), unacknowledged: new Map() };
  remember(channels, id, channel);
  return channel;
}

function enableConfirms(_: Method, { channel }: Session): void {
  channel.published ??= 0;
}

/** `basic.publish orders created`. It gets a reply only with confirms, where the third publish has the tag 3. */
function publish({ name, fields, onContent }: Method, { exchanges, channel }: Session): void {
  fields.bytes(sizes.short); // reserved
  const route = readRoute(fields);
  onContent((content) => {
    const label = labelWith(name, route.source);
    const request = `${name} ${route.text}${content}`;
    if (channel.published === undefined) exchanges.send(label, request);
    else channel.unconfirmed.set(++channel.published, exchanges.open(label, request));
  });
}

/** A subscription is no call, but it says whether acknowledgements will follow. */
function consume(method: Method, { channel }: Session): void {
  const { fields } = method;
  fields.bytes(sizes.short); // reserved
  shortString(fields); // queue
  shortString(fields); // consumer tag
  channel.acknowledges ||= !readFlags(method).includes('noAck');
}

/** `basic.get jobs`, which is answered by `basic.get-ok` or `basic.get-empty`. */
function get(method: Method, { exchanges, channel }: Session): void {
  const { name, fields } = method;
  fields.bytes(sizes.short); // reserved
  const queue = shortString(fields);
  channel.acknowledges ||= !readFlags(method).includes('noAck');
  channel.waiting = exchanges.open(labelWith(name, queue), `${name} ${queue}`);
}

const maxShownMessages = 10;

/** `basic.nack 7 requeue`, then its messages, because the tag alone would not show which request it belongs to. */
function acknowledge(method: Method, { exchanges, channel }: Session): void {
  const { name, fields } = method;
  const tag = fields.number(sizes.longLong);
  const flags = readFlags(method);
  const newestFirst = take(channel.unacknowledged, tag, flags).reverse();
  const heading = `${name} ${tag}${flags.includes('requeue') ? ' requeue' : ''}`;
  const texts = newestFirst.slice(0, maxShownMessages).map(({ text }) => text);
  exchanges.send(labelWith(name, newestFirst[0]?.source), [heading, ...texts].join('\n'));
}

function endTransaction({ name }: Method, { exchanges, channel }: Session): void {
  channel.waiting = exchanges.open(name, name);
}

/** `basic.deliver jobs`: the broker sends a message to a subscriber. */
function deliver(method: Method, { exchanges, channel }: Session): void {
  shortString(method.fields); // consumer tag
  receive(method, channel, ({ source, text }) => exchanges.push(labelWith(method.name, source), text));
}

function answerGet(method: Method, { exchanges, channel }: Session): void {
  receive(method, channel, ({ text }) => exchanges.end(channel.waiting, { text }));
}

/** Reads a message from the broker, such as `redelivered orders created`, and keeps it for its acknowledgement. */
function receive(method: Method, channel: Channel, report: (message: Message) => void): void {
  const tag = method.fields.number(sizes.longLong);
  const prefix = readFlags(method).includes('redelivered') ? 'redelivered ' : '';
  const { source, text } = readRoute(method.fields);
  method.onContent((content) => {
    if (channel.acknowledges !== false) remember(channel.unacknowledged, tag, { source, text: text + content });
    report({ source, text: prefix + text + content });
  });
}

/** Makes a handler that ends the waiting get, commit or rollback. */
function answerWith(reply: DecodedReply) {
  return (_: Method, { exchanges, channel }: Session): void => exchanges.end(channel.waiting, reply);
}

/** Makes a handler that ends the publishes that a tag stands for. */
function confirmWith(reply: DecodedReply) {
  return (method: Method, { exchanges, channel }: Session): void => {
    const tag = method.fields.number(sizes.longLong);
    for (const call of take(channel.unconfirmed, tag, readFlags(method))) exchanges.end(call, reply);
  };
}

/** `returned: 312 NO_ROUTE`. A return has no tag, but it comes before the confirm of its message. */
function returnPublish({ fields }: Method, { exchanges, channel }: Session): void {
  const reason = readReason(fields);
  const heading = `basic.publish ${readRoute(fields).text}`;
  const isReturned = ({ request, isError }: Exchange): boolean => !isError && request.split('\n', 1)[0] === heading;
  exchanges.end([...channel.unconfirmed.values()].find(isReturned), { text: `returned: ${reason}`, isError: true });
}

/** The broker reports an error such as `404 NOT_FOUND` by closing the channel or the connection. */
function failOpenCalls({ fields }: Method, exchanges: Exchanges, closed: Iterable<Channel>): void {
  const reply = { text: readReason(fields), isError: true };
  for (const { waiting, unconfirmed } of closed) {
    for (const call of [waiting, ...unconfirmed.values()]) exchanges.end(call, reply);
    unconfirmed.clear();
  }
}

/** The flags that are set. */
function readFlags({ name, fields }: Method): Flag[] {
  const octet = fields.number(sizes.octet);
  return (flagOrder[name] ?? []).filter((_, bit) => (octet & (1 << bit)) !== 0);
}

const readReason = (fields: Cursor): string => `${fields.number(sizes.short)} ${shortString(fields)}`;

/** `orders created`, or just `jobs` for the default exchange, which has no name. */
function readRoute(fields: Cursor): Message {
  const exchange = shortString(fields);
  const routingKey = shortString(fields);
  return { source: exchange || routingKey, text: `${exchange} ${routingKey}`.trim() };
}

/** Removes and returns the item with this tag. With `multiple`, 3 stands for the tags 1 to 3, and 0 for all. */
function take<Item>(items: Map<number, Item>, tag: number, flags: readonly Flag[]): Item[] {
  const tags = flags.includes('multiple') ? [...items.keys()].filter((other) => other <= tag || tag === 0) : [tag];
  const taken = tags.flatMap((one) => items.get(one) ?? []);
  for (const one of tags) items.delete(one);
  return taken;
}

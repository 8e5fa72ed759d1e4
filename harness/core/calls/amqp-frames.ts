/**
 * The wire format of AMQP 0-9-1. A method takes one frame. If it carries a message, a header frame and any number of body
 * frames follow, and frames of other channels may come between them.
 */
import { type Bytes, type Cursor, cursorOf, isBinary, type Parser, textOf } from './bytes.ts';
import { shownHeaders } from './http.ts';
import { type Exchanges, maxExcerpt, remember } from './protocol.ts';

/** The specification's integer types, in bytes. */
export const sizes = { octet: 1, short: 2, long: 4, longLong: 8 };

/** By class ID and method ID. Other methods are skipped. */
const methodNames = {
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
} as const;

export type MethodName = (typeof methodNames)[keyof typeof methodNames];

export interface Method {
  readonly name: MethodName;
  readonly channelId: number;
  readonly fields: Cursor;
  /** Asks for the text of the message that follows the method, once all of it has arrived. */
  onContent(listener: (text: string) => void): void;
}

const frameTypes = { method: 1, header: 2, body: 3, heartbeat: 8 };
const frameStartSize = sizes.octet + sizes.short + sizes.long;
const frameEnd = '\xce';

/** Reads one direction of a connection, until the bytes are no longer frames or too many calls are unanswered. */
export function* readFrames(exchanges: Exchanges, onMethod: (method: Method) => void, skippedBytes: number): Parser {
  yield skippedBytes;
  const contents = new Map<number, Content>();
  while (!exchanges.isFull()) {
    const { type, channelId, size } = frameStartOf(yield frameStartSize);
    if (!Object.values(frameTypes).includes(type)) return;
    const frame = { type, channelId, size, payload: yield size };
    if ((yield frameEnd.length) !== frameEnd) return;
    if (type === frameTypes.method) readMethod(frame, contents, onMethod);
    else if (type !== frameTypes.heartbeat) readContent(frame, contents);
  }
}

/** Whether the bytes begin with a whole method or heartbeat. */
export function isAmqpFrame(bytes: Bytes): boolean {
  const { type, size } = frameStartOf(bytes);
  return (type === frameTypes.method || type === frameTypes.heartbeat) && bytes[frameStartSize + size] === frameEnd;
}

export const shortString = (fields: Cursor): string => textOf(fields.sized(sizes.octet));

interface Frame {
  readonly type: number;
  readonly channelId: number;
  readonly size: number;
  /** Of a large frame, only the start. */
  readonly payload: Bytes;
}

/** A message whose frames have not all arrived. */
interface Content {
  readonly listener: (text: string) => void;
  properties: string;
  size: number;
  received: number;
  bodyStart: Bytes;
}

function frameStartOf(bytes: Bytes): Omit<Frame, 'payload'> {
  const { number } = cursorOf(bytes);
  return { type: number(sizes.octet), channelId: number(sizes.short), size: number(sizes.long) };
}

const methodsById = new Map(Object.entries(methodNames));

function readMethod(
  { channelId, payload }: Frame,
  contents: Map<number, Content>,
  onMethod: (method: Method) => void,
): void {
  const fields = cursorOf(payload);
  const name = methodsById.get(`${fields.number(sizes.short)}.${fields.number(sizes.short)}`);
  const onContent: Method['onContent'] = (listener) =>
    remember(contents, channelId, { listener, properties: '', size: 0, received: 0, bodyStart: '' });
  if (name !== undefined) onMethod({ name, channelId, fields, onContent });
}

/** More than an excerpt, because a character may take several bytes. */
const maxBodyBytes = 2 * maxExcerpt;

/** Adds a header or body frame to its channel's message, and reports the message if that completes it. */
function readContent({ type, channelId, size, payload }: Frame, contents: Map<number, Content>): void {
  const content = contents.get(channelId);
  if (content === undefined) return;
  if (type === frameTypes.header) {
    const fields = cursorOf(payload);
    fields.bytes(2 * sizes.short); // class ID and weight
    content.size = fields.number(sizes.longLong);
    content.properties = showProperties(readProperties(fields));
  } else {
    content.received += size;
    content.bodyStart += payload.slice(0, maxBodyBytes - content.bodyStart.length);
  }
  if (content.received < content.size) return;
  contents.delete(channelId);
  content.listener(content.properties + showBody(content));
}

/** A blank line, then the text, or `<512 bytes>` if the body is binary. */
function showBody({ bodyStart, size }: Content): string {
  const text = isBinary(bodyStart) ? `<${size} bytes>` : textOf(bodyStart);
  return text === '' ? '' : `\n\n${text}`;
}

type Property = readonly [name: string, value: Bytes];

/** Celery names its task in the header `task`. */
const shownProperties = ['message-id', 'type', 'task'];
const maxValueBytes = 200;

/** A line such as `message-id: 17` for each property or header that identifies a message. Others could be credentials. */
const showProperties = (properties: readonly Property[]): string =>
  properties
    .filter(([name, value]) => (shownHeaders.test(name) || shownProperties.includes(name)) && !isBinary(value))
    .map(([name, value]) => `\n${name}: ${textOf(value.slice(0, maxValueBytes))}`)
    .join('');

/** In their order on the wire, up to the last one that is shown. */
const propertyTypes = [
  ['content-type', 'string'],
  ['content-encoding', 'string'],
  ['headers', 'table'],
  ['delivery-mode', 'octet'],
  ['priority', 'octet'],
  ['correlation-id', 'string'],
  ['reply-to', 'string'],
  ['expiration', 'string'],
  ['message-id', 'string'],
  ['timestamp', 'longLong'],
  ['type', 'string'],
] as const;

const firstPropertyBit = 0x8000;

/** Flags say which properties follow, from the highest bit down: 0xa000 stands for `content-type` and `headers`. */
function readProperties(fields: Cursor): Property[] {
  const flags = fields.number(sizes.short);
  const present = propertyTypes.filter((_, index) => (flags & (firstPropertyBit >> index)) !== 0);
  return present.flatMap(([name, type]): Property[] => {
    if (type === 'table') return stringsIn(fields.sized(sizes.long));
    return [[name, type === 'string' ? fields.sized(sizes.octet) : fields.bytes(sizes[type])]];
  });
}

/** The bytes of a table's value, by the letter of its type. Strings, arrays and tables begin with their length instead. */
const valueSizes: Readonly<Record<string, number>> = {
  V: 0, // void
  t: 1, // boolean
  b: 1, // int8
  B: 1, // uint8
  s: 2, // int16
  U: 2, // int16, as the specification writes it
  u: 2, // uint16
  I: 4, // int32
  i: 4, // uint32
  f: 4, // float
  D: 5, // decimal
  l: 8, // int64
  L: 8, // int64, as the specification writes it
  d: 8, // double
  T: 8, // timestamp
};

const stringType = 'S';

/** Of `{ Task: 'send', retries: 2 }`, only `['task', 'send']`. */
function stringsIn(table: Bytes): Property[] {
  const strings: Property[] = [];
  const fields = cursorOf(table);
  while (!fields.isAtEnd()) {
    const name = fields.sized(sizes.octet);
    const type = fields.bytes(sizes.octet);
    const value = fields.bytes(valueSizes[type] ?? fields.number(sizes.long));
    if (type === stringType) strings.push([name.toLowerCase(), value]);
  }
  return strings;
}

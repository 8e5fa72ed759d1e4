/**
 * gRPC. A call is the first message in each direction of a stream, with the status. Further messages of the client are
 * one-way calls, and those of the server are pushes. Without a schema, fields are shown by their numbers.
 */
import { masked, mentionsSecret } from '../secrets/classify.ts';
import {
  type Bytes,
  bigEndian,
  bufferOf,
  type Cursor,
  createReader,
  cursorOf,
  type Parser,
  showBytes,
  textOf,
} from './bytes.ts';
import type { Headers, Stream } from './http2.ts';
import { type DecodedReply, type Exchange, type Exchanges, maxExcerpt } from './protocol.ts';

/** By convention, these methods only read. `GetOrCreate` does not. */
export const grpcRead = /\/(BatchGet|Get|List|Search|Watch)(?![a-z])(?!\w*(Or|And)[A-Z])/;
/** An empty message from these found nothing. From others, it says that they have succeeded. */
const isLookup = (method: string): boolean => grpcRead.test(method) || /\/(Poll|Pull|Receive)/.test(method);
const notCalls = /^grpc\.(health|reflection|channelz)\./;
/** Fields have no names here, so only the method can tell that one is a password. */
const login = /auth(?!or(?!iz))|log_?[io]n|sign_?(in|up|on)|regist|session|(create|add|update)_?(user|account)/i;

const statuses =
  'OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS UNAUTHENTICATED'.split(
    ' ',
  );

/** @param shown the headers that are recorded */
export function grpcStream(exchanges: Exchanges, headers: Headers, shown: string): Stream {
  const method = (headers.get(':path') ?? '').slice(1, 200);
  if (notCalls.test(method)) return { onHeaders() {}, onData() {}, onEnd() {}, waiting: () => undefined };
  const hasSecret = mentionsSecret(method) || login.test(method);
  let exchange: Exchange | undefined;
  let reply: DecodedReply | undefined;
  const open = (text = ''): Exchange => {
    exchange ??= exchanges.open(method, `${method} ${text}`.trim() + shown);
    return exchange;
  };
  const onRequest = (text: string): void => {
    if (exchange === undefined) return void open(text);
    if (reply !== undefined) exchanges.end(exchange);
    exchanges.send(method, `${method} ${text}`);
  };
  const onReply = (text: string, size: number): void => {
    if (exchange === undefined || reply !== undefined) {
      exchanges.end(exchange);
      exchanges.push(method, text);
      return;
    }
    reply = { text, isEmpty: size === 0 && isLookup(method) };
    exchanges.preview(exchange, reply);
  };
  const readers = {
    request: createReader(readMessages(onRequest, hasSecret)),
    reply: createReader(readMessages(onReply, hasSecret)),
  };
  let status: DecodedReply | undefined;
  return {
    onHeaders(response) {
      const [code, http = '200'] = [response.get('grpc-status'), response.get(':status')];
      const message = hasSecret ? masked : percentDecoded(response.get('grpc-message') ?? '');
      if (code === '0') status = reply ?? { text: 'OK', isEmpty: isLookup(method) };
      else if (code !== undefined) status = { text: `${statuses[Number(code)] ?? code}: ${message}`, isError: true };
      else if (http !== '200') status = { text: `HTTP ${http}`, isError: true };
    },
    onData: (side, bytes) => void readers[side](bytes),
    onEnd: (side) => void (side === 'request' ? open() : exchanges.end(open(), status)),
    waiting: () => exchange,
  };
}

const percentDecoded = (text: Bytes): string =>
  textOf(text.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))));

function* readMessages(onMessage: (text: string, size: number) => void, hasSecret: boolean): Parser {
  for (;;) {
    const header = yield 5;
    const size = bigEndian(header, 1, 4);
    const start = (yield size).slice(0, 2 * maxExcerpt);
    const text = header[0] === '\0' ? showMessage(start, 0, start.length < size) : undefined;
    onMessage(hasSecret ? masked : (text ?? `<${size} bytes>`), size);
  }
}

const maxDepth = 8;

/** As `protoc --decode_raw` shows it: `{1: "ann", 2: {1: 7}}`. Returns undefined if the bytes are not a message. */
function showMessage(bytes: Bytes, depth: number, isCut: boolean): string | undefined {
  const shown: string[] = [];
  for (const fields = cursorOf(bytes); !fields.isAtEnd();) {
    const tag = fields.varint();
    const value = tag < 8 ? undefined : showField(fields, tag % 8, depth, isCut);
    if (value === undefined) return undefined;
    shown.push(`${Math.floor(tag / 8)}: ${value}`);
  }
  return `{${shown.join(', ')}}`;
}

const wireTypes = { varint: 0, double: 1, bytes: 2, float: 5 };

function showField(fields: Cursor, type: number, depth: number, isCut: boolean): string | undefined {
  if (type === wireTypes.varint)
    return fields.isAtEnd() && !isCut ? undefined : String(BigInt.asIntN(64, fields.bigVarint()));
  if (!Object.values(wireTypes).includes(type)) return undefined;
  const size = type === wireTypes.bytes ? fields.varint() : type === wireTypes.double ? 8 : 4;
  const bytes = fields.bytes(size);
  if (bytes.length < size && !isCut) return undefined;
  if (type !== wireTypes.bytes) {
    const buffer = bufferOf(bytes.padEnd(8, '\0'));
    return String(size === 8 ? buffer.readDoubleLE() : Number(buffer.readFloatLE().toPrecision(7)));
  }
  // A string and a nested message have the same wire type. A message almost always has a control character.
  const isNested = /[^ -\xff]/.test(bytes) && depth < maxDepth;
  return (isNested ? showMessage(bytes, depth + 1, bytes.length < size) : undefined) ?? showBytes(bytes, '"');
}

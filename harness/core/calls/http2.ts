/** HTTP/2 without TLS, from a client that begins with it, as those of gRPC do. Each stream is decoded on its own. */
import hpack from 'hpack.js';
import { type Bytes, bigEndian, bufferOf, maxLongRead, maxRead, type Parser, readLong, textOf } from './bytes.ts';
import { grpcStream } from './grpc.ts';
import { healthCheck, isEmptyBody, routeOf, showBody, shownHeaders } from './http.ts';
import type { Side } from './match.ts';
import { type Exchange, type Exchanges, maxExcerpt, maxPending, type Parsers } from './protocol.ts';

export const http2Preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

export type Headers = ReadonlyMap<string, Bytes>;

export interface Stream {
  /** The headers or trailers of the response. */
  onHeaders(headers: Headers): void;
  onData(side: Side, bytes: Bytes): void;
  /** This side has sent everything. */
  onEnd(side: Side): void;
  /** The call that awaits its reply. */
  waiting(): Exchange | undefined;
}

const frames = { data: 0, headers: 1, reset: 3, pushPromise: 5, continuation: 9 };
const flags = { endStream: 1, endHeaders: 4, padded: 8, priority: 32 };

export function http2(exchanges: Exchanges): Parsers {
  const streams = new Map<number, Stream>();
  return { requests: readFrames(exchanges, streams, 'request'), replies: readFrames(exchanges, streams, 'reply') };
}

function* readFrames(exchanges: Exchanges, streams: Map<number, Stream>, side: Side): Parser {
  if (side === 'request') yield http2Preface.length;
  const decompress = createDecompressor();
  let newest = 0;
  while (streams.size < maxPending) {
    const header = yield 9;
    const [type, bits, id] = [header.charCodeAt(3), header.charCodeAt(4), bigEndian(header, 5, 4)];
    const hasContent = type === frames.data || type === frames.headers;
    const isPadded = (hasContent || type === frames.pushPromise) && (bits & flags.padded) !== 0;
    const padding = isPadded ? (yield 1).charCodeAt(0) : 0;
    const size = bigEndian(header, 0, 3) - padding - Number(isPadded);
    if (size < 0) return;
    if (type === frames.data) {
      for (let left = size; left > 0; left -= maxRead) {
        const bytes = yield Math.min(left, maxRead);
        streams.get(id)?.onData(side, bytes);
      }
      yield padding;
    } else if (type === frames.headers || type === frames.pushPromise) {
      const start = (yield* readLong(size)).slice(type === frames.pushPromise ? 4 : bits & flags.priority ? 5 : 0);
      yield padding;
      const block = bits & flags.endHeaders ? start : yield* readContinued(start);
      const headers = block === undefined ? undefined : decompress(block);
      if (headers === undefined) return;
      if (side === 'request' && id > newest) {
        const isGrpc = /^application\/grpc(\+|;|$)/.test(headers.get('content-type') ?? '');
        streams.set(id, (isGrpc ? grpcStream : httpStream)(exchanges, headers, shownOf(headers)));
        newest = id;
      } else if (side === 'reply' && type === frames.headers) streams.get(id)?.onHeaders(headers);
    } else {
      const payload = yield size;
      if (type !== frames.reset) continue;
      const reply = { text: `the stream was reset (error ${bigEndian(payload, 0, 4)})`, isError: true };
      exchanges.end(streams.get(id)?.waiting(), side === 'reply' ? reply : undefined);
      streams.delete(id);
    }
    if (!hasContent || (bits & flags.endStream) === 0) continue;
    streams.get(id)?.onEnd(side);
    if (side === 'reply') streams.delete(id);
  }
}

/** Reads the rest of a header block. Returns undefined if it is malformed or too long. */
function* readContinued(start: Bytes): Parser<Bytes | undefined> {
  for (let block = start; block.length < maxLongRead;) {
    const header = yield 9;
    if (header.charCodeAt(3) !== frames.continuation) break;
    block += yield* readLong(bigEndian(header, 0, 3));
    if (header.charCodeAt(4) & flags.endHeaders) return block;
  }
  return undefined;
}

/** The function must get every header block of its direction, in order. It returns undefined if one is malformed. */
function createDecompressor(): (block: Bytes) => Headers | undefined {
  // The table begins at the protocol's default size, and the sender may enlarge it.
  const decompressor = hpack.decompressor.create({ table: { maxSize: maxLongRead } });
  decompressor.updateTableSize(4096);
  return (block) => {
    const headers = new Map<string, Bytes>();
    try {
      decompressor.write(bufferOf(block));
      decompressor.execute();
    } catch {
      return undefined;
    }
    for (let field = decompressor.read(); field !== null; field = decompressor.read())
      headers.set(field.name, field.value);
    return headers;
  };
}

const shownOf = (headers: Headers): string =>
  [...headers].flatMap(([name, value]) => (shownHeaders.test(name) ? `\n${name}: ${textOf(value)}` : [])).join('');

/** A request that is not gRPC is recorded as in HTTP/1.1. */
function httpStream(exchanges: Exchanges, headers: Headers, shown: string): Stream {
  const [method = '', target = ''] = [headers.get(':method'), headers.get(':path')];
  const label = `${method.slice(0, 20)} ${routeOf(target)}`;
  const bodies = { request: { start: '', size: 0 }, reply: { start: '', size: 0 } };
  const bodyOf = (side: Side): string => showBody(bodies[side].start, bodies[side].size);
  let exchange: Exchange | undefined;
  let head = { text: '', isError: false };
  /** A server may respond before the body has arrived. */
  const open = (): Exchange | undefined => {
    if (!healthCheck.test(label))
      exchange ??= exchanges.open(label, `${method} ${target}${shown}${bodyOf('request')}`, 'http');
    return exchange;
  };
  return {
    onHeaders(response) {
      const status = Number(response.get(':status'));
      if (!(status >= 200)) return;
      head = { text: `${status}${shownOf(response)}`, isError: status >= 400 };
      if (method !== 'GET' || head.isError) exchanges.preview(open(), head);
    },
    onData(side, bytes) {
      bodies[side].start += bytes.slice(0, 2 * maxExcerpt - bodies[side].start.length);
      bodies[side].size += bytes.length;
    },
    onEnd(side) {
      if (side === 'request') return void open();
      const isEmpty = method === 'GET' && !head.isError && (bodies.reply.size === 0 || isEmptyBody(bodies.reply.start));
      exchanges.end(open(), { ...head, text: head.text + bodyOf('reply'), isEmpty });
    },
    waiting: () => exchange,
  };
}

/** Reads a byte stream in bounded memory, however it is split into packets. */

/** One character per byte, as in Latin-1. Such strings are cheaper to search, slice and join than buffers. */
export type Bytes = string;

/** Yields a number to read that many bytes, or `line` to read a line without its line break. */
export type Parser<Result = void> = Generator<number | 'line', Result, Bytes>;

/** A parser receives only this much of each read. The rest is skipped. */
export const maxRead = 16_384;

/** Returns a function that feeds the parser. Once the parser has returned, the function returns the unread bytes. */
export function createReader(parser: Parser): (bytes: Bytes) => Bytes | undefined {
  let step = parser.next('');
  let kept: Bytes = '';
  let consumed = 0;
  return (bytes) => {
    let at = 0;
    while (step.done !== true) {
      const wanted = step.value;
      const end = wanted === 'line' ? bytes.indexOf('\n', at) + 1 || Number.POSITIVE_INFINITY : at + wanted - consumed;
      kept += bytes.slice(at, Math.min(end, at + maxRead - kept.length));
      if (end > bytes.length) {
        consumed += bytes.length - at;
        return undefined;
      }
      const value = wanted === 'line' ? kept.slice(0, kept.endsWith('\r\n') ? -2 : -1) : kept;
      at = end;
      kept = '';
      consumed = 0;
      step = parser.next(value);
    }
    return bytes.slice(at);
  };
}

/** For messages that can only be decoded as a whole. */
export const maxLongRead = 16 * maxRead;

/** Reads this many bytes, and returns at most `maxLongRead` of them. */
export function* readLong(size: number): Parser<Bytes> {
  let bytes = '';
  while (bytes.length < Math.min(size, maxLongRead)) bytes += yield Math.min(size - bytes.length, maxRead);
  if (size > bytes.length) yield size - bytes.length;
  return bytes;
}

/** An unsigned big-endian integer. Missing bytes count as 0. */
export function bigEndian(bytes: Bytes, at: number, size: number): number {
  let value = 0;
  for (let index = 0; index < size; index++) value = value * 256 + (bytes.charCodeAt(at + index) || 0);
  return value;
}

/** An unsigned little-endian integer. Missing bytes count as 0. */
export function littleEndian(bytes: Bytes, at: number, size: number): number {
  let value = 0;
  for (let index = size - 1; index >= 0; index--) value = value * 256 + (bytes.charCodeAt(at + index) || 0);
  return value;
}

/** Reads the big-endian fields of a message in order. Beyond its end, numbers are 0 and strings are empty. */
export interface Cursor {
  number(size: number): number;
  bytes(size: number): Bytes;
  /** Bytes after their length, which takes `size` bytes. */
  sized(size: number): Bytes;
  /** An integer of seven bits per byte, the lowest first. */
  varint(): number;
  bigVarint(): bigint;
  isAtEnd(): boolean;
}

export function cursorOf(message: Bytes): Cursor {
  let at = 0;
  const bytes = (size: number): Bytes => {
    const start = at;
    at += Math.max(0, size);
    return message.slice(start, at);
  };
  const number = (size: number): number => bigEndian(bytes(size), 0, size);
  const bigVarint = (): bigint => {
    let value = 0n;
    for (let [shift, byte] = [0n, 128]; byte >= 128 && shift < 70n; shift += 7n) {
      byte = number(1);
      value |= BigInt(byte & 127) << shift;
    }
    return value;
  };
  const varint = (): number => (message.charCodeAt(at) < 128 ? number(1) : Number(bigVarint()));
  return {
    number,
    bytes,
    sized: (size) => bytes(number(size)),
    varint,
    bigVarint,
    isAtEnd: () => at >= message.length,
  };
}

export const bufferOf = (bytes: Bytes): Buffer => Buffer.from(bytes, 'latin1');

export const hexOf = (bytes: Bytes): string => bufferOf(bytes).toString('hex');

const utf8 = new TextDecoder();

export const textOf = (bytes: Bytes): string => (/[\x80-\xff]/.test(bytes) ? utf8.decode(bufferOf(bytes)) : bytes);

export const isBinary = (bytes: Bytes): boolean => /[^\t\n\r -\xff]/.test(bytes);

/** Text as it is, short binary values in hex, and only the size of longer ones. */
export function showBytes(bytes: Bytes, quote = ''): string {
  if (!isBinary(bytes)) return `${quote}${textOf(bytes)}${quote}`;
  if (bytes.length > 16) return `<${bytes.length}${bytes.length < maxRead ? '' : ' or more'} bytes>`;
  return `0x${hexOf(bytes)}`;
}

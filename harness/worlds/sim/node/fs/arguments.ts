/** Normalizes the many forms of arguments that `node:fs` accepts. */
import { accessSync, constants, type PathLike } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { nodeError } from '../replace.ts';

export function pathText(path: unknown): string {
  const text =
    path instanceof URL ? fileURLToPath(path) : path instanceof Uint8Array ? Buffer.from(path).toString() : path;
  // The real function rejects these with Node's own error, before it touches the disk.
  if (typeof text !== 'string' || text.includes('\0')) accessSync(path as PathLike);
  return String(text);
}

export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null;
  readonly flag?: string | number;
  readonly mode?: string | number;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
}

/** A string stands for the encoding. */
export type GivenOptions = Options | BufferEncoding | 'buffer' | null | undefined;

export const optionsOf = (given: GivenOptions): Options =>
  typeof given === 'string' ? { encoding: given } : (given ?? {});

export const modeOf = (mode: string | number | null | undefined, fallback: number): number =>
  (typeof mode === 'string' ? Number.parseInt(mode, 8) : (mode ?? fallback)) & 0o7777;

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, O_APPEND, O_EXCL, O_SYNC } = constants;
const flagBits: Readonly<Record<string, number>> = {
  r: O_RDONLY,
  w: O_WRONLY | O_CREAT | O_TRUNC,
  a: O_WRONLY | O_CREAT | O_APPEND,
  x: O_EXCL,
  s: O_SYNC,
};

export function flagsOf(flags: string | number | null | undefined): number {
  if (typeof flags === 'number') return flags;
  const letters = flags ?? 'r';
  if (!/^(r|rs|sr|w|wx|xw|a|ax|xa|as|sa)\+?$/.test(letters)) {
    throw nodeError(TypeError, 'ERR_INVALID_ARG_VALUE', `The argument 'flags' is invalid. Received ${inspect(flags)}`);
  }
  const bits = [...letters].reduce((all, letter) => all | (flagBits[letter] ?? 0), 0);
  return letters.endsWith('+') ? (bits & ~O_WRONLY) | O_RDWR : bits;
}

/** A view of the same memory, or the encoded text. */
export function bytesOf(data: unknown, encoding?: Options['encoding']): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, (encoding ?? 'utf8') as BufferEncoding);
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  const expected = 'of type string or an instance of Buffer, TypedArray, or DataView';
  throw nodeError(
    TypeError,
    'ERR_INVALID_ARG_TYPE',
    `The "data" argument must be ${expected}. Received ${inspect(data)}`,
  );
}

/** A path or a name, in the encoding that the caller asked for. */
export const encoded = (text: string, { encoding }: Options): string | Buffer =>
  encoding === 'buffer' ? Buffer.from(text) : encoding ? Buffer.from(text).toString(encoding) : text;

export type Position = number | bigint | null | undefined;

/** `undefined` stands for the file's current position. */
export const positionOf = (position: Position): number | undefined =>
  position === null || position === undefined || position < 0 ? undefined : Number(position);

export interface Range {
  readonly offset?: number | undefined;
  readonly length?: number | undefined;
  readonly position?: Position;
}

export type RangeArguments = [offset?: number | Range | null, length?: number | null, position?: Position];

/** The part of `buffer` that a read or a write refers to, and its position in the file. */
export function rangeOf(buffer: unknown, ...[first, ...rest]: RangeArguments): [Uint8Array, number | undefined] {
  const bytes = bytesOf(buffer);
  const range =
    typeof first === 'object' && first !== null ? first : { offset: first, length: rest[0], position: rest[1] };
  const offset = range.offset ?? 0;
  const length = range.length ?? bytes.length - offset;
  if (offset < 0 || length < 0 || offset + length > bytes.length) {
    const message = `The value of "length" is out of range. It must be <= ${bytes.length - offset}. Received ${length}`;
    throw nodeError(RangeError, 'ERR_OUT_OF_RANGE', message);
  }
  return [bytes.subarray(offset, offset + length), positionOf(range.position)];
}

export function checkSignal({ signal }: Options): void {
  if (!signal?.aborted) return;
  const error = new Error('The operation was aborted', { cause: signal.reason });
  throw Object.assign(error, { code: 'ABORT_ERR', name: 'AbortError' });
}

/** A time given to `utimes`, in milliseconds. Numbers and strings are seconds. */
export const timeOf = (time: Date | number | string): number =>
  typeof time === 'object' ? time.getTime() : Number(time) * 1000;

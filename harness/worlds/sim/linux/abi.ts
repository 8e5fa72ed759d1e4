/** The errors, file types and binary structures of Linux's system calls. */
import { constants } from 'node:os';

export type ErrorName = keyof typeof constants.errno;

/** Thrown to let a system call fail. It is no `Error`, because a stack trace would cost more than the call. */
export class Errno {
  readonly number: number;

  constructor(error: ErrorName | number) {
    this.number = typeof error === 'number' ? error : (constants.errno[error] as number);
  }
}

/** Thrown for a call, or a form of it, that Linux has and the simulator lacks. */
export class Missing extends Errno {
  /** The form, such as `mode 8`. */
  readonly detail: string | undefined;

  constructor(error: ErrorName, detail?: string) {
    super(error);
    this.detail = detail;
  }
}

/** Turns an error of the simulated disk, whose message begins with its name, into that of a call. */
export function asErrno(error: unknown): Errno | undefined {
  if (error instanceof Errno) return error;
  // An error with a code comes from the host, and is not the program's to see.
  const name = error instanceof Error && !('code' in error) ? /^E[A-Z]+(?=:)/.exec(error.message)?.[0] : undefined;
  return name === undefined ? undefined : new Errno(name as ErrorName);
}

export const FileType = {
  pipe: 0o010000,
  device: 0o020000,
  folder: 0o040000,
  blockDevice: 0o060000,
  file: 0o100000,
  link: 0o120000,
  socket: 0o140000,
} as const;

export const permissionBits = 0o7777;
export const typeOf = ({ mode }: { readonly mode: number }): number => mode & ~permissionBits;
export const isFolder = (entry: { readonly mode: number }): boolean => typeOf(entry) === FileType.folder;
export const isPipe = (entry: { readonly mode: number }): boolean => typeOf(entry) === FileType.pipe;
export const isFile = (entry: { readonly mode: number }): boolean => typeOf(entry) === FileType.file;

/** The flags of the calls whose names end in `at`. */
export const At = {
  workingFolder: -100,
  noFollow: 0x100,
  removeFolder: 0x200,
  follow: 0x400,
  emptyPath: 0x1000,
  /** Also those that concern automounts, remote files and real user IDs, which have no effect here. */
  all: 0x7f00,
} as const;

export const Protection = { none: 0, read: 1, write: 2, execute: 4 } as const;
export const Mapping = { shared: 1, private: 2, fixed: 0x10, anonymous: 0x20 } as const;
export const Seek = { start: 0, current: 1, end: 2, data: 3, hole: 4 } as const;

export const second = 1_000_000_000n;

/** A `time` is given in nanoseconds, and stored as a `timespec`. */
type Field = readonly [offset: number, size: 1 | 2 | 4 | 8 | 'time'];

/** Returns a function that encodes a C structure. Omitted fields are 0. */
export function struct<Name extends string>(
  size: number,
  fields: Readonly<Record<Name, Field>>,
): (values: Partial<Record<Name, number | bigint>>) => Buffer {
  const entries = Object.entries(fields) as [Name, Field][];
  return (values) => {
    const bytes = Buffer.allocUnsafe(size).fill(0);
    for (const [name, [offset, width]] of entries) {
      const value = values[name] ?? 0;
      if (width === 'time') writeTime(bytes, BigInt(value), offset);
      else if (width === 8) writeLong(bytes, value, offset);
      else bytes.writeUIntLE(Number(value) >>> 0, offset, width);
    }
    return bytes;
  };
}

function writeLong(bytes: Buffer, value: number | bigint, offset: number): void {
  if (typeof value === 'bigint') {
    bytes.writeBigInt64LE(value, offset);
  } else {
    bytes.writeUInt32LE(value >>> 0, offset);
    bytes.writeInt32LE(Math.floor(value / 2 ** 32), offset + 4);
  }
}

function writeTime(bytes: Buffer, time: bigint, offset: number): void {
  // The fraction of a time before 1970 is positive too.
  const fraction = ((time % second) + second) % second;
  writeLong(bytes, (time - fraction) / second, offset);
  writeLong(bytes, Number(fraction), offset + 8);
}

export const longs = (...values: readonly (number | bigint)[]): Uint8Array =>
  new Uint8Array(BigInt64Array.from(values, BigInt).buffer);

export const ints = (...values: readonly number[]): Uint8Array => new Uint8Array(Int32Array.from(values).buffer);

/** Reads a signed 64-bit number without the cost of a `BigInt`. */
export const longAt = (bytes: Buffer, offset: number): number =>
  bytes.readInt32LE(offset + 4) * 2 ** 32 + bytes.readUInt32LE(offset);

export const roundUp = (value: number, unit: number): number => Math.ceil(value / unit) * unit;

export const hex = (value: number): string => `0x${value.toString(16)}`;

/** Finds out from /proc what the system call of a stopped thread is about to do. */
import { constants, openSync, readFileSync, readlinkSync, readSync, type Stats, statSync, writeSync } from 'node:fs';
import { posix } from 'node:path';
import { using } from '../files/confined.ts';
import { type CallKind, type SystemCall, systemCalls } from './system-calls.ts';

export interface RawCall {
  readonly thread: number;
  readonly type: SystemCall;
  readonly values: readonly number[];
}

export interface DecodedCall {
  readonly kind: CallKind;
  /** As the process sees it. */
  readonly path?: string;
  readonly descriptor?: number;
  /** Of the descriptor's file, before the call. */
  readonly stats?: Stats;
  /** The bytes of the file that it writes or syncs, if its arguments say so. */
  readonly range?: { readonly from: number; readonly to: number };
  /** A write that returns only when its data is durable. */
  readonly isSynced?: boolean;
  /** A write that bypasses the page cache. */
  readonly isDirect?: boolean;
  /** An `open` that empties the file. */
  readonly truncates?: boolean;
}

const { O_APPEND, O_CREAT, O_DIRECT, O_DSYNC, O_TRUNC } = constants;
const AT_FDCWD = -100;
const MAP_SHARED = 1;
const PROT_WRITE = 2;
const MS_SYNC = 4;
const RWF_DSYNC = 2;
const RWF_SYNC = 4;
const RWF_APPEND = 16;
const PATH_MAX = 4096;
const IOV_MAX = 1024;
const iovec = { bytes: 16, lengthAt: 8 };

/** Undefined if the call cannot change a file. Throws if the thread is gone, or an argument is invalid. */
export function decode(call: RawCall): DecodedCall | undefined {
  const { thread, type } = call;
  const { kind } = type;
  if (type === systemCalls.msync) return decodeMsync(call);
  if (kind === 'open') return decodeOpen(call);
  if (kind === 'map' && !isSharedAndWritable(call)) return undefined;
  if (type.path !== undefined) return { kind, path: pathOf(call) };
  if (type.descriptor === undefined) return { kind };

  const descriptor = argument(call, 'descriptor') | 0;
  const link = `/proc/${thread}/fd/${descriptor}`;
  const stats = statSync(link);
  if (stats.isSocket()) return kind === 'write' || kind === 'send' ? { kind: 'send' } : undefined;
  const onFile = { kind, descriptor, stats, path: readlinkSync(link) };
  return kind === 'write' ? { ...onFile, ...decodeWrite(call, descriptor, stats) } : onFile;
}

/** Returns the `count` with which a write ends after `bytes`. It may change the process's list of buffers. */
export function shorten(call: RawCall, bytes: number): number {
  if (call.type.vectors === undefined) return bytes;
  let left = bytes;
  for (const [index, length] of lengthsOf(call).entries()) {
    if (length >= left) {
      const address = argument(call, 'vectors') + index * iovec.bytes + iovec.lengthAt;
      const value = BigUint64Array.of(BigInt(left));
      using(openSync(`/proc/${call.thread}/mem`, 'r+'), (memory) =>
        writeSync(memory, value, 0, value.byteLength, address),
      );
      return index + 1;
    }
    left -= length;
  }
  return argument(call, 'count');
}

/** The path from the folder on, which is empty for the folder itself. Undefined if the call is about something else. */
export function pathIn(folder: string, { path }: DecodedCall): string | undefined {
  return path !== undefined && `${path}/`.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : undefined;
}

const argument = ({ type, values }: RawCall, name: Exclude<keyof SystemCall, 'number' | 'kind'>): number =>
  values[type[name] as number] as number;

const hasFlag = (call: RawCall, flags: number): boolean =>
  call.type.flags !== undefined && (argument(call, 'flags') & flags) !== 0;

function isSharedAndWritable(call: RawCall): boolean {
  const protection = call.values[2] as number;
  return hasFlag(call, MAP_SHARED) && (protection & PROT_WRITE) !== 0;
}

function decodeOpen(call: RawCall): DecodedCall | undefined {
  if (call.type.flags !== undefined && !hasFlag(call, O_CREAT | O_TRUNC)) return undefined;
  return { kind: 'open', path: pathOf(call), truncates: call.type === systemCalls.creat || hasFlag(call, O_TRUNC) };
}

function decodeWrite(
  call: RawCall,
  descriptor: number,
  { size }: Stats,
): Pick<DecodedCall, 'range' | 'isSynced' | 'isDirect'> {
  const info = readFileSync(`/proc/${call.thread}/fdinfo/${descriptor}`, 'utf8');
  const openFlags = Number(`0o${/^flags:\s+(\d+)/m.exec(info)?.[1]}`);
  const isSynced = (openFlags & O_DSYNC) !== 0 || hasFlag(call, RWF_DSYNC | RWF_SYNC);
  const isDirect = (openFlags & O_DIRECT) !== 0;
  if (call.type.count === undefined) return { isSynced, isDirect };

  let from = Number(/^pos:\s+(\d+)/m.exec(info)?.[1]);
  if (call.type.offset !== undefined && argument(call, 'offset') >= 0) from = argument(call, 'offset');
  if ((openFlags & O_APPEND) !== 0 || hasFlag(call, RWF_APPEND)) from = size;
  return { isSynced, isDirect, range: { from, to: lengthsOf(call).reduce((sum, length) => sum + length, from) } };
}

function lengthsOf(call: RawCall): number[] {
  const count = argument(call, 'count');
  if (call.type.vectors === undefined) return [count];
  const length = Math.min(count, IOV_MAX);
  const list = readMemory(call, argument(call, 'vectors'), length * iovec.bytes);
  return Array.from({ length }, (_, index) => Number(list.readBigUInt64LE(index * iovec.bytes + iovec.lengthAt)));
}

function decodeMsync(call: RawCall): DecodedCall | undefined {
  const [address, length] = call.values as [number, number];
  const mappings = readFileSync(`/proc/${call.thread}/maps`, 'utf8');
  for (const [, low, high, offset, path] of mappings.matchAll(/^(\w+)-(\w+) \S+ (\w+) \S+ \d+ +(\/.*)$/gm)) {
    if (address < Number(`0x${low}`) || address >= Number(`0x${high}`)) continue;
    const from = Number(`0x${offset}`) + address - Number(`0x${low}`);
    const kind = hasFlag(call, MS_SYNC) ? 'sync' : 'write-back';
    return { kind, path: path as string, range: { from, to: from + length } };
  }
  return undefined;
}

/** Symbolic links are not resolved. */
function pathOf(call: RawCall): string {
  const bytes = readMemory(call, argument(call, 'path'), PATH_MAX);
  const path = bytes.toString('utf8', 0, bytes.indexOf(0));
  if (posix.isAbsolute(path)) return posix.resolve(path);
  const folder = call.type.folder === undefined ? AT_FDCWD : argument(call, 'folder') | 0;
  return posix.resolve(readlinkSync(`/proc/${call.thread}/${folder === AT_FDCWD ? 'cwd' : `fd/${folder}`}`), path);
}

function readMemory({ thread }: RawCall, address: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  using(openSync(`/proc/${thread}/mem`, 'r'), (memory) => readSync(memory, bytes, 0, length, address));
  return bytes;
}

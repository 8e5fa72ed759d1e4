/** Writes a core file of a simulated process. Its threads share one real thread, so only there does gdb see them all. */
import { closeSync, ftruncateSync, openSync, readFileSync, readSync, writeSync } from 'node:fs';
import { ints, longAt, longs, roundUp } from '../abi.ts';
import { programHeaderSize } from '../elf/elf.ts';
import type { Link } from '../link/link.ts';
import { elfMachine, pageSize, stackTop } from '../x86-64.ts';

export interface Snapshot {
  /** Of the real process. It is 0 if there is none yet. */
  readonly pid: number;
  readonly threads: readonly ThreadRegisters[];
}

interface ThreadRegisters {
  readonly id: number;
  /** The system call in which it waits, or -1. */
  readonly call: number;
  /** `RegisterReport` in `kernel/processes/inside.c`. */
  readonly report: Buffer;
}

type Range = readonly [from: number, to: number];

const reported = 'id call fs_base r8 r9 r10 r11 r12 r13 r14 r15 rdi rsi rbp rbx rdx rax rcx rsp rip flags'.split(' ');
/** `user_regs_struct` */
const inCore = 'r15 r14 r13 r12 rbp rbx r11 r10 r9 r8 rax rcx rdx rsi rdi call rip cs flags rsp ss fs_base'.split(' ');
/** `elf_prstatus` */
const Status = { size: 336, id: 32, registers: 112 };
const fileHeaderSize = 64;
const redZone = 128;
const maxStackSize = 2 ** 20;
const pieceSize = 16 * pageSize;

export function snapshotOf(link: Link, process: number): Snapshot {
  const { values, bytes } = link.perform('registers', [process]);
  const size = 8 * reported.length;
  const threads = Array.from({ length: bytes.length / size }, (_, index) => {
    const report = Buffer.from(bytes.subarray(index * size, (index + 1) * size));
    return { id: longAt(report, 0), call: longAt(report, 8), report };
  });
  return { pid: values[0], threads };
}

export function textIn({ pid }: Snapshot, address: number, maxSize: number): string {
  const [memory, bytes] = [openSync(`/proc/${pid}/mem`, 'r'), Buffer.alloc(maxSize)];
  try {
    return bytes.toString('utf8', 0, readSync(memory, bytes, 0, maxSize, address)).replace(/\0.*/s, '');
  } finally {
    closeSync(memory);
  }
}

export function writeCore(file: number, { pid, threads }: Snapshot, wanted: 'stacks' | 'all'): void {
  const ranges = wanted === 'all' ? usedRanges(pid) : stackRanges(usedRanges(pid), threads);
  const notes = Buffer.concat(threads.map(noteOf));
  const notesAt = fileHeaderSize + programHeaderSize * (1 + ranges.length);
  // The first value is the type, with the permissions in its upper half.
  const segments = [longs(4, notesAt, 0, 0, notes.length, 0, 4)];
  let offset = roundUp(notesAt + notes.length, pageSize);
  const memory = openSync(`/proc/${pid}/mem`, 'r');
  try {
    for (const [from, to] of ranges) {
      segments.push(longs(1 + 6 * 2 ** 32, offset, from, 0, to - from, to - from, 1));
      copyRange(memory, [from, to], file, offset);
      offset += to - from;
    }
  } finally {
    closeSync(memory);
  }
  const start = Buffer.concat([headerOf(segments.length), ...segments, notes]);
  writeSync(file, start, 0, start.length, 0);
  ftruncateSync(file, offset);
}

/** Runtimes reserve far more than they touch. The simulator's kernel is left out too. */
function usedRanges(pid: number): Range[] {
  const mappings = readFileSync(`/proc/${pid}/smaps`, 'latin1').matchAll(
    /^(\w+)-(\w+) (\S+) .*?^Rss: +(\d+).*?^Swap: +(\d+)/gms,
  );
  return [...mappings]
    .filter(([, , , access = '', resident, swapped]) => /^r..s/.test(access) || Number(resident) + Number(swapped) > 0)
    .map(([, from, to]): Range => [Number(`0x${from}`), Number(`0x${to}`)])
    .filter(([, to]) => to <= stackTop);
}

const stackRanges = (used: readonly Range[], threads: Snapshot['threads']): Range[] =>
  threads.flatMap(({ report }) => {
    const pointer = longAt(report, 8 * reported.indexOf('rsp'));
    return used
      .filter(([from, to]) => from <= pointer && pointer < to)
      .map(([from, to]): Range => [Math.max(from, pointer - redZone), Math.min(to, pointer + maxStackSize)]);
  });

/** Zeros become holes. */
function copyRange(memory: number, [from, to]: Range, file: number, offset: number): void {
  const [piece, zeros] = [Buffer.alloc(pieceSize), Buffer.alloc(pieceSize)];
  for (let at = from; at < to; at += pieceSize) {
    let size: number;
    try {
      size = readSync(memory, piece, 0, Math.min(pieceSize, to - at), at);
    } catch {
      // The mapping is longer than its file.
      return;
    }
    if (piece.compare(zeros, 0, size, 0, size) !== 0) writeSync(file, piece, 0, size, offset + at - from);
  }
}

function headerOf(segmentCount: number): Buffer {
  const header = Buffer.alloc(fileHeaderSize);
  const coreType = 4;
  header.write('\x7fELF\x02\x01\x01', 'latin1');
  header.writeUInt16LE(coreType, 16);
  header.writeUInt16LE(elfMachine, 18);
  header.writeUInt32LE(1, 20);
  header.writeUInt32LE(fileHeaderSize, 32);
  header.writeUInt16LE(fileHeaderSize, 52);
  header.writeUInt16LE(programHeaderSize, 54);
  header.writeUInt16LE(segmentCount, 56);
  return header;
}

function noteOf({ id, report }: ThreadRegisters): Buffer {
  const status = Buffer.alloc(Status.size);
  status.writeUInt32LE(id, Status.id);
  inCore.forEach((name, index) => {
    const from = 8 * reported.indexOf(name);
    if (from >= 0) report.copy(status, Status.registers + 8 * index, from, from + 8);
  });
  // The sizes of the name and of the content, and the type NT_PRSTATUS.
  const header = ints(5, Status.size, 1);
  return Buffer.concat([header, Buffer.from('CORE\0\0\0\0'), status]);
}

/** Replaces the program of a process: maps the new one and its dynamic linker, and builds its first stack. */
import { longs, Mapping, Protection, roundUp } from '../abi.ts';
import type { Caller } from '../calls/call.ts';
import { growStack, ticksPerSecond } from '../calls/limits.ts';
import { mapFile, mapZeros, noteCode, seedRandomDevice } from '../calls/mapping.ts';
import type { Inode } from '../files/inode.ts';
import { randomBytes } from '../system.ts';
import { machineName, Open, pageSize, stackSize, stackTop } from '../x86-64.ts';
import { type Elf, programHeaderSize, type Segment } from './elf.ts';

export interface Binary extends Elf {
  readonly inode: Inode;
}

export interface Launch {
  readonly program: Binary;
  readonly linker: Binary | undefined;
  readonly path: string;
  readonly args: readonly string[];
  readonly environment: readonly string[];
}

/** The keys of getauxval(3). That of the vDSO is left out, so that clocks are read with system calls. */
const Auxiliary = {
  end: 0,
  headers: 3,
  headerSize: 4,
  headerCount: 5,
  pageSize: 6,
  linker: 7,
  entry: 9,
  uid: 11,
  effectiveUid: 12,
  gid: 13,
  effectiveGid: 14,
  platform: 15,
  ticks: 17,
  secure: 23,
  random: 25,
  path: 31,
  signalStackSize: 51,
};

const fixed = Mapping.private | Mapping.fixed;

export function loadProgram(caller: Caller, launch: Launch): void {
  const { system } = caller;
  const { program, linker } = launch;
  system.link.perform('clear');
  caller.process.code = [];
  const base = mapBinary(caller, program);
  system.breakpoints?.loaded(caller.process.id, program.inode, base);
  const linkerBase = linker === undefined ? 0 : mapBinary(caller, linker);
  const stack = stackOf(caller, launch, base, linkerBase);
  mapZeros(system, {
    address: stackTop - stackSize,
    size: stackSize,
    protection: Protection.read | Protection.write,
    flags: fixed,
  });
  caller.process.stackSize = stackSize;
  growStack(caller);
  system.link.perform('poke', [stackTop - stack.length], stack);
  system.link.perform('jump', [
    linker === undefined ? base + program.entry : linkerBase + linker.entry,
    stackTop - stack.length,
  ]);
}

/** Maps the segments of a binary. Returns its base address, which is 0 unless the binary is relocatable. */
function mapBinary(caller: Caller, { inode, segments, isRelocatable }: Binary): number {
  const { system } = caller;
  const file = system.files.open(inode, Open.readOnly);
  const size = Math.max(...segments.map(({ address, memorySize }) => address + memorySize));
  const base = isRelocatable
    ? mapFile(system, inode, 0, { address: 0, size, protection: Protection.none, flags: Mapping.private })
    : 0;
  for (const segment of segments) mapSegment(caller, inode, { ...segment, address: base + segment.address });
  system.files.release(file);
  return base;
}

function mapSegment(
  { system, process }: Caller,
  inode: Inode,
  { address, offset, fileSize, memorySize, protection }: Segment,
): void {
  const lead = address % pageSize;
  const start = { address: address - lead, protection, flags: fixed };
  if (memorySize > fileSize) mapZeros(system, { ...start, size: lead + memorySize });
  if (fileSize === 0) return;
  const range = { ...start, size: lead + fileSize };
  mapFile(system, inode, offset - lead, range);
  noteCode(process, inode, offset - lead, range);
  seedRandomDevice(system, inode, offset - lead, range);
  // The variables that start as zero begin in the file's last page.
  const end = address + fileSize;
  if (memorySize > fileSize && protection & Protection.write)
    system.link.perform('poke', [end], new Uint8Array(roundUp(end, pageSize) - end));
}

function stackOf(
  { system, process }: Caller,
  { program, path, args, environment }: Launch,
  base: number,
  linkerBase: number,
): Buffer {
  const texts = [...args, ...environment, path, machineName].map((text) => Buffer.from(`${text}\0`));
  const parts = [...texts, randomBytes(system.machine.random, 16)];
  const data = aligned(Buffer.concat(parts));
  let next = stackTop - data.length;
  const addresses = parts.map(({ length }) => {
    next += length;
    return next - length;
  });
  process.titleAddress = stackTop - data.length;
  const table = [
    [args.length],
    [...addresses.splice(0, args.length), 0],
    [...addresses.splice(0, environment.length), 0],
  ];
  const auxiliary = [
    [Auxiliary.path, ...addresses.splice(0, 1)],
    [Auxiliary.platform, ...addresses.splice(0, 1)],
    [Auxiliary.random, ...addresses.splice(0, 1)],
    [Auxiliary.headers, base + program.headers],
    [Auxiliary.headerSize, programHeaderSize],
    [Auxiliary.headerCount, program.headerCount],
    [Auxiliary.entry, base + program.entry],
    [Auxiliary.linker, linkerBase],
    [Auxiliary.pageSize, pageSize],
    [Auxiliary.signalStackSize, pageSize],
    [Auxiliary.ticks, ticksPerSecond],
    [Auxiliary.uid, process.realUid],
    [Auxiliary.effectiveUid, process.uid],
    [Auxiliary.gid, process.realGid],
    [Auxiliary.effectiveGid, process.gid],
    [Auxiliary.secure, 0],
    [Auxiliary.end, 0],
  ];
  process.auxiliary = longs(...auxiliary.flat());
  return Buffer.concat([aligned(longs(...table.flat(), ...auxiliary.flat())), data]);
}

const aligned = (bytes: Uint8Array): Buffer => Buffer.concat([bytes], roundUp(bytes.length, 16));

/** Gives gdb the symbols of a simulated process, and gets native stacks from it. */

import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { execaSync } from 'execa';
import type { ThreadStack } from '#harness/core/trace/inside';
import type { StackFrame } from '#harness/core/trace/stacks';
import { parseElf } from '../linux/elf/elf.ts';
import { pageSize } from '../linux/x86-64.ts';
import { NamelessFiles } from './nameless-files.ts';
import { onPath } from './on-path.ts';

/** The executable part of a program or a library, in the memory of a process. */
export interface MappedCode {
  readonly path: string;
  readonly address: number;
  readonly size: number;
  readonly offset: number;
  /** The whole file. */
  bytes(): Uint8Array;
}

export interface NativeThread extends Omit<ThreadStack, 'frames'> {
  /** What gdb calls its LWP. */
  readonly id: number;
}

export const installGdb = 'Install gdb, for example with `apt-get install gdb`.';

const timeoutMs = 60_000;
const maxFrames = 200;
const settings = [
  // An image must not make gdb run its scripts, or fetch anything.
  'set auto-load off',
  // The paths that a process knows lead to other files on this machine, so gdb must find none of them.
  'set sysroot /dev/null',
];
/** Arguments may be secrets, and would keep equal stacks apart. */
const frameFormat = ['set print frame-arguments presence', 'set print frame-info location-and-address'];
const environment = (): NodeJS.ProcessEnv => ({ ...process.env, DEBUGINFOD_URLS: '', LC_ALL: 'C' });

export const hasGdb = (): boolean => onPath('gdb').length > 0;

/**
 * The stacks of processes that have the same code.
 *
 * @param openers for each process, a function that returns the command which makes it gdb's target
 */
export function nativeStacks(
  code: readonly MappedCode[],
  threads: readonly NativeThread[],
  openers: readonly ((files: NamelessFiles) => string)[],
): ThreadStack[] {
  const without = (missing: string): ThreadStack[] => threads.map(({ name }) => ({ name, frames: [], missing }));
  if (!hasGdb()) return without(`Native stacks need gdb. ${installGdb}`);
  const files = new NamelessFiles();
  try {
    const backtraces = openers.flatMap((open) => [open(files), `thread apply all -c bt ${maxFrames}`, 'detach']);
    const commands = [...frameFormat, ...symbolCommands(code, files), ...backtraces];
    const {
      stdout,
      stderr = '',
      originalMessage,
    } = execaSync('gdb', ['-nx', '-batch', ...commands.flatMap((one) => ['-ex', one])], {
      reject: false,
      env: environment(),
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
      maxBuffer: 2 ** 28,
    });
    const stacks = parseBacktraces(stdout ?? '', code);
    const reason = originalMessage || (/^ptrace: .*/m.exec(stderr)?.[0] ?? stderr.trim().split('\n').at(-1));
    if (stacks.size === 0) return without(`gdb found no stack (${reason}).`);
    return threads.map(({ id, ...thread }) => ({ ...thread, frames: stacks.get(id) ?? [] }));
  } finally {
    files.close();
  }
}

/** Returns a function that writes a script with the symbols and further commands, and returns its path. */
export function scriptWriter(code: readonly MappedCode[], files: NamelessFiles): (...commands: string[]) => string {
  const start = ['set confirm off', ...symbolCommands(code, files)];
  return (...commands) =>
    files.add((file) => writeFileSync(file, `${[...start, ...commands, 'set confirm on'].join('\n')}\n`));
}

/** Reads the output of `thread apply all bt`. Returns the frames by LWP. */
export function parseBacktraces(text: string, code: readonly Omit<MappedCode, 'bytes'>[]): Map<number, StackFrame[]> {
  const stacks = new Map<number, StackFrame[]>();
  let frames: StackFrame[] = [];
  for (const line of text.split('\n')) {
    const thread = /^Thread \d+ \(.*?(?:LWP|process) (\d+)/.exec(line)?.[1];
    // On opening a process, gdb prints its innermost frame.
    if (thread !== undefined || !line.startsWith('#')) frames = [];
    if (thread !== undefined) stacks.set(Number(thread), frames);
    const [, hex = '0', name, source] =
      /^#\d+ +(?:(0x\w+) in )?(.*?) \((?:\.\.\.)?\)(?: at (.*)| from .*)?$/.exec(line) ?? [];
    if (name === undefined) continue;
    const mapped = code.findLast(({ address, size }) => address <= Number(hex) && Number(hex) < address + size);
    const offset = mapped && name === '??' ? `+0x${(Number(hex) - mapped.address + mapped.offset).toString(16)}` : '';
    const place = source ?? (mapped && `${basename(mapped.path)}${offset}`);
    // Rust ends a symbol with a hash.
    frames.push({ name: name.replace(/::h[\da-f]{16}$/, ''), ...(place && { place }) });
  }
  return stacks;
}

function symbolCommands(code: readonly MappedCode[], files: NamelessFiles): string[] {
  const commands = code.flatMap(({ address, offset, bytes: read }) => {
    const bytes = read();
    const segment = parseElf((start, size) => bytes.subarray(start, start + size))?.segments.findLast(
      (one) => one.offset - (one.offset % pageSize) === offset,
    );
    if (segment === undefined) return [];
    const shift = address - (segment.address - (segment.address % pageSize));
    return `add-symbol-file ${files.add((file) => writeFileSync(file, bytes))} -o 0x${shift.toString(16)}`;
  });
  return [...settings, ...commands];
}

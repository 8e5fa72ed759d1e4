/** The runtimes that print their own stacks on a signal, and how to read what they print. */
import { constants } from 'node:os';
import { basename } from 'node:path';
import type { ThreadStack } from '#harness/core/trace/inside';
import type { StackFrame } from '#harness/core/trace/stacks';
import type { MappedCode } from '../../native/gdb.ts';
import { sectionsOf } from '../elf/sections.ts';

export interface Dump {
  readonly signal: number;
  /** Matches the last part of the output. Default: the process exits. */
  readonly end?: RegExp;
  parse(text: string): ThreadStack[];
}

/** The internals of the runtime, and the wrappers that the compiler makes. */
const hiddenInGo = /^(created by )?(runtime\.(?![A-Z])|internal\/(runtime|sync)|\S+\.runtime_)|(-fm|\.gowrap\d+)$/;

export function dumpOf(code: readonly MappedCode[]): Dump | undefined {
  const { SIGQUIT, SIGSTKFLT } = constants.signals;
  if (code.some(({ path }) => basename(path) === 'libjvm.so'))
    return { signal: SIGQUIT, end: /^JNI global ref/m, parse: parseThreadDump };
  // Go treats this like SIGQUIT, which many servers catch to shut down.
  return code[0] !== undefined && isGo(code[0]) ? { signal: SIGSTKFLT, parse: parseGoroutines } : undefined;
}

/** As in the trace of a panic, the runtime's internal frames and goroutines are left out. So are all arguments. */
export function parseGoroutines(text: string): ThreadStack[] {
  return text.split('\n\n').flatMap((block) => {
    const state = /^goroutine [1-9]\d* [^[\n]*\[(.+?)(?:,.*| labels:.*)?\]:$/m.exec(block)?.[1];
    const frames = [...block.matchAll(/^(\S.*?)(?:\([^()]*\)| in goroutine \d+)?\n\t(.+:\d+)(?: .*)?$/gm)]
      .map(([, name = '', place = '']): StackFrame => ({ name, place }))
      .filter(({ name }) => !hiddenInGo.test(name));
    return state === undefined || frames.length === 0 ? [] : { name: 'goroutine', state, frames };
  });
}

/** The threads of the JVM itself have no frames, and are left out. */
export function parseThreadDump(text: string): ThreadStack[] {
  return text.split(/^(?=")/m).flatMap((block) => {
    const [, name, state] = /^"(.*)" .*\n +java\.lang\.Thread\.State: (\w+)/.exec(block) ?? [];
    const frames = [...block.matchAll(/^\tat (.+)\((?:.*\/)?(.*)\)$/gm)].map(
      ([, method = '', place = '']): StackFrame => ({ name: method, place }),
    );
    return name === undefined || frames.length === 0 ? [] : { name: `thread "${name}"`, state, frames };
  });
}

function isGo(program: MappedCode): boolean {
  const { buffer, byteOffset, length } = program.bytes();
  const bytes = Buffer.from(buffer, byteOffset, length);
  try {
    const sections = sectionsOf((offset, size) => bytes.subarray(offset, offset + size));
    return sections.has('.go.buildinfo') || sections.has('.gopclntab');
  } catch {
    // Linux does not read the sections, so a program can run with damaged ones.
    return false;
  }
}

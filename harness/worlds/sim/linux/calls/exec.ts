/** Finds what a path runs: a program, or the interpreter of a script. */
import { isUtf8 } from 'node:buffer';
import { constants } from 'node:os';
import { basename, join } from 'node:path';
import { getSystemErrorMap } from 'node:util';
import { assertionVariables } from '#harness/core/self-checks/assertions';
import { At, Errno, longAt } from '../abi.ts';
import { parseElf } from '../elf/elf.ts';
import { withJvmFlag } from '../elf/jvm.ts';
import { type Binary, type Launch, loadProgram } from '../elf/load.ts';
import type { Inode } from '../files/inode.ts';
import { existing, lookUp } from '../files/lookup.ts';
import { resume } from '../first-start/saved-start.ts';
import { pageSize } from '../x86-64.ts';
import type { Call, Caller, Handlers, Reply } from './call.ts';
import { resetIdentity } from './identity.ts';
import { isExecutable } from './status.ts';

const maxWordSize = 128 * 1024;
const maxTotalSize = 2 * 2 ** 20;
const maxFirstLine = 256;
const maxNameSize = 15;
const maxNestedScripts = 4;

export const execCalls: Handlers = {
  execve: (call) => execute(call, call.text(0), wordsAt(call, call.long(1)), wordsAt(call, call.long(2))),
  execveat(call) {
    const [path, flags] = [call.text(1), call.int(4)];
    if (flags & ~(At.emptyPath | At.noFollow)) throw new Errno('EINVAL');
    if (call.inodeAt(0, flags).target !== undefined) throw new Errno('ELOOP');
    const isPlain = path.startsWith('/') || call.int(0) === At.workingFolder;
    const fullPath = isPlain ? path : join(`/dev/fd/${call.int(0)}`, path);
    return execute(call, fullPath, wordsAt(call, call.long(2)), wordsAt(call, call.long(3)));
  },
};

/** The paths at which a shell looks for a command. */
export const candidatesFor = (name: string, { PATH = '' }: Readonly<Record<string, string>>): string[] =>
  name.includes('/') ? [name] : PATH.split(':').map((folder) => `${folder || '.'}/${name}`);

/** Runs the arguments of a process that the simulator has started, in the container's environment. */
export function startCommand(caller: Caller): Reply {
  const { options, machine } = caller.system;
  const { args, isOfHealthCheck } = caller.process;
  if (options.savedStart !== undefined && !isOfHealthCheck)
    return resume(caller, options.savedStart, (exec) => execute(caller, exec.path, exec.args, exec.environment));
  const variables = {
    HOSTNAME: options.hostname ?? machine.id,
    ...assertionVariables(options.environment),
    ...options.environment,
  };
  const environment = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  const notFound = new Errno('ENOENT');
  let failure = notFound;
  for (const path of candidatesFor(args[0] ?? '', options.environment)) {
    try {
      return execute(caller, path, args, environment);
    } catch (error) {
      if (!(error instanceof Errno)) throw error;
      if (error.number !== notFound.number) failure = error;
    }
  }
  machine.print('stderr', `exec ${args[0]}: ${getSystemErrorMap().get(-failure.number)?.[1] ?? 'exec format error'}\n`);
  throw failure;
}

function execute(
  caller: Caller,
  path: string,
  args: readonly string[],
  environment: readonly string[],
  depth = 0,
): Reply {
  if (Buffer.byteLength([...args, ...environment].join(' ')) > maxTotalSize) throw new Errno('E2BIG');
  const inode = executableAt(caller, path);
  const [, interpreter, argument] =
    /^#![ \t]*([^ \t\n]+)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/.exec(Buffer.from(inode.read(0, maxFirstLine)).toString()) ?? [];
  if (interpreter !== undefined) {
    if (depth === maxNestedScripts) throw new Errno('ELOOP');
    execute(
      caller,
      interpreter,
      [interpreter, ...(argument ? [argument] : []), path, ...args.slice(1)],
      environment,
      depth + 1,
    );
  } else {
    load(caller, inode, { path, args: withJvmFlag(inode, args), environment });
  }
  // A script gives the process its own name, and not that of its interpreter.
  caller.process.name = Buffer.from(basename(path)).toString('utf8', 0, maxNameSize);
  if (depth === 0) caller.system.options.startSaver?.executed(caller, { path, args, environment });
  return 0;
}

function load(caller: Caller, inode: Inode, { path, args, environment }: Omit<Launch, 'program' | 'linker'>): void {
  const program = binaryOf(inode);
  const linker = program.linker === undefined ? undefined : binaryOf(executableAt(caller, program.linker));
  loadProgram(caller, { program, linker, path, args, environment });
  resetIdentity(caller.process);
  caller.process.executable = inode.lastPath;
  caller.process.args = args;
  caller.process.environment = environment;
}

function executableAt(caller: Caller, path: string): Inode {
  const inode = existing(lookUp(caller, caller.process.workingFolder, path, true));
  if (!isExecutable(inode)) throw new Errno('EACCES');
  return inode;
}

function binaryOf(inode: Inode): Binary {
  const elf = parseElf((offset, size) => inode.read(offset, size));
  if (elf === undefined) throw new Errno('ENOEXEC');
  return { ...elf, inode };
}

/** Reads a list of strings that ends with a null pointer. They lie close together, so it asks the kernel for whole pages. */
function wordsAt(call: Call, list: number): string[] {
  const pages = new Map<number, Buffer>();
  const restOfPage = (address: number): Buffer => {
    const start = address - (address % pageSize);
    const page = pages.get(start) ?? call.peek(start, pageSize);
    pages.set(start, page);
    return page.subarray(address - start);
  };
  const words: string[] = [];
  if (list === 0) return words;
  for (;;) {
    const entry = list + 8 * words.length;
    const address = longAt(entry % 8 === 0 ? restOfPage(entry) : call.peek(entry, 8), 0);
    if (address === 0) return words;
    const rest = restOfPage(address);
    const word = rest.subarray(0, Math.max(rest.indexOf(0), 0));
    words.push(word.length > 0 && isUtf8(word) ? `${word}` : longWordAt(call, address));
  }
}

function longWordAt(call: Call, address: number): string {
  try {
    return call.peekText(address, maxWordSize);
  } catch (error) {
    throw error instanceof Errno && error.number === constants.errno.ENAMETOOLONG ? new Errno('E2BIG') : error;
  }
}

/**
 * Runs a child process in its own process group, exchanges lines with it, and signals the whole group.
 *
 * Its exit is reported only after all its output has been read, because messages that it printed before dying were sent.
 */
import { execa } from 'execa';
import { descriptor } from '../../core/util/descriptor.ts';
import { maxLineLength } from './message.ts';

export interface Program {
  /** The ID of the process and of its group. */
  readonly id: number;
  /** False if it could not be started. */
  readonly spawned: boolean;
  /** Returns false, and drops the line, if the pipe is broken or its buffer is full. */
  send(line: string): boolean;
  /** Buffers further lines until `uncork`. */
  cork(): void;
  uncork(): void;
  /** Closes its standard input, which asks it to exit. */
  finish(): void;
  /** Signals the whole group. Returns false if the group no longer exists. */
  signal(signal: NodeJS.Signals): boolean;
  /** Describes its exit: `exited with code 1`, `ended by SIGKILL` or `could not be started (ENOENT)`. */
  readonly ended: Promise<string>;
}

export interface ProgramOptions {
  readonly command: readonly [program: string, ...args: string[]];
  readonly folder: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The file descriptor for standard error. The process writes to it directly, so a busy harness cannot lose log lines. */
  readonly log: number;
  /** Receives each line of standard output, numbered from 1. `complete` is false if it exceeded the maximum length. */
  onLine(text: string, number: number, complete: boolean): void;
}

/** How long to keep reading a dead process's output if one of its children still holds the pipe open. */
const drainMs = 500;
/** The maximum input to buffer for a process that is not reading, such as a paused one. */
const maxBufferedBytes = 32_000_000;

export function startProgram({ command, folder, environment, log, onLine }: ProgramOptions): Program {
  const [file, ...args] = command;
  const child = execa(file, args, {
    cwd: folder,
    env: environment,
    extendEnv: false,
    // With its own session and group, our signals reach its children too, and Ctrl-C in the terminal does not.
    detached: true,
    stderr: descriptor(log),
    buffer: false,
    reject: false,
  });
  const { pid, stdin, stdout } = child;
  readLines(stdout.setEncoding('utf8'), onLine);
  const signal = (name: NodeJS.Signals): boolean => {
    if (pid === undefined) return false;
    try {
      return process.kill(-pid, name);
    } catch {
      return false;
    }
  };
  child.nodeChildProcess.on('exit', () => {
    // Remaining children would keep its standard output open. The timer covers any that have left the group.
    signal('SIGKILL');
    setTimeout(() => stdout.destroy(), drainMs).unref();
  });
  const ended = child.then((result) => {
    if (pid === undefined) return `could not be started (${result.code ?? result.originalMessage})`;
    return result.signal === undefined ? `exited with code ${result.exitCode}` : `ended by ${result.signal}`;
  });
  return {
    id: pid ?? 0,
    spawned: pid !== undefined,
    send(text) {
      if (!stdin.writable || stdin.writableLength > maxBufferedBytes) return false;
      stdin.write(`${text}\n`);
      return true;
    },
    cork: () => stdin.cork(),
    uncork: () => stdin.uncork(),
    finish: () => stdin.end(),
    signal,
    ended,
  };
}

function readLines(stream: NodeJS.ReadableStream, onLine: ProgramOptions['onLine']): void {
  let rest = '';
  let number = 0;
  let skipping = false;
  const emit = (text: string, complete: boolean): void => {
    number++;
    if (text.trim() !== '') onLine(text, number, complete);
  };
  stream.on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      if (skipping) skipping = false;
      else emit(line, line.length <= maxLineLength);
    }
    if (rest.length <= maxLineLength) return;
    if (!skipping) emit(rest, false);
    skipping = true;
    rest = '';
  });
  // The last line may lack a newline.
  stream.on('end', () => {
    if (!skipping) emit(rest, true);
  });
}

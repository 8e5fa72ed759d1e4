/**
 * Picks the log line that best explains why a process exited. It is rarely the last line, because programs often end
 * with a stack trace, a dump or their version.
 */
import { isCrashLine, isNamedError } from '../../core/exemptions/fatal-exits.ts';
import { truncate } from '../../core/measure/format.ts';
import { withoutColor } from '../../core/util/lines.ts';
import { functionOfCrash, traceLines } from './crash-function.ts';

/** Enough lines for an error and its stack trace. */
const recentLineCount = 40;

/** For how long a program may go on printing after a crash: a diff, the stacks of its threads, or the steps of its shutdown. */
const aftermathMs = 5000;

/** How soon after its report an uncaught error has ended the process. */
const exitDelayMs = 300;

/** What runtimes print below an error: its frames, its fields, and the version of Node.js. */
const traceLine = /^(\s|$|[}\]]|Node\.js v\d|Stack trace:|#\d+ )/;

/** The end of a process's output. The announcement of a crash stays, however many lines follow it at once. */
export class RecentOutput {
  readonly #lines: string[] = [];
  /** The latest announcement, with the lines after it, which may have its message and its stack. */
  #crash: { readonly lines: string[]; readonly atMs: number } | undefined;
  /** The last line that is no part of a stack trace. */
  #last = { line: '', atMs: 0 };

  add(printed: string, atMs: number): void {
    const line = withoutColor(printed);
    if (!traceLine.test(line)) this.#last = { line, atMs };
    if (this.#lines.push(line) > recentLineCount) this.#lines.shift();
    if (this.#crash !== undefined && this.#crash.lines.length <= traceLines.after) this.#crash.lines.push(line);
    if (!/^\s/.test(line) && isCrashLine(line)) this.#crash = { lines: [line], atMs };
    else if (this.#crash !== undefined && atMs - this.#crash.atMs > aftermathMs) this.#crash = undefined;
  }

  /** The line that best explains an exit. */
  summary(): string {
    const crash = this.#crash?.lines.slice(0, 2) ?? [];
    return lastOutputOf([...crash, ...this.#lines]);
  }

  /** The function in which the error of the summary arose, if its stack trace says. */
  crashFunction(): string | undefined {
    return functionOfCrash([...(this.#crash?.lines ?? []), ...this.#lines], this.summary());
  }

  /** Whether the summary is an error after which a process that exited at that time did nothing but print its stack trace. */
  endsWithError(exitedAtMs: number): boolean {
    const { line, atMs } = this.#last;
    return exitedAtMs - atMs <= exitDelayMs && (isNamedError(line) || isCrashLine(line)) && line === this.summary();
  }
}

export function lastOutputOf(lines: readonly string[]): string {
  const nonEmpty = lines.map(withoutColor).filter((line) => line.trim() !== '');
  // Built-in nodes log a crash as JSON. Other programs log errors unindented; indented lines belong to a stack trace,
  // and a line in parentheses or of a diff belongs to the error before it.
  const crash = nonEmpty.map(crashOf).findLast((message) => message !== undefined) ?? panicIn(nonEmpty);
  return (
    crash ??
    nonEmpty.findLast((line) => /^(?![\s(]|[+-] ).*(error|exception|fatal|panic)/i.test(line)) ??
    nonEmpty.at(-1) ??
    ''
  );
}

/** Finds the first line of a panic or a failed assertion, whose stack trace may look like further errors. */
function panicIn(lines: readonly string[]): string | undefined {
  // A program may log such an error as this TypeError, and go on.
  const at = lines.findLastIndex((line) => !/^(\s|\w+Error\b)/.test(line) && isCrashLine(line));
  const line = lines[at];
  // Rust and C++ give the message in the next line.
  const goesOn = line !== undefined && /panicked at .*:$|^terminate called after/.test(line);
  return goesOn ? `${line} ${lines[at + 1]?.trim() ?? ''}` : line;
}

const shown = { firstLines: 2, lastLines: 3, columns: 300 };

/** The output of a failed command, on one line. A tool may give its reason first, and then a hint or its usage. */
export function failureOutputOf(output: string): string {
  const lines = withoutColor(output)
    .split('\n')
    .filter((line) => line.trim() !== '');
  const best = lines.lastIndexOf(lastOutputOf(lines.slice(-recentLineCount)));
  const isShown = (at: number): boolean => at < shown.firstLines || at === best || at >= lines.length - shown.lastLines;
  const parts = lines.flatMap((line, at) => {
    if (isShown(at)) return truncate(line.trim(), shown.columns);
    return isShown(at - 1) ? '…' : [];
  });
  return parts.join(' | ');
}

function crashOf(line: string): string | undefined {
  try {
    const { crashed } = JSON.parse(line) as { crashed?: unknown };
    return typeof crashed === 'string' ? crashed : undefined;
  } catch {
    return undefined;
  }
}

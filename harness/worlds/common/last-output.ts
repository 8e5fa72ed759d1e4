/**
 * Picks the log line that best explains why a process exited. It is rarely the last line, because programs often end
 * with a stack trace, a dump or their version.
 */
import { isCrashLine } from '../../core/exemptions/fatal-exits.ts';
import { truncate } from '../../core/measure/format.ts';

/** Enough lines for an error and its stack trace. */
const recentLineCount = 40;

const goPanic = /^(panic|fatal error): /;
const goFrame = /^\t.*\.(go|s):\d+/;

/** Adds a line to the latest ones. Go may print thousands of frames, so its panic stays first for as long as those go on. */
export function addRecentLine(lines: string[], line: string): void {
  if (lines.push(line) <= recentLineCount) return;
  const isInPanic = goPanic.test(lines[0] as string) && lines.some((one) => goFrame.test(one));
  lines.splice(isInPanic ? 1 : 0, 1);
}

export function lastOutputOf(lines: readonly string[]): string {
  const nonEmpty = lines.filter((line) => line.trim() !== '');
  // Built-in nodes log a crash as JSON. Other programs log errors unindented; indented lines belong to a stack trace,
  // and a line in parentheses is a remark on the error before it.
  const crash = nonEmpty.map(crashOf).findLast((message) => message !== undefined) ?? panicIn(nonEmpty);
  return crash ?? nonEmpty.findLast((line) => /^(?=[^\s(]).*(error|fatal|panic)/i.test(line)) ?? nonEmpty.at(-1) ?? '';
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
  const lines = output.split('\n').filter((line) => line.trim() !== '');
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

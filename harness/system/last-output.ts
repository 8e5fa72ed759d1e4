/**
 * Picks the log line that best explains why a process exited. It is rarely the last line, because programs often end
 * with a stack trace, a dump or their version.
 */

/** Enough lines for an error and its stack trace. */
export const recentLineCount = 40;

export function lastOutputOf(lines: readonly string[]): string {
  const nonEmpty = lines.filter((line) => line.trim() !== '');
  // Built-in nodes log a crash as JSON. Other programs log errors unindented; indented lines belong to a stack trace,
  // and a line in parentheses is a remark on the error before it.
  const crash = nonEmpty.map(crashOf).findLast((message) => message !== undefined);
  return crash ?? nonEmpty.findLast((line) => /^(?=[^\s(]).*(error|fatal|panic)/i.test(line)) ?? nonEmpty.at(-1) ?? '';
}

function crashOf(line: string): string | undefined {
  try {
    const { crashed } = JSON.parse(line) as { crashed?: unknown };
    return typeof crashed === 'string' ? crashed : undefined;
  } catch {
    return undefined;
  }
}

/**
 * What a process said of its end, in one line: found among the last lines that it wrote.
 *
 * It is seldom the last one. Programs end with a stack, with what they were holding, or with their version.
 */

/** Enough for the error and the stack behind it. */
export const remembered = 40;

export function lastOutputOf(lines: readonly string[]): string {
  const said = lines.filter((line) => line.trim() !== '');
  // Our own nodes say it as JSON, and others complain at the beginning of a line; what is indented belongs to a stack.
  const crash = said.map(crashOf).findLast((words) => words !== undefined);
  return crash ?? said.findLast((line) => /^(?=\S).*(error|fatal|panic)/i.test(line)) ?? said.at(-1) ?? '';
}

function crashOf(line: string): string | undefined {
  try {
    const { crashed } = JSON.parse(line) as { crashed?: unknown };
    return typeof crashed === 'string' ? crashed : undefined;
  } catch {
    return undefined;
  }
}

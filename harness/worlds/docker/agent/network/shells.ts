/** Runs frequent commands from shells that wait for them. Node.js blocks for several milliseconds whenever it starts a process. */

import { createInterface } from 'node:readline';
import { execa } from 'execa';

interface CommandResult {
  readonly failed: boolean;
  /** Both stdout and stderr. */
  readonly output: string;
}

interface Shell {
  write(text: string): void;
  readonly lines: AsyncIterator<string>;
}

const endMark = 'pitchpole: exit code ';
const idle: Shell[] = [];

/** Runs a command in the network namespace of a process. */
export async function inNamespace(pid: number, command: readonly string[], input = ''): Promise<CommandResult> {
  const shell = idle.pop() ?? startShell();
  const words = ['nsenter', '-t', String(pid), '-n', ...command].map(quoted).join(' ');
  shell.write(`printf %s ${quoted(input)} | ${words} 2>&1; printf '\\n${endMark}%s\\n' $?\n`);
  const lines: string[] = [];
  for (let line = await shell.lines.next(); line.done !== true; line = await shell.lines.next()) {
    if (line.value.startsWith(endMark)) {
      idle.push(shell);
      return { failed: line.value !== `${endMark}0`, output: lines.join('\n').trim() };
    }
    lines.push(line.value);
  }
  return { failed: true, output: 'its shell has exited' };
}

/**
 * Starts a shell that exits when its input closes, and so with the agent. Any failure shows as the end of its output.
 */
function startShell(): Shell {
  const { stdin, stdout } = execa('sh', { stderr: 'ignore', buffer: false, reject: false });
  return { write: (text) => stdin.write(text), lines: createInterface({ input: stdout })[Symbol.asyncIterator]() };
}

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

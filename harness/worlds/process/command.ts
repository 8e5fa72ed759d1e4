/**
 * Splits the value of `--bin` into a command and its arguments. No shell is involved, so nothing is expanded.
 *
 * Arguments that name a file in the current folder become absolute paths, because each node runs in its own folder.
 */

import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import which from 'which';
import { HarnessError } from '../../core/util/errors.ts';
import { splitWords } from '../../core/util/shell.ts';

/** @throws HarnessError if the text is empty or has an unmatched quote */
export function commandOf(text: string, folder: string): readonly [program: string, ...args: string[]] {
  const [program, ...rest] = splitWords(text, '--bin');
  if (program === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: '--bin is empty.',
      hint: 'Pass the command that starts one node, such as --bin "python3 node.py".',
    });
  }
  const absolute = (arg: string): string => (existsSync(resolve(folder, arg)) ? resolve(folder, arg) : arg);
  return [isLocal(program, folder) ? resolve(folder, program) : program, ...rest.map(absolute)];
}

/**
 * As in Maelstrom, `--bin echo` means an executable in the current folder even if PATH has an `echo`. A local file that is
 * not executable is used only if PATH has no such program.
 */
function isLocal(program: string, folder: string): boolean {
  if (program.includes('/')) return true;
  const local = resolve(folder, program);
  const isProgram = (name: string): boolean => which.sync(name, { nothrow: true }) !== null;
  return isProgram(local) || (!isProgram(program) && statSync(local, { throwIfNoEntry: false })?.isFile() === true);
}

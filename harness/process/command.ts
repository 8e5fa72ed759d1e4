/**
 * From the text after `--bin` to the words of a command. No shell reads it: there is nothing to expand, and no shell
 * that could be left behind.
 *
 * Words that name a file where the person stands become absolute, because each node runs in a folder of its
 * own, in which `node.py` would be another file.
 */
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { HarnessError } from '../core/util/errors.ts';
import { splitWords } from '../core/util/shell.ts';

/** @throws HarnessError `bad-usage` where there is no word, or a quotation mark without its partner. */
export function commandOf(text: string, folder: string): readonly [program: string, ...words: string[]] {
  const [program, ...rest] = splitWords(text, '--bin');
  if (program === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: '--bin is empty.',
      hint: 'Give the command that starts one node, such as --bin "python3 node.py".',
    });
  }
  const here = (word: string): string => (existsSync(resolve(folder, word)) ? resolve(folder, word) : word);
  return [isHere(program, folder) ? resolve(folder, program) : program, ...rest.map(here)];
}

/**
 * Maelstrom takes `--bin echo` for the file beside you, though there is an `echo` in PATH. What cannot be executed is only
 * meant where PATH has no such program.
 */
function isHere(program: string, folder: string): boolean {
  if (program.includes('/')) return true;
  const isFile = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.isFile() === true;
  const isProgram = (file: string): boolean => {
    try {
      accessSync(file, constants.X_OK);
      return isFile(file);
    } catch {
      return false;
    }
  };
  if (isProgram(resolve(folder, program))) return true;
  const isInPath = (process.env.PATH ?? '')
    .split(delimiter)
    .some((place) => isProgram(resolve(folder, place, program)));
  return !isInPath && isFile(resolve(folder, program));
}

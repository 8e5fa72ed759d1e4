/** Reads a user's file, and refuses anything that cannot be a configuration before a container starts. */

import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { errorMessage, HarnessError } from '../core/util/errors.ts';
import { hasOnlyCrLineEnds } from '../core/util/lines.ts';

/** Redis's annotated example, one of the longest real files, has about 100 kB. */
const maxBytes = 1_000_000;

export const badFile = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-input', message, hint });

export interface FileText {
  /** With its byte order mark and line endings, because the server must see them. */
  readonly text: string;
  readonly isUtf8: boolean;
}

/**
 * @param name how messages refer to the file
 * @throws HarnessError unless it is a regular text file of a plausible size
 */
export function readConfigFile(path: string, name: string): FileText {
  const bytes = bytesOf(path, name);
  const mark = bytes.subarray(0, 2).toString('hex');
  if (mark === 'fffe' || mark === 'feff') {
    throw badFile(`\`${name}\` is encoded in UTF-16, which the server cannot read.`, 'Save it as UTF-8.');
  }
  if (bytes.includes(0)) throw badFile(`\`${name}\` is a binary file, not a configuration.`, 'Check the path.');
  const text = bytes.toString('utf8');
  if (hasOnlyCrLineEnds(text))
    throw badFile(
      `The lines of \`${name}\` end with a bare CR, so it may be read as one line.`,
      'Save it with LF line ends.',
    );
  return { text, isUtf8: isUtf8(bytes) };
}

function bytesOf(path: string, name: string): Buffer {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw badFile(`There is no file \`${name}\`.`, 'Check the path.');
    if (stats.isDirectory()) throw badFile(`\`${name}\` is a folder.`, 'Name the configuration file in it.');
    // Reading a pipe or a device might never end.
    if (!stats.isFile()) throw badFile(`\`${name}\` is not a regular file.`, 'Save the configuration to a file.');
    if (stats.size <= maxBytes) return readFileSync(path);
    const size = `${(stats.size / 1e6).toFixed(1)} MB`;
    throw badFile(`\`${name}\` has ${size}, too much for a configuration file (limit: 1 MB).`, 'Check the path.');
  } catch (error) {
    if (error instanceof HarnessError) throw error;
    throw badFile(`\`${name}\` cannot be read (${errorMessage(error)}).`, 'Check the path and its permissions.');
  }
}

/** Whether the text has only blank lines and comments. */
export const isBlank = (text: string): boolean => text.split('\n').every((line) => /^\s*(#|;|\/\/|$)/.test(line));

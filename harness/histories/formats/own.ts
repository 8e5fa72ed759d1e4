/**
 * Reads pitchpole's own histories, even if an editor or a spreadsheet has saved them as an array, indented, with empty lines,
 * with numbers as strings or with upper-case words.
 *
 * The file is normalized only if it cannot be read as it is. If that fails too, the first error is thrown, because its line
 * number refers to the original file.
 */

import type { Json } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { parseHistory, type ReadHistory } from '../history-file.ts';
import type { Text } from '../text.ts';
import { jsonElements, refuseDeepJson } from './json-survey.ts';
import { plainWord, wholeNumber } from './spelling.ts';

/** Throws a HarnessError (`bad-input`) that names file and line. */
export function readOwn(text: Text, file: string): ReadHistory {
  try {
    return parseHistory(text, file, (raw, line) => refuseDeepJson(raw, file, line));
  } catch (refusal) {
    if (!(refusal instanceof HarnessError)) throw refusal;
    try {
      return parseHistory(tidyLines(text, file), file);
    } catch {
      throw refusal;
    }
  }
}

function* tidyLines(text: Text, file: string): Generator<string> {
  for (const { value } of jsonElements(text, file)) yield `${JSON.stringify(tidy(value))}\n`;
}

const words: readonly string[] = ['t', 'type', 'phase', 'world', 'twin', 'label', 'kind'];
const numbers: readonly string[] = ['pitchpole', 'seed', 'concurrency', 'index', 'process', 'id', 'at', 'until'];

/** Normalizes the format's own fields. The inputs and outputs of operations are not changed. */
function tidy(line: Json): Json {
  if (typeof line !== 'object' || line === null || Array.isArray(line)) return line;
  return Object.fromEntries(
    Object.entries(line).map(([name, value]): [string, Json] => {
      if (name === 'completion') return [name, tidy(value)];
      if (typeof value !== 'string') return [name, value];
      if (words.includes(name)) return [name, plainWord(value)];
      return [name, numbers.includes(name) || name === 'from' ? (wholeNumber(value) ?? value) : value];
    }),
  );
}

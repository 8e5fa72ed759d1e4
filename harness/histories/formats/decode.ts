/** Turns the bytes of a history file into text with plain line ends. */
import { isUtf8 } from 'node:buffer';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { HarnessError } from '../../core/util/errors.ts';

/** @throws HarnessError if bytes were lost, because values that differ only in those would count as equal */
export function decodeText(bytes: Uint8Array, file: string): string {
  const text = withNewlines(legacyHookDecode(bytes));
  const lostAt = isUtf8(bytes) ? -1 : text.indexOf('\uFFFD');
  if (lostAt < 0) return text;
  throw new HarnessError({
    code: 'bad-input',
    message: `${file}:${text.slice(0, lostAt).split('\n').length}: it is not text in UTF-8 or UTF-16.`,
    hint: 'Save it again as UTF-8.',
  });
}

/** Classic Mac OS and progress bars end lines with a bare CR. A comment would then swallow the next operation. */
export const withNewlines = (text: string): string => (text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text);

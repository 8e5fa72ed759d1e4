/**
 * Bytes to text, for every format: in whichever encoding and with whichever line ends somebody saved the file.
 *
 * Bytes may be no UTF-8 (an old code page, or one stray byte in a log that holds anybody's
 * text). Nothing in the file says which code page it was, and a verdict need not know: it asks only whether two values are
 * the same. A text that is nowhere UTF-8 is shown as Windows-1252, the likeliest. In any other each such byte becomes a
 * character of its own, U+DC80 to U+DCFF, as Python's `surrogateescape` has it (PEP 383). Either way, what was the same stays
 * the same, and what was different stays different.
 */
import { isUtf8 } from 'node:buffer';
import { HarnessError } from '../../core/util/errors.ts';

/** Throws a HarnessError (`bad-input`) for an encoding that is not read. */
export function decoded(bytes: Uint8Array, file: string): string {
  const text = wide(bytes, file) ?? (isUtf8(bytes) ? new TextDecoder().decode(bytes) : withStrayBytes(bytes));
  const rest = text.startsWith('\uFEFF') ? text.slice(1) : text;
  // Old Macs, and programs that draw progress, end lines with a bare CR: a comment would run on into the next operation.
  return rest.includes('\r') ? rest.replace(/\r\n?/g, '\n') : rest;
}

/** Whether the character before this place stands for a byte that is not UTF-8, and is not the second half of a pair. */
export function followsStrayByte(text: string, at: number): boolean {
  const code = text.charCodeAt(at - 1);
  const before = text.charCodeAt(at - 2);
  return code >= 0xdc80 && code <= 0xdcff && !(before >= 0xd800 && before <= 0xdbff);
}

/** In Shift-JIS, GBK and Big5 a backslash may be the second half of a character; in other code pages it is an escape. */
export const ambiguousEscape = 'text in UTF-8, for a backslash after another byte may be half a character';

/** UTF-16, as PowerShell writes it. Without a byte order mark the zeros tell, for a history begins with ASCII. */
function wide(bytes: Uint8Array, file: string): string | undefined {
  const [a = 1, b = 1, c = 1, d = 1] = bytes;
  if ((a === 0xff && b === 0xfe && c === 0 && d === 0) || (a === 0 && b === 0) || (b === 0 && c === 0 && d === 0)) {
    throw refusal(`${file} is not text in UTF-8 or UTF-16: it begins with the bytes ${[a, b, c, d].join(' ')}.`);
  }
  const isLittle = (a === 0xff && b === 0xfe) || (a !== 0 && b === 0 && d === 0);
  const isBig = (a === 0xfe && b === 0xff) || (a === 0 && b !== 0 && c === 0);
  if (!isLittle && !isBig) return undefined;
  if (bytes.byteLength % 2 !== 0) throw refusal(`${file} is UTF-16 and ends in the middle of a character.`);
  const copy = Buffer.from(bytes);
  return (isBig ? copy.swap16() : copy).toString('utf16le');
}

/** The characters of UTF-8 by their bytes (RFC 3629, section 4), then any other byte. */
const characters =
  /[\xc2-\xdf][\x80-\xbf]|\xe0[\xa0-\xbf][\x80-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]{2}|\xed[\x80-\x9f][\x80-\xbf]|\xf0[\x90-\xbf][\x80-\xbf]{2}|[\xf1-\xf3][\x80-\xbf]{3}|\xf4[\x80-\x8f][\x80-\xbf]{2}|[\x80-\xff]/g;

/** What Windows-1252 has where Latin 1 has control characters, from 0x80 on (encoding.spec.whatwg.org). */
const windows = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

/** Unless something in it is UTF-8 after all, or a backslash may be half a character of Shift-JIS. */
function inWindows1252(bytes: Uint8Array): string | undefined {
  const text = Buffer.from(bytes).toString('latin1');
  if (/[\x80-\xff]\\/.test(text)) return undefined;
  for (const [character] of text.matchAll(characters)) if (character.length > 1) return undefined;
  return text.replace(/[\x80-\x9f]/g, (control) => windows[control.charCodeAt(0) - 0x80] ?? control);
}

/** Line by line, for most of them are clean. */
function withStrayBytes(bytes: Uint8Array): string {
  const whole = inWindows1252(bytes);
  if (whole !== undefined) return whole;
  const parts: string[] = [];
  const plain = new TextDecoder('utf-8', { ignoreBOM: true });
  for (let from = 0; from < bytes.byteLength; ) {
    const end = bytes.indexOf(10, from);
    const line = bytes.subarray(from, end < 0 ? undefined : end + 1);
    parts.push(
      isUtf8(line)
        ? plain.decode(line)
        : Buffer.from(line)
            .toString('latin1')
            .replace(characters, (it) =>
              it.length === 1 ? String.fromCharCode(0xdc00 + it.charCodeAt(0)) : Buffer.from(it, 'latin1').toString(),
            ),
    );
    from += line.byteLength;
  }
  return parts.join('');
}

const refusal = (message: string): HarnessError =>
  new HarnessError({ code: 'bad-input', message, hint: 'Save it again as UTF-8.' });

/**
 * Decodes a history file in any common encoding, and normalizes its line endings.
 *
 * The bytes may not be UTF-8, because of a legacy code page or a stray byte in a log. The code page is unknown, but a verdict
 * depends only on whether two values are equal. So text without any multi-byte UTF-8 is decoded as Windows-1252, the most likely
 * code page. Otherwise each invalid byte becomes a character from U+DC80 to U+DCFF, like Python's `surrogateescape` (PEP 383).
 * Both mappings preserve equality.
 */
import { isUtf8 } from 'node:buffer';
import { HarnessError } from '../../core/util/errors.ts';

/** Throws a HarnessError (`bad-input`) for an unsupported encoding. */
export function decodeText(bytes: Uint8Array, file: string): string {
  const text = fromUtf16(bytes, file) ?? (isUtf8(bytes) ? new TextDecoder().decode(bytes) : withStrayBytes(bytes));
  const rest = text.startsWith('\uFEFF') ? text.slice(1) : text;
  return withNewlines(rest);
}

/** Classic Mac OS and progress bars end lines with a bare CR. A comment would then swallow the next operation. */
export const withNewlines = (text: string): string => (text.includes('\r') ? text.replace(/\r\n?/g, '\n') : text);

/** Whether the previous character stands for an invalid byte, and is not the second half of a surrogate pair. */
export function followsStrayByte(text: string, at: number): boolean {
  const code = text.charCodeAt(at - 1);
  const before = text.charCodeAt(at - 2);
  return code >= 0xdc80 && code <= 0xdcff && !(before >= 0xd800 && before <= 0xdbff);
}

/** In Shift-JIS, GBK and Big5 a backslash may be the second byte of a character. In other code pages it is an escape. */
export const ambiguousEscape = 'text in UTF-8, because a backslash after an invalid byte may be half a character';

/** PowerShell writes UTF-16. A history begins with ASCII, so zero bytes reveal it even without a byte order mark. */
function fromUtf16(bytes: Uint8Array, file: string): string | undefined {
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

/** Matches a multi-byte UTF-8 character (RFC 3629, section 4), or else any single non-ASCII byte. */
const characters =
  /[\xc2-\xdf][\x80-\xbf]|\xe0[\xa0-\xbf][\x80-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]{2}|\xed[\x80-\x9f][\x80-\xbf]|\xf0[\x90-\xbf][\x80-\xbf]{2}|[\xf1-\xf3][\x80-\xbf]{3}|\xf4[\x80-\x8f][\x80-\xbf]{2}|[\x80-\xff]/g;

/** The Windows-1252 characters from 0x80 to 0x9F, which are control characters in Latin-1 (encoding.spec.whatwg.org). */
const windows = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

/** Returns undefined if the text has multi-byte UTF-8, or a backslash that may be half of a Shift-JIS character. */
function inWindows1252(bytes: Uint8Array): string | undefined {
  const text = Buffer.from(bytes).toString('latin1');
  if (/[\x80-\xff]\\/.test(text)) return undefined;
  for (const [character] of text.matchAll(characters)) if (character.length > 1) return undefined;
  return text.replace(/[\x80-\x9f]/g, (control) => windows[control.charCodeAt(0) - 0x80] ?? control);
}

/** Decodes line by line, because most lines are valid UTF-8. */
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
            .replace(characters, (match) =>
              match.length === 1
                ? String.fromCharCode(0xdc00 + match.charCodeAt(0))
                : Buffer.from(match, 'latin1').toString(),
            ),
    );
    from += line.byteLength;
  }
  return parts.join('');
}

const refusal = (message: string): HarnessError =>
  new HarnessError({ code: 'bad-input', message, hint: 'Save it again as UTF-8.' });

/** The text of a history, which for a large file is never in memory as a whole. */

/**
 * A string, or its chunks. A chunk ends with a newline or, within a very long line, with `}`. Each iteration starts at the
 * beginning of the text again.
 */
export type Text = string | Iterable<string>;

export const chunksOf = (text: Text): Iterable<string> => (typeof text === 'string' ? [text] : text);

/** An iterable that, unlike a generator, can be iterated more than once. */
export const repeatable = <T>(iterate: () => Iterator<T>): Iterable<T> => ({ [Symbol.iterator]: iterate });

/**
 * Returns a function that gives the UTF-16 code units of a text, followed by a zero. A loop reads them about twice as fast as it
 * calls `charCodeAt`. Each result overwrites the previous one.
 */
export function createCodeUnits(): (text: string) => Uint16Array {
  let units = new Uint16Array(0);
  return (text) => {
    if (units.length <= text.length) units = new Uint16Array(text.length + 4096);
    const bytes = Buffer.from(units.buffer, 0, 2 * text.length);
    bytes.write(text, 'utf16le');
    if (isBigEndian) bytes.swap16();
    units[text.length] = 0;
    return units;
  };
}

const isBigEndian = new Uint8Array(Uint16Array.of(1).buffer)[0] === 0;

/** Splits a program's output into lines of a limited length, in linear time however long a line is. */
import { formatCount } from '../measure/format.ts';

export interface LineSplitter {
  write(text: string): void;
  /** Emits an unfinished line. */
  flush(): void;
}

/** In characters. */
export const maxLogLine = 65_536;

export function createLineSplitter(onLine: (line: string) => void, maxLength = maxLogLine): LineSplitter {
  let [kept, length] = ['', 0];
  const emit = (): void => {
    const note = (): string => `… (${formatCount(length)} characters in all)`;
    // Unlike `+`, `join` makes a copy, which does not keep the whole text in memory.
    const line = length > maxLength ? [kept, note()].join('') : kept.replace(/\r$/, '');
    [kept, length] = ['', 0];
    onLine(line);
  };
  return {
    write(text) {
      for (const [index, piece] of text.split('\n').entries()) {
        if (index > 0) emit();
        kept += piece.slice(0, maxLength - kept.length);
        length += piece.length;
      }
    },
    flush() {
      if (length > 0) emit();
    },
  };
}

/** Removes the escape sequences with which a program colors its output for a terminal. */
export const withoutColor = (line: string): string => line.replace(/\p{Cc}(?:\[[\d;:]*[mK]|\(B)/gu, '');

/** Most programs take such a text for a single line, so that a comment or the first value swallows the rest. */
export const hasOnlyCrLineEnds = (text: string): boolean => text.trim().includes('\r') && !text.trim().includes('\n');

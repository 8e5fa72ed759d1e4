/** Edits the text of a file without moving its lines, and finds the lines of a line-based format. */
import type { TextSpan } from '../core/model/configuration.ts';
import { assert } from '../core/util/errors.ts';

export interface Edit extends TextSpan {
  readonly text: string;
}

const breaksIn = (text: string): readonly string[] => text.match(/\r?\n/g) ?? [];

/** An edit inside another is skipped. A replacement with fewer lines than its span is followed by empty ones. */
export function applyEdits(text: string, edits: Iterable<Edit>): string {
  let [result, copied] = ['', 0];
  for (const edit of [...edits].sort((a, b) => a.start - b.start)) {
    if (edit.start < copied && edit.end <= copied) continue;
    assert(edit.start >= copied, `two changes overlap at offset ${edit.start}`);
    const [before, after] = [breaksIn(text.slice(edit.start, edit.end)), breaksIn(edit.text)];
    assert(after.length <= before.length, `the change at offset ${edit.start} would move the following lines`);
    result += text.slice(copied, edit.start) + edit.text + before.slice(after.length).join('');
    copied = edit.end;
  }
  return result + text.slice(copied);
}

export const withLastLine = (text: string, line: string): string =>
  `${text}${text === '' || text.endsWith('\n') ? '' : '\n'}${line}\n`;

/** Returns a function from an offset to its line number. The offsets must be asked for in ascending order to be fast. */
export function lineFinder(text: string): (offset: number) => number {
  let [line, counted] = [1, 0];
  return (offset) => {
    if (offset < counted) [line, counted] = [1, 0];
    line += breaksIn(text.slice(counted, offset)).length;
    counted = offset;
    return line;
  };
}

/** The lines that are neither blank nor a `#` comment, without the white space around them. A byte order mark is not in any span. */
export const linesOf = (text: string): readonly Edit[] =>
  [...text.matchAll(/\S(?:[^\n]*\S)?/g)]
    .filter(([line]) => !line.startsWith('#'))
    .map(({ 0: line, index }) => ({ text: line, start: index, end: index + line.length }));

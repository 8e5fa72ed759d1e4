/**
 * Strips the Markdown fence or the prose around a history that was pasted from a bug report. Those lines are blanked instead of
 * removed, so that line numbers in errors stay correct.
 *
 * A file whose beginning was cut off also starts with unexpected text, and skipping that could lose an operation. So a line with
 * any history syntax (a bracket, a keyword, a tab) never counts as prose.
 */
import { HarnessError } from '../../core/util/errors.ts';

const fence = /^[ \t]*(```|~~~)/;

export const hasFence = (text: string): boolean =>
  (text.includes('```') || text.includes('~~~')) && new RegExp(fence, 'm').test(text);

/**
 * @param formatOf Detects the format of a text.
 * @throws HarnessError (`bad-input`) if the text has several fenced histories.
 */
export function withoutSurroundings(
  text: string,
  file: string,
  formatOf: (text: string) => string | undefined,
): string {
  if (hasFence(text)) {
    const fenced = insideFence(text, file, formatOf);
    if (fenced !== undefined) return fenced;
  }
  const format = formatOf(text);
  // A log may contain arbitrary lines, which its reader skips.
  if (format !== undefined) return format.startsWith('jepsen-') ? text : withoutEnd(text);
  let at = 0;
  while (at < text.length && isSentence(text.slice(at, lineEnd(text, at)))) at = lineEnd(text, at) + 1;
  if (at > 0 && at < text.length) {
    const rest = `${text.slice(0, at).replace(/[^\n]/g, '')}${text.slice(at)}`;
    if (formatOf(rest) !== undefined) return withoutEnd(rest);
  }
  return text;
}

function insideFence(text: string, file: string, formatOf: (text: string) => string | undefined): string | undefined {
  const lines = text.split('\n');
  const marks = lines.flatMap((line, at) => (fence.test(line) ? [at] : []));
  const blocks: { readonly line: number; readonly text: string }[] = [];
  for (let i = 0; i < marks.length; i += 2) {
    const [from = 0, to = lines.length] = marks.slice(i, i + 2);
    const inside = lines.slice(from + 1, to).join('\n');
    if (formatOf(inside) !== undefined) blocks.push({ line: from + 1, text: `${'\n'.repeat(from + 1)}${inside}\n` });
  }
  if (blocks.length > 1) {
    throw new HarnessError({
      code: 'bad-input',
      message: `${file}:${blocks[1]?.line}: a second history begins here, after the one of line ${blocks[0]?.line}.`,
      hint: 'Save each history in its own file.',
    });
  }
  return blocks[0]?.text;
}

/** Removes trailing prose. */
export function withoutEnd(text: string): string {
  let end = text.trimEnd().length;
  for (;;) {
    const start = text.lastIndexOf('\n', end - 1) + 1;
    if (start === 0 || !isSentence(text.slice(start, end))) break;
    end = text.slice(0, start).trimEnd().length;
  }
  return end === text.trimEnd().length ? text : `${text.slice(0, end)}\n`;
}

const lineEnd = (text: string, from: number): number => {
  const end = text.indexOf('\n', from);
  return end < 0 ? text.length : end;
};

const isSentence = (line: string): boolean =>
  line.trim() === '' ||
  (line.length < 2000 && /\p{L}{2}/u.test(line) && !/[[\]{}\t;]|(^|\s):[a-z]|"\s*:|[:=]=|\/\//i.test(line));

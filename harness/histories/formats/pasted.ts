/**
 * A history that was pasted: out of a bug report with its Markdown fence, or with sentences before and after it. Those lines
 * are emptied, not removed, so that an error still names the line that a person sees.
 *
 * Not every line of words is a sentence. A file whose beginning was cut off also starts with something odd, and to pass
 * over that could lose an operation; so a line with any mark of a history in it (a bracket, a keyword, a tab) is never one.
 */
import { HarnessError } from '../../core/util/errors.ts';

const fence = /^[ \t]*(```|~~~)/;

/**
 * @param formatOf which format a text begins as, if any.
 * @throws HarnessError (`bad-input`) where it cannot know which of several is meant.
 */
export function withoutSurroundings(
  text: string,
  file: string,
  formatOf: (text: string) => string | undefined,
): string {
  if ((text.includes('```') || text.includes('~~~')) && new RegExp(fence, 'm').test(text)) {
    const fenced = insideFence(text, file, formatOf);
    if (fenced !== undefined) return fenced;
  }
  const format = formatOf(text);
  // Other lines of a log may say anything, and its reader knows which.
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
      hint: 'Save each as a file of its own.',
    });
  }
  return blocks[0]?.text;
}

/** Without the sentences after it. */
function withoutEnd(text: string): string {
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

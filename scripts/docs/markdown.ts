/** Markdown building blocks. An empty part produces nothing. */

export const paragraphs = (...parts: readonly (string | false | undefined)[]): string =>
  parts.filter(Boolean).join('\n\n');

export const code = (text: string): string => `\`${text}\``;

export const codeBlock = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\``;

export const bullets = (title: string, items: readonly string[]): string =>
  items.length === 0 ? '' : paragraphs(title, items.map((item) => `- ${item}`).join('\n'));

export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((row) => `| ${row.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');

/** The anchors that GitHub gives to a page's headings. A repeated one gets a number: `action`, `action-1`. */
export const anchorsOf = (headings: readonly string[]): string[] =>
  headings
    .map((heading) =>
      heading
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-'),
    )
    .map((anchor, index, all) => {
      const earlier = all.slice(0, index).filter((other) => other === anchor).length;
      return earlier === 0 ? anchor : `${anchor}-${earlier}`;
    });

export const link = (name: string): string => `[${code(name)}](#${anchorsOf([name])[0]})`;

export const page = (title: string, ...parts: readonly string[]): string =>
  `${paragraphs(`# ${title}`, '<!-- Generated from the source code by `npm run docs`. Do not edit. -->', ...parts)}\n`;

/** Markdown building blocks. An empty part produces nothing. */

export const paragraphs = (...parts: readonly (string | false | undefined)[]): string =>
  parts.filter(Boolean).join('\n\n');

export const codeBlock = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\``;

export const bullets = (title: string, items: readonly string[]): string =>
  items.length === 0 ? '' : paragraphs(title, items.map((item) => `- ${item}`).join('\n'));

export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((row) => `| ${row.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');

export const link = (name: string): string => `[\`${name}\`](#${name.toLowerCase().replace(/[^\w-]/g, '')})`;

export const page = (title: string, ...parts: readonly string[]): string =>
  `${paragraphs(`# ${title}`, '<!-- Generated from the source code by `npm run docs`. Do not edit. -->', ...parts)}\n`;

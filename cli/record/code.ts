/** Writes TypeScript. Recorded text only ever gets here as a string literal. */

/** Code, as opposed to text. */
export class Code {
  readonly source: string;
  constructor(source: string) {
    this.source = source;
  }
}

export type Part = string | Code;
export type Value = null | boolean | number | Part | readonly Value[] | { readonly [key: string]: Value };

const width = 100;

const escaped = (text: string): string =>
  JSON.stringify(text)
    .slice(1, -1)
    .replace(/\\(.)/g, (all, next) => (next === '"' ? next : all))
    .replace(
      /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g,
      (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );

const literal = (text: string): string => `'${escaped(text).replaceAll("'", "\\'")}'`;

const isName = (key: string): boolean => /^[a-z_$][\w$]*$/i.test(key);

/** `.id`, `[0]` or `['x-y']`. */
export const access = (key: string | number): string =>
  typeof key === 'number' ? `[${key}]` : isName(key) ? `.${key}` : `[${literal(key)}]`;

export const keyOf = (key: string): string =>
  key === '__proto__' ? `[${literal(key)}]` : isName(key) ? key : literal(key);

/** Text with code in it, as a template literal if necessary. */
export function joined(parts: readonly Part[]): Part {
  const [only, ...others] = parts.filter((part) => part !== '');
  if (others.length === 0) return only ?? '';
  if (parts.every((part) => typeof part === 'string')) return parts.join('');
  const inner = (part: Part): string =>
    typeof part === 'string'
      ? escaped(part).replace(/`|(?<=\$)\{/g, '\\$&')
      : /^`.*`$/.test(part.source)
        ? part.source.slice(1, -1)
        : `\${${part.source}}`;
  // Neighbouring texts are escaped together, because `$` and `{` may meet.
  const merged = parts.reduce<Part[]>(
    (all, part) =>
      typeof part === 'string' && typeof all.at(-1) === 'string' ? all.with(-1, all.at(-1) + part) : all.concat(part),
    [],
  );
  return new Code(`\`${merged.map(inner).join('')}\``);
}

export function sourceOf(value: Value): string {
  if (value instanceof Code) return value.source;
  if (typeof value === 'string') return literal(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return listed('[', value.map(sourceOf), ']');
  const fields = Object.entries(value).map(([key, item]) => [keyOf(key), sourceOf(item)]);
  return listed(
    '{ ',
    fields.map(([key, source]) => (key === source ? `${key}` : `${key}: ${source}`)),
    ' }',
  );
}

/** On one line if that is short. */
export function listed(open: string, items: readonly string[], close: string): string {
  const line = items.length === 0 ? open.trim() + close.trim() : `${open}${items.join(', ')}${close}`;
  return line.length <= width && !line.includes('\n')
    ? line
    : `${open.trim()}\n${indented(items.map((item) => `${item},`).join('\n'))}\n${close.trim()}`;
}

export const indented = (text: string): string => text.replace(/^/gm, '  ');

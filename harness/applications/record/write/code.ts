/** Writes TypeScript. Recorded text only ever gets here as a string literal. */

/** Code, as opposed to text. */
export class Code {
  readonly source: string;
  /** The names that it takes from outside, such as `key`, a helper or an environment variable. */
  readonly uses: readonly string[];
  constructor(source: string, uses: Iterable<string> = []) {
    this.source = source;
    this.uses = [...uses];
  }
}

/** Unlike other code, a call can be spread over several lines. */
export class Call {
  /** With its type argument, such as `post<{ id: number }>`. */
  readonly callee: string;
  readonly args: readonly Value[];
  constructor(callee: string, ...args: readonly Value[]) {
    this.callee = callee;
    this.args = args;
  }
}

/** An object whose keys may be code. */
export class Entries {
  readonly all: readonly (readonly [key: Part, value: Value])[];
  constructor(all: Entries['all']) {
    this.all = all;
  }
}

export type Part = string | Code;
export type Value =
  null | boolean | number | Part | Call | Entries | readonly Value[] | { readonly [key: string]: Value };

export const identifier = (name: string): Code => new Code(name, [name]);

/** A tag for code with values in it. A string among them becomes a literal. */
export const code = (pieces: TemplateStringsArray, ...values: readonly Value[]): Code =>
  new Code(String.raw({ raw: pieces }, ...values.map((value) => sourceOf(value))), usesOf(values));

export function usesOf(value: Value): readonly string[] {
  if (value instanceof Code) return value.uses;
  if (value instanceof Call) return [value.callee.replace(/[<(].*/, ''), ...usesOf(value.args)];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(usesOf) : [];
}

/** These could end a line, or make an editor show the code in another order than it runs. */
const invisible = /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g;

const escaped = (text: string): string =>
  JSON.stringify(text)
    .slice(1, -1)
    .replace(/\\(.)/g, (all, next) => (next === '"' ? next : all))
    .replace(invisible, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`);

const literal = (text: string): string => `'${escaped(text).replaceAll("'", "\\'")}'`;

const isName = (key: string): boolean => /^[a-z_$][\w$]*$/i.test(key);

const isIndex = (key: string | number): boolean => /^(0|[1-9]\d{0,5})$/.test(String(key));

/** `.id`, `[0]` or `['x-y']`. */
export const access = (key: string): string =>
  isIndex(key) ? `[${key}]` : isName(key) ? `.${key}` : `[${literal(key)}]`;

export const keyOf = (key: string): string =>
  key === '__proto__' ? `[${literal(key)}]` : isName(key) ? key : literal(key);

/** Text with code in it, as a template literal if necessary. */
export function joined(all: readonly Part[]): Part {
  // Neighbouring texts are escaped together, because `$` and `{` may meet.
  const parts: Part[] = [];
  for (const part of all) {
    if (typeof part === 'string' && typeof parts.at(-1) === 'string') parts.push(parts.pop() + part);
    else if (part !== '') parts.push(part);
  }
  if (parts.length <= 1) return parts[0] ?? '';
  return new Code(`\`${parts.map(inTemplate).join('')}\``, usesOf(parts));
}

function inTemplate(part: Part): string {
  if (typeof part === 'string') return escaped(part).replace(/`|(?<=\$)\{/g, '\\$&');
  if (part.source.startsWith('`')) return part.source.slice(1, -1);
  // A template converts its values anyway.
  return `\${${part.source.replace(/^String\((.*)\)$/, '$1')}}`;
}

/**
 * @param width the columns that a line may have. Without it, the result is one line.
 * @param taken the columns of the first line that are in use already
 */
export function sourceOf(value: Value, width = Number.POSITIVE_INFINITY, taken = 0): string {
  if (value instanceof Code) return value.source;
  if (typeof value === 'string') return literal(value);
  if (typeof value !== 'object' || value === null) return String(value);
  const { open, items, close } = listOf(value);
  const inner = items.map(([label, item]) => label + sourceOf(item)).join(', ');
  const line = open === '{' && inner !== '' ? `{ ${inner} }` : open + inner + close;
  if (taken + line.length <= width || items.length === 0) return line;
  const last = items.at(-1)?.[1] ?? null;
  if (value instanceof Call && (isRecord(last) || Array.isArray(last)) && !value.args.slice(0, -1).some(isRecord)) {
    const head =
      open +
      value.args
        .slice(0, -1)
        .map((arg) => `${sourceOf(arg)}, `)
        .join('');
    if (taken + head.length < width) return `${head}${sourceOf(last, width, width)})`;
  }
  const lines = items.map(([label, item]) => `${label}${sourceOf(item, width - 2, label.length + 1)},`);
  return `${open}\n${indented(lines.join('\n'))}\n${close}`;
}

const isRecord = (value: Value): boolean =>
  value instanceof Entries || Object.getPrototypeOf(value ?? '') === Object.prototype;

interface List {
  readonly open: string;
  readonly items: readonly (readonly [label: string, item: Value])[];
  readonly close: string;
}

function listOf(value: Call | Entries | readonly Value[] | Readonly<Record<string, Value>>): List {
  if (value instanceof Call) return { open: `${value.callee}(`, items: value.args.map((arg) => ['', arg]), close: ')' };
  if (Array.isArray(value)) return { open: '[', items: value.map((item) => ['', item]), close: ']' };
  const items = (value instanceof Entries ? value.all : Object.entries(value)).map(([key, item]) => {
    if (key instanceof Code) return [`[${key.source}]: `, item] as const;
    const isShorthand = item instanceof Code && item.source === key && isName(key);
    return [isShorthand ? '' : `${keyOf(key)}: `, item] as const;
  });
  return { open: '{', items, close: '}' };
}

export const indented = (text: string): string => text.replace(/^/gm, '  ');

/** Reads the part of the shell's language that start scripts need: simple commands, joined by `&&`, `;` or line ends. */

export type Variables = Readonly<Record<string, string>>;

export interface SimpleCommand {
  /** With their quotes and variables. */
  readonly words: readonly string[];
  /** Counted from 1. */
  readonly line: number;
}

/** The script uses more of the language. */
export class UnsupportedLine extends Error {
  readonly line: number;

  constructor(line: number) {
    super(`line ${line} is not supported`);
    this.line = line;
  }
}

/** `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:=default}` or `${NAME:?message}`. A default may contain one more variable. */
const variable = /\$(?:([A-Za-z_]\w*|[1-9@*])|\{(\w+|@)(?:(:?[-=?])((?:[^{}$`"']|\$\w+|\$\{\w+\})*))?\})/.source;
const singleQuoted = /'[^']*'/.source;
const doubleQuoted = `"(?:[^"$\`\\\\]|\\\\[^]|${variable})*"`;
const plain = /[^\s;&|<>()`$'"\\*?~{}]|\\[^\n]/.source;
const token = new RegExp(
  `[ \\t]+|\\\\\\n|#.*|&&|[;\\n]|2>&1|(?:${[plain, singleQuoted, doubleQuoted, variable].join('|')})+`,
  'y',
);

/** Each item of the result is a list of commands that `&&` joins. @throws UnsupportedLine */
export function parseScript(text: string): SimpleCommand[][] {
  const lists: SimpleCommand[][] = [[]];
  let command: { words: string[]; line: number } | undefined;
  let [line, continues] = [1, false];
  for (let at = 0; at < text.length;) {
    token.lastIndex = at;
    const [found] = token.exec(text) ?? [];
    if (found === undefined) throw new UnsupportedLine(line);
    if (found === '&&') [command, continues] = [undefined, true];
    else if (found === ';' || found === '\n') {
      if (!continues) lists.push([]);
      command = undefined;
    } else if (!/^(?:[ \t#]|\\\n|2>&1$)/.test(found)) {
      if (command === undefined) {
        command = { words: [], line };
        lists.at(-1)?.push(command);
      }
      command.words.push(found);
      continues = false;
    }
    at += found.length;
    line += found.split('\n').length - 1;
  }
  return lists.filter((list) => list.length > 0);
}

export interface Scope {
  /** `$1` and so on. */
  readonly args: readonly string[];
  get(name: string): string | undefined;
  set(name: string, value: string): void;
  /** Called if the script requires a variable that has no value. */
  lacks(name: string): never;
}

const part = new RegExp(`${singleQuoted}|${doubleQuoted}|${variable}|\\\\?[^]`, 'g');

/** Removes the quotes and replaces the variables. Outside quotes, a value is split into words unless `splits` is false. */
export function expandWord(word: string, scope: Scope, splits = true): string[] {
  if (/^"\$(?:@|\{@\})"$/.test(word)) return [...scope.args];
  const fields: (string | undefined)[] = [undefined];
  const append = (text: string): void => void fields.push((fields.pop() ?? '') + text);
  for (const [text] of word.matchAll(part)) {
    if (text.startsWith("'")) append(text.slice(1, -1));
    else if (text.startsWith('"')) append(substituted(text.slice(1, -1), scope));
    else if (!text.startsWith('$')) append(text.at(-1) as string);
    else {
      const value = substituted(text, scope);
      const [first = '', ...others] = splits ? value.split(/\s+/) : [value];
      if (first !== '') append(first);
      fields.push(...others.map((other) => other || undefined));
    }
  }
  return fields.filter((field) => field !== undefined);
}

const substituted = (text: string, scope: Scope): string =>
  text.replace(
    new RegExp(`\\\\[$\`"\\\\\\n]|${variable}`, 'g'),
    (whole, bare?: string, braced?: string, operator = '', operand = '') => {
      const name = bare ?? braced;
      if (name === undefined) return whole.slice(1).replace('\n', '');
      const value = /^[@*]$/.test(name)
        ? scope.args.join(' ')
        : /^\d/.test(name)
          ? scope.args[Number(name) - 1]
          : scope.get(name);
      if (operator === '' || (operator.startsWith(':') ? Boolean(value) : value !== undefined)) return value ?? '';
      if (operator.endsWith('?')) scope.lacks(name);
      const fallback = substituted(operand, scope);
      if (operator.endsWith('=')) scope.set(name, fallback);
      return fallback;
    },
  );

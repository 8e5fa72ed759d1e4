/** Compose's interpolation syntax and its env file format. */
import { refuse, type Variables } from './problems.ts';

type Lookup = (name: string) => string | undefined;

/** Expands `$NAME`, `${NAME}` and `${NAME<operator>text}`, which may nest. `$$` is a dollar sign. */
export function interpolate(text: string, lookup: Lookup): string {
  const reference = /\$(?:(\$)|([a-z_]\w*)|\{(?:([a-z_]\w*)(?:(:?[-+?])[^\n]*)?\})?)/gi;
  let result = '';
  let end = 0;
  for (let match = reference.exec(text); match !== null; match = reference.exec(text)) {
    const [longest, dollar, plain, braced, operator] = match;
    const name = plain ?? braced;
    const whole = operator === undefined ? longest : upToClosingBrace(longest);
    result += text.slice(end, match.index);
    end = reference.lastIndex = match.index + whole.length;
    if (name === undefined) {
      result += dollar ?? refuse(`has an invalid \`\${\` in \`${text}\` (write \`$$\` for a dollar sign)`);
      continue;
    }
    const value = lookup(name);
    const isSet = value !== undefined && !(value === '' && operator?.startsWith(':'));
    const operand = () => interpolate(whole.slice(`\${${name}${operator}`.length, -1), lookup);
    if (operator?.endsWith('?') && !isSet) refuse(`needs the variable ${name}${operand() && ` (${operand()})`}`);
    result += operator?.endsWith(isSet ? '+' : '-') ? operand() : (value ?? '');
  }
  return result + text.slice(end);
}

/** Like Compose, this skips the character after each `{`, and takes the last `}` if the braces are not balanced. */
function upToClosingBrace(text: string): string {
  let depth = 0;
  for (const { 0: brace, index } of text.matchAll(/\{.?|\}/gs)) {
    depth += brace === '}' ? -1 : 1;
    if (depth === 0) return text.slice(0, index + 1);
  }
  return text;
}

const BLANK = '[ \\t\\v\\f\\r\\x85\\xa0]';
const GAP = /(?:\p{White_Space}|#[^\n]*)*/uy;
const NAME = `(?:export[ \\t\\f\\r]${BLANK}*|(?!export\\s))([\\p{L}\\p{N}_.[\\]-]+)${BLANK}*`;
const VALUE = `"((?:[^"\\\\]|\\\\.)*)"|'((?:[^'\\\\]|\\\\.)*)'|(?!["']|${BLANK})([^\\n]*)`;
const STATEMENT = new RegExp(`${NAME}(?:\\n|[=:]${BLANK}*(?:${VALUE}))`, 'suy');
const ESCAPES = new Map(Object.entries({ a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v', $: '$$' }));

/** Adds the variables of an env file to `into`. A reference is looked up in `outer` first, then in `into`. */
export function parseEnvFile(text: string, outer: Variables, into: Map<string, string>): void {
  const lookup: Lookup = (name) => outer.get(name) ?? into.get(name);
  for (let position = 0; ; position = STATEMENT.lastIndex) {
    GAP.lastIndex = position;
    GAP.test(text);
    if (GAP.lastIndex === text.length) return;
    STATEMENT.lastIndex = GAP.lastIndex;
    // The line is not shown, because it may contain a password.
    const [, name = '', double, single, plain] =
      STATEMENT.exec(text) ??
      refuse(`has no valid NAME=value in line ${text.slice(0, GAP.lastIndex).split('\n').length}`);
    let value = outer.get(name);
    if (single !== undefined) value = single.replace(/\\./gs, (pair) => (pair === "\\'" ? "'" : pair));
    if (double !== undefined) value = interpolate(expandEscapes(double), lookup);
    if (plain !== undefined) value = interpolate(plain.replace(/ #.*/s, '').replace(/\p{White_Space}+$/u, ''), lookup);
    if (value !== undefined) into.set(name, value);
  }
}

const expandEscapes = (text: string): string =>
  text.replace(/\\([abfnrtv$"\\]|0\d{0,3})/g, (_, code: string) => {
    if (/^0[0-3][0-7]{2}$/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
    return code.startsWith('0') ? `\\${code.slice(1)}` : (ESCAPES.get(code) ?? code);
  });

/** The same for `format: raw`, which has no quotes, escapes or references. */
export function parseRawEnvFile(text: string, outer: Variables, into: Map<string, string>): void {
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, name = '', value = outer.get(name)] =
      /^\s*([^\s=]+)(?:=(.*))?$/s.exec(line) ?? refuse(`has no valid NAME=value in line ${index + 1}`);
    if (value !== undefined) into.set(name, value);
  }
}

/** Removes the quotes and escapes from the operands of a Dockerfile's instruction, and replaces its variables. */
import { jsonListOf } from './dockerfile-syntax.ts';

export interface WordContext {
  readonly variables: Readonly<Record<string, string>>;
  readonly escapeSign: string;
  /** Receives a form that cannot be evaluated, such as `${NAME%…}`. */
  refuse(form: string): void;
}

interface Input extends WordContext {
  rest: string;
}

/** The words of `"a b" $C`, or of `["a b", "$C"]`. Unlike in a shell, the value of a variable stays one word. */
export function wordsOf(text: string, context: WordContext): string[] {
  const list = jsonListOf(text);
  if (list !== undefined) return list.map((word) => expand(word, context));
  const input = { ...context, rest: text.trim() };
  const words: string[] = [];
  while (input.rest !== '') {
    words.push(readUntil(input, /^\s/));
    take(input, /^\s+/);
  }
  return words;
}

/** The value of the whole text as one word, with its spaces. */
export const expand = (text: string, context: WordContext): string => readUntil({ ...context, rest: text }, /^$/);

const anyCharacter = /^./s;
/** `$1` and `$$` are variables too, which are never set. */
const variableName = /^(\d+|[@*#?$!-]|[\p{L}\d_]+)/u;

/** Removes and returns what the pattern matches at the start. */
function take(input: Input, pattern: RegExp): string {
  const [text = ''] = pattern.exec(input.rest) ?? [];
  input.rest = input.rest.slice(text.length);
  return text;
}

function readUntil(input: Input, end: RegExp): string {
  let value = '';
  while (input.rest !== '' && !end.test(input.rest)) {
    const character = take(input, anyCharacter);
    if (character === input.escapeSign) value += take(input, anyCharacter);
    else if (character === "'") value += take(input, /^[^']*'?/).replace(/'$/, '');
    else if (character === '"') value += readDoubleQuoted(input);
    else value += character === '$' ? readVariable(input) : character;
  }
  return value;
}

function readDoubleQuoted(input: Input): string {
  let value = '';
  while (input.rest !== '') {
    const character = take(input, anyCharacter);
    if (character === '"') break;
    const isEscape = character === input.escapeSign && ['"', '$', character].includes(input.rest.charAt(0));
    if (isEscape) value += take(input, anyCharacter);
    else value += character === '$' ? readVariable(input) : character;
  }
  return value;
}

/** What follows a `$`: `NAME`, `{NAME}`, `{NAME:-default}`, `{NAME:+other}` or `{NAME:?message}`. */
function readVariable(input: Input): string {
  const isBraced = take(input, /^\{/) !== '';
  const name = take(input, variableName);
  const value = input.variables[name] ?? '';
  if (!isBraced) return name === '' ? '$' : value;
  const modifier = take(input, /^:?[^}]/);
  const word = readUntil(input, /^\}/);
  take(input, /^\}/);
  // With a colon, an empty variable counts as not set.
  const isSet = modifier.startsWith(':') ? value !== '' : name in input.variables;
  if (modifier.endsWith('-')) return isSet ? value : word;
  if (modifier.endsWith('+')) return isSet ? word : '';
  if (modifier !== '' && !(modifier.endsWith('?') && isSet)) input.refuse(`\${${name}${modifier}…}`);
  return value;
}

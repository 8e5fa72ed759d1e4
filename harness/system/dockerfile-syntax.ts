/** Splits a Dockerfile into instructions, and an instruction into words. */

export type Variables = Readonly<Record<string, string>>;

/** `copy --from=build /out .` has the keyword `COPY`, the flags `--from=build` and the operands `/out .`. */
export interface Instruction {
  readonly keyword: string;
  readonly flags: string;
  readonly operands: string;
}

const commentLine = /^\s*#.*\n/gm;
/** From `<<EOF` to the line `EOF`. Only the rest of the first line belongs to the instruction. */
const hereDocument = /<<-?["']?(?<marker>\w+)["']?(?<rest>.*)\n[\s\S]*?^\s*\k<marker>$/gm;
const lineContinuation = /\\[ \t]*\n/g;
const instructionLine = /^\s*(?<keyword>[a-z]+)\s+(?<flags>(?:--\S+(?:\s+|$))*)(?<operands>.*)$/i;

export function instructionsOf(dockerfile: string): Instruction[] {
  const lines = dockerfile
    .replaceAll('\r', '')
    .replace(commentLine, '')
    .replace(hereDocument, '$<rest>')
    .replace(lineContinuation, '')
    .split('\n');
  return lines.flatMap((line) => {
    const { keyword, flags = '', operands = '' } = instructionLine.exec(line)?.groups ?? {};
    return keyword === undefined ? [] : { keyword: keyword.toUpperCase(), flags, operands: operands.trim() };
  });
}

/** The image in a first line such as `# syntax=docker/dockerfile:1`. */
export const syntaxImageOf = (dockerfile: string): string | undefined =>
  /^#\s*syntax\s*=\s*(\S+)/i.exec(dockerfile)?.[1];

const singleQuoted = /'[^']*'/;
const doubleQuoted = /"(?:[^"\\]|\\.)*"/;
/** Ends at a space, except in `a\ b` and `${NAME:-a b}`. */
const unquoted = /(?:\$\{[^}]*\}|[^\s'"\\]|\\.)+/;
const wordPart = new RegExp(`${singleQuoted.source}|${doubleQuoted.source}|${unquoted.source}`, 'g');
/** `NAME="a b"` is one word of two parts. */
const wholeWord = new RegExp(`(?:${wordPart.source})+`, 'g');

/** The words of `"a b" $C`, or of `["a b", "$C"]`. Unlike in a shell, the value of a variable stays one word. */
export function wordsOf(text: string, variables: Variables): string[] {
  const list = jsonListOf(text);
  if (list !== undefined) return list.map((word) => expand(word, variables));
  return (text.match(wholeWord) ?? []).map((word) => word.replace(wordPart, (part) => valueOfPart(part, variables)));
}

/** `["node", "api.js"]` runs as it is, and `node api.js` runs in a shell. */
export const commandOf = (text: string): string[] => jsonListOf(text) ?? ['sh', '-c', text];

/** `$NAME`, `${NAME}` or `${NAME:-default}`, but not `\$NAME`. */
const variable = /(?<!\\)\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g;

/** Replaces variables with their values. */
export const expand = (text: string, variables: Variables): string =>
  text.replace(
    variable,
    (_, bare?: string, braced?: string, fallback = '') => variables[bare ?? braced ?? ''] || fallback,
  );

/** Splits `NAME=value` at its first `=`. A bare `NAME` has no value. */
export function assignmentOf(word: string): readonly [name: string, value: string | undefined] {
  const at = word.indexOf('=');
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}

const anyEscape = /\\(.)/;
const escapeInQuotes = /\\(["$\\])/;

/** `$A` and `"$A"` give the variable's value. `'$A'` and `\$A` give the text `$A`. */
function valueOfPart(part: string, variables: Variables): string {
  if (part.startsWith("'")) return part.slice(1, -1);
  const pieces = part.startsWith('"') ? part.slice(1, -1).split(escapeInQuotes) : part.split(anyEscape);
  // Every second piece is an escaped character.
  return pieces.map((piece, index) => (index % 2 === 0 ? expand(piece, variables) : piece)).join('');
}

function jsonListOf(text: string): string[] | undefined {
  try {
    const list: unknown = JSON.parse(text);
    return Array.isArray(list) ? list.map(String) : undefined;
  } catch {
    return undefined;
  }
}

/** Splits a Dockerfile into instructions. */

/** `copy --from=build /out .` has the keyword `COPY`, the flags `--from=build` and the operands `/out .`. */
export interface Instruction {
  readonly keyword: string;
  readonly flags: string;
  readonly operands: string;
}

export interface ParsedDockerfile {
  /** The image in a first line such as `# syntax=docker/dockerfile:1`. */
  readonly syntaxImage: string | undefined;
  /** A backslash, unless `# escape=` chooses the backtick. */
  readonly escapeSign: string;
  readonly instructions: readonly Instruction[];
}

const directiveLine = /^\s*#\s*(syntax|escape|check)\s*=\s*(\S+)/i;
const blankOrComment = /^\s*(#|$)/;
const instructionLine = /^\s*(?<keyword>\S+)\s*(?<flags>(?:--\S+(?:\s+|$))*)(?<operands>.*)$/s;
const takesHereDocuments = /^\s*(ONBUILD\s+)?(RUN|COPY|ADD)\s/i;
/** `<<EOF` or `<<-"EOF"`. Quoted text is matched only to pass over it. */
const hereDocumentStart = /'[^']*'|"[^"]*"|(?<!<)<<-?\s*["']?(?<marker>[\w.-]+)["']?/g;

export function parseDockerfile(text: string): ParsedDockerfile {
  const lines = text.split(/\r?\n/);
  const directives = directivesOf(lines);
  const escapeSign = directives.get('escape') === '`' ? '`' : '\\';
  const instructions: Instruction[] = [];
  while (lines.length > 0) {
    const line = takeContinuedLine(lines, escapeSign);
    const { keyword, flags = '', operands = '' } = instructionLine.exec(line)?.groups ?? {};
    if (keyword !== undefined) instructions.push({ keyword: keyword.toUpperCase(), flags, operands: operands.trim() });
    if (takesHereDocuments.test(line)) dropHereDocuments(lines, operands);
  }
  return { syntaxImage: directives.get('syntax'), escapeSign, instructions };
}

/** After any other line, a directive is only a comment. */
function directivesOf(lines: readonly string[]): ReadonlyMap<string, string> {
  const directives = new Map<string, string>();
  for (const line of lines) {
    const [, name, value = ''] = directiveLine.exec(line) ?? [];
    if (name === undefined) break;
    directives.set(name.toLowerCase(), value);
  }
  return directives;
}

/** Neither an empty line nor a comment ends an instruction that is continued. */
function takeContinuedLine(lines: string[], escapeSign: string): string {
  let joined = '';
  for (let line = lines.shift(); line !== undefined; line = lines.shift()) {
    if (blankOrComment.test(line)) continue;
    if (!line.trimEnd().endsWith(escapeSign)) return joined + line;
    joined += line.trimEnd().slice(0, -1);
  }
  return joined;
}

function dropHereDocuments(lines: string[], operands: string): void {
  for (const { groups } of operands.matchAll(hereDocumentStart))
    lines.splice(0, lines.findIndex((line) => line.trim() === groups?.marker) + 1);
}

/** Splits `NAME=value` at its first `=`. A bare `NAME` has no value. */
export function assignmentOf(word: string): readonly [name: string, value: string | undefined] {
  const at = word.indexOf('=');
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}

/** The words of `["node", "api.js"]`, or undefined for any other form. */
export function jsonListOf(text: string): string[] | undefined {
  try {
    const list: unknown = JSON.parse(text);
    return Array.isArray(list) ? list.map(String) : undefined;
  } catch {
    return undefined;
  }
}

/** Splits a Dockerfile into instructions. */

import { Directive, DockerfileParser, ModifiableInstruction } from 'dockerfile-ast';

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

export function parseDockerfile(text: string): ParsedDockerfile {
  const parsed = DockerfileParser.parse(text);
  const instructions = parsed.getInstructions().map((instruction) => {
    const flags = instruction instanceof ModifiableInstruction ? instruction.getFlags() : [];
    // Continued lines are joined, so any further line belongs to a here-document.
    const [operands = ''] = instruction.getArgumentsContent()?.split('\n') ?? [];
    return {
      keyword: instruction.getKeyword(),
      flags: flags.join(' '),
      operands: operands.trim(),
    };
  });
  const syntax = parsed.getDirectives().find((directive) => directive.getDirective() === Directive.syntax);
  return { syntaxImage: syntax?.getValue(), escapeSign: parsed.getEscapeCharacter(), instructions };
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

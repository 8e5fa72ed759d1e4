/** Reads the command lines of Docker and Compose. */
import type { Grammar } from './grammar.ts';
import { refusal } from './stack.ts';

export interface Flag {
  readonly name: string;
  readonly value?: string;
  /** As it was written, except that combined short flags are separated. */
  readonly words: readonly string[];
}

interface Parsed {
  readonly flags: readonly Flag[];
  readonly operands: readonly string[];
}

/**
 * The flags end at the first operand, which is a subcommand or is followed by a container's command.
 *
 * @throws HarnessError if the grammar lacks one of the flags
 */
export function leadingFlags(words: readonly string[], grammar: Grammar): Parsed {
  const [word = '', ...later] = words;
  if (word === '--' && !later[0]?.startsWith('-')) return { flags: [], operands: later };
  if (word === '-' || !word.startsWith('-')) return { flags: [], operands: words };
  const isCombined = /^-\w\w/.test(word) && !grammar.valued.includes(word.slice(0, 2));
  if (isCombined) return leadingFlags([word.slice(0, 2), `-${word.slice(2)}`, ...later], grammar);
  const flag = flagOf(word, later[0] ?? '', grammar);
  const { flags, operands } = leadingFlags(words.slice(flag.words.length), grammar);
  return { flags: [flag, ...flags], operands };
}

/** Flags may also follow the operands. */
export function allFlags(words: readonly string[], grammar: Grammar): Parsed {
  const first = leadingFlags(words, grammar);
  const [operand, ...rest] = first.operands;
  if (operand === undefined) return first;
  const later = allFlags(rest, grammar);
  return { flags: [...first.flags, ...later.flags], operands: [operand, ...later.operands] };
}

export const wordsOf = (flags: readonly Flag[]): string[] => flags.flatMap(({ words }) => words);

export const flagsNamed = (flags: readonly Flag[], names: readonly string[]): Flag[] =>
  flags.filter(({ name }) => names.includes(name));

export const flagsExcept = (flags: readonly Flag[], names: readonly string[]): Flag[] =>
  flags.filter(({ name }) => !names.includes(name));

export const valuesOf = (flags: readonly Flag[], names: readonly string[]): string[] =>
  flagsNamed(flags, names).flatMap(({ value }) => value ?? []);

function flagOf(word: string, next: string, { valued, switches }: Grammar): Flag {
  const name = word.startsWith('--') ? word.replace(/=.*/s, '') : word.slice(0, 2);
  if (valued.includes(name)) {
    if (word === name) return { name, value: next, words: [word, next] };
    return { name, value: word.slice(name.length).replace(/^=/, ''), words: [word] };
  }
  if (switches === 'any' || switches.includes(name)) return { name, words: [word] };
  throw refusal(
    `The run does not know the flag \`${name}\` in this call, so it cannot keep the call away from your own data.`,
    'Remove the flag.',
  );
}

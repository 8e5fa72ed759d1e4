/** Reads the command lines of Docker and Compose. */

export interface Flag {
  /** Of combined short flags, the one that has the value. */
  readonly name: string;
  readonly value?: string;
  /** As it was written. */
  readonly words: readonly string[];
}

interface Parsed {
  readonly flags: readonly Flag[];
  readonly operands: readonly string[];
}

/**
 * The flags end at the first operand, which is a subcommand or is followed by a container's command.
 *
 * @param valued the flags that take a value
 */
export function leadingFlags(words: readonly string[], valued: readonly string[]): Parsed {
  const [word = '', next = ''] = words;
  if (word === '--') return { flags: [], operands: words.slice(1) };
  if (word === '-' || !word.startsWith('-')) return { flags: [], operands: words };
  const flag = flagOf(word, next, valued);
  const { flags, operands } = leadingFlags(words.slice(flag.words.length), valued);
  return { flags: [flag, ...flags], operands };
}

/** Flags may also follow the operands. */
export function allFlags(words: readonly string[], valued: readonly string[]): Parsed {
  const first = leadingFlags(words, valued);
  const [operand, ...rest] = first.operands;
  if (operand === undefined) return first;
  const later = allFlags(rest, valued);
  return { flags: [...first.flags, ...later.flags], operands: [operand, ...later.operands] };
}

export const wordsOf = (flags: readonly Flag[]): string[] => flags.flatMap(({ words }) => words);

export const flagsNamed = (flags: readonly Flag[], names: readonly string[]): Flag[] =>
  flags.filter(({ name }) => names.includes(name));

export const flagsExcept = (flags: readonly Flag[], names: readonly string[]): Flag[] =>
  flags.filter(({ name }) => !names.includes(name));

export const valuesOf = (flags: readonly Flag[], names: readonly string[]): string[] =>
  flagsNamed(flags, names).flatMap(({ value }) => value ?? []);

function flagOf(word: string, next: string, valued: readonly string[]): Flag {
  if (word.startsWith('--')) {
    const [name = '', value] = word.split(/=(.*)/s);
    if (value !== undefined) return { name, value, words: [word] };
    return valued.includes(name) ? { name, value: next, words: [word, next] } : { name, words: [word] };
  }
  const [letters = ''] = word.split('=');
  const at = [...letters].findIndex((letter) => valued.includes(`-${letter}`));
  if (at === -1) return { name: word, words: [word] };
  const name = `-${word[at]}`;
  if (at === word.length - 1) return { name, value: next, words: [word, next] };
  return { name, value: word.slice(at + 1).replace(/^=/, ''), words: [word] };
}

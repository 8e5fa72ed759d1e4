/** Words of a command as a person pastes them into a shell. */
import { HarnessError } from './errors.ts';

/** As it is where a POSIX shell leaves it alone, else in quotes. */
export const shellWord = (text: string): string =>
  /^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

/** For a command that must know the same targets, workloads and faults: none where there was no config file. */
export const configFlags = (file: string | undefined): readonly string[] =>
  file === undefined ? [] : ['--config', shellWord(file)];

/**
 * Words between blanks; single or double quotation marks keep blanks, a backslash keeps the next character.
 *
 * @throws HarnessError `bad-usage`, naming `what` it is, for a quotation mark without its partner
 */
export function splitWords(text: string, what: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote: string | undefined;
  for (let at = 0; at < text.length; at++) {
    const character = text[at] as string;
    if (quote !== undefined) {
      if (character === quote) quote = undefined;
      else word = `${word ?? ''}${character}`;
    } else if (character === '"' || character === "'") {
      quote = character;
      word ??= '';
    } else if (character === '\\' && at + 1 < text.length) {
      at++;
      word = `${word ?? ''}${text[at]}`;
    } else if (/\s/.test(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else word = `${word ?? ''}${character}`;
  }
  if (quote !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `${what} \`${text}\` has a ${quote} without its partner.`,
      hint: 'Close the quotation, or put a backslash before the mark.',
    });
  }
  return word === undefined ? words : [...words, word];
}

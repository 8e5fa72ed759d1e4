/** Quoting and splitting of shell words. */
import { HarnessError } from './errors.ts';

/** Quotes a word for a POSIX shell, if necessary. */
export const shellWord = (text: string): string =>
  /^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

/** The `--config` flag for a printed command, or nothing if there is no config file. */
export const configFlags = (file: string | undefined): readonly string[] =>
  file === undefined ? [] : ['--config', shellWord(file)];

/**
 * Splits text at whitespace. Single or double quotes group words, and a backslash escapes the next character.
 *
 * @throws HarnessError if a quote is not closed. `what` names the text in the message.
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
      message: `${what} \`${text}\` has an unclosed ${quote}.`,
      hint: 'Close the quote, or escape it with a backslash.',
    });
  }
  return word === undefined ? words : [...words, word];
}

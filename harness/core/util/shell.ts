/** Quoting and splitting of shell words. */
import { split } from 'shlex';
import type { Provenance } from '../model/types.ts';
import { HarnessError } from './errors.ts';

/** Quotes a word for a POSIX shell, if necessary. */
export const shellWord = (text: string): string =>
  /^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

/**
 * The words that set a run's variables in front of a command. If a value was not recorded, the shell stops with the name unless
 * it is set. A path inside `folder` starts from the current directory instead.
 */
export function assignments({ variables = {}, secrets = [], unrecorded = [] }: Provenance, folder?: string): string[] {
  const isInside = (value: string): boolean => folder !== undefined && `${value}/`.startsWith(`${folder}/`);
  const quote = (value: string): string =>
    isInside(value)
      ? `"$PWD"${value === folder ? '' : printableWord(value.slice(folder?.length))}`
      : printableWord(value);
  return [
    ...Object.entries(variables).map(([name, value]) => `${name}=${quote(value)}`),
    ...[...unrecorded, ...secrets].map((name) => `${name}="\${${name}:?}"`),
  ];
}

/** Like `shellWord`, but control characters are escaped, because terminals and XML do not preserve them. */
function printableWord(text: string): string {
  const unprintable = /[\p{C}\p{Zl}\p{Zp}]/u;
  if (!unprintable.test(text)) return shellWord(text);
  const octal = (character: string): string =>
    encodeURIComponent(character).replace(/%(..)|./g, (whole, hex?: string) => {
      const byte = hex === undefined ? whole.charCodeAt(0) : Number.parseInt(hex, 16);
      return `\\${byte.toString(8).padStart(3, '0')}`;
    });
  const escaped = text.replace(/[\p{C}\p{Zl}\p{Zp}\\'%]|^-/gu, octal);
  // Command substitution works in every shell, but drops final newlines.
  return text.endsWith('\n') ? `$'${escaped}'` : `"$(printf '${escaped}')"`;
}

/** The path from `folder` to `path`. It stays absolute if they have only the root in common, as with a mounted volume. */
export function relativePath(path: string, folder: string | undefined): string {
  if (folder === undefined || !path.startsWith('/')) return path;
  const [from = [], to = []] = [folder, path].map((text) => text.split('/').filter((part) => part !== ''));
  let common = 0;
  while (common < from.length && from[common] === to[common]) common++;
  if (common === 0) return path;
  const relative = [...from.slice(common).map(() => '..'), ...to.slice(common)].join('/');
  return relative === '' ? '.' : relative.replace(/^-/, './-');
}

/** The `--config` flag for a printed command, or nothing if there is no config file. */
export const configFlags = (file: string | undefined, folder?: string): readonly string[] =>
  file === undefined ? [] : ['--config', shellWord(relativePath(file, folder))];

/** The end of a printed command, if the run had a command after `--`. */
export const suiteWords = ({ suite }: Pick<Provenance, 'suite'>): readonly string[] =>
  suite === undefined ? [] : ['--', suite];

/**
 * Splits text into words as a shell does, but expands nothing.
 *
 * @throws HarnessError if a quote is not closed. `what` names the text in the message.
 */
export function splitWords(text: string, what: string): string[] {
  try {
    return split(text);
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `${what} \`${text}\` has an unclosed quote, or ends with a backslash.`,
      hint: 'Close the quote, or escape it with a backslash.',
      cause,
    });
  }
}

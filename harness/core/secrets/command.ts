/** Writes a user's command so that a report can show it. When in doubt, a word is a secret. */
import { learnVariables } from '../util/secrets.ts';
import { shellWord } from '../util/shell.ts';
import { isSecretName, mayHavePassword, secretsInVariable } from './classify.ts';
import { createSecrets } from './secrets.ts';

/** As in `curl -u ann:pw`, `mysql -ppw` and `redis-cli -a pw`. */
const credentialFlag = /^(-[abpu]|--user)$/;
/** The flag and its value in one word, as in `-ppw` or the script `curl -u ann:pw …`. */
const withCredentials = /(^|\s)(-[pu]\s*|--user[\s=])\S/;
const flag = /^-[\w-]+$/;
const shellVariable = /^[a-z]\w*$/i;

/**
 * A word with a secret becomes a variable, without which the shell refuses the command: the one that holds it, or `SUITE_WORD_<n>`.
 *
 * @param isFile a word that names a file is no secret
 */
export function shownCommand(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  isFile: (word: string) => boolean,
): string {
  const secrets = createSecrets();
  learnVariables(secrets, environment);
  function isSecret(word: string, before = ''): boolean {
    if (isFile(word)) return false;
    const isLabelled = credentialFlag.test(before) || (flag.test(before) && isSecretName(before));
    const hasSecret = secrets.mask(word) !== word || secretsInVariable('', word).length > 0;
    return isLabelled || hasSecret || withCredentials.test(word) || mayHavePassword(word);
  }
  const shown = words.map((word, index) => {
    if (!isSecret(word, words[index - 1])) return shellWord(word);
    const holder = Object.keys(environment).find((name) => shellVariable.test(name) && environment[name] === word);
    return `"\${${holder ?? `SUITE_WORD_${index + 1}`}:?}"`;
  });
  return shown.join(' ');
}

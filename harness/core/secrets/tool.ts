/** Finds the secrets in the arguments and the output of a command-line tool. They rarely have the form `name=value`. */
import { isOrdinary, isSecretName, mentionsSecret, secretsInText } from './classify.ts';
import type { Secrets } from './secrets.ts';

/** As in `mongosh -p`, `sqlcmd -P`, `redis-cli -a`, `AUTH` and `CONFIG SET requirepass`. */
const beforePassword = /^(-[apP]|auth|AUTH|requirepass|masterauth)$/;
/** What other tools take after the same flags: a flag, a path, a variable of the shell, a port or an address. */
const otherArgument = /^(--?[a-z-]+$|\.{0,2}\/[a-z]+(\/|$)|\$\{?[A-Z_]+\}?$|\d{1,5}$|\d+(\.\d+){3}$)/;
/** As in `curl -u ann:pw` and `--auth=ann:pw`, but not `-u redis://host`. */
const userAndPassword = /^(?:-[auU]|--(?:proxy-)?user(?:name)?|--auth)[ =]?[^\s:]*:(?!\/\/)(.+)/;
/** As in `PASSWORD 'pw'` and `IDENTIFIED BY 'pw'`. */
const passwordInSql = /\b(?:password|identified(?: with \w+)? by) +(?:'([^']+)'|"([^"]+)")/gi;
/** A row such as `Unseal Key 1: …` or `| token | … |`. */
const labelledRow = /^[ \t|]{0,20}([a-z][\w .-]{0,60}?)[ \t|:=]{1,60}([^\s|]{8,9999})[ \t|]*$/gim;
/** A list in JSON, such as `"unseal_keys": […]`. */
const labelledList = /"([\w-]{1,80})": ?\[([^[\]{}]{1,9999})\]/g;
/** As in `mysql -ppw`. */
const attachedPassword = /^-[pP]./;
/** As in `--password=pw` and `PGPASSWORD=pw`. */
const assignment = /^([\w.-]{1,80})=(.+)/s;
const oneWord = /^\S{1,9999}$/;
/** As in `x7f` and `aB`, which plain words lack. */
const digitOrInnerCapital = /\d|[a-z][A-Z]/;
const startsWithDate = /^\d{4}-\d\d-\d\d/;
/** A word ends at a space or an operator, unless that is quoted: `-p'a b'` is one. */
const wordOfScript = /(?:[^\s'";|&]+|'[^']*'|"[^"]*"){1,99}/g;
const quotedPart = /'([^']*)'|"([^"]*)"/g;
/** A shorter value under a name such as `key` is taken for the name of a record. */
const minKeyLength = 20;

export function learnArguments(secrets: Secrets, command: readonly string[]): void {
  for (const word of command) secrets.learnText(word);
  // Any argument may be a script for a shell.
  for (const words of [command, ...command.map(wordsOf)]) {
    for (const secret of words.flatMap((word, index) => secretsInArgument(word, words[index - 1])))
      secrets.learn(secret);
  }
}

export function learnOutput(secrets: Secrets, command: readonly string[], output: string): void {
  secrets.learnText(output);
  const learnLabelled = (label: string, value: string): void => {
    const isKey = isSecretName(label) && value.length >= minKeyLength;
    if ((isKey || isSecretName(label, 'field')) && looksGenerated(value)) secrets.learn(value);
  };
  for (const [, label = '', value = ''] of output.matchAll(labelledRow)) learnLabelled(label, value);
  for (const [, label = '', items = ''] of output.matchAll(labelledList)) {
    for (const item of wordsOf(items.replaceAll(',', ' '))) learnLabelled(label, item);
  }
  if (command.flatMap(wordsOf).some(asksForSecret) && looksGenerated(output.trim())) secrets.learn(output.trim());
}

function secretsInArgument(word: string, before = ''): string[] {
  const found: (string | undefined)[] = [
    ...[word, `${before} ${word}`].map((text) => userAndPassword.exec(text)?.[1]),
    ...[...word.matchAll(passwordInSql)].flatMap((match) => match.slice(1)),
  ];
  const isLabelled = beforePassword.test(before) || (isFlag(before) && namesSecret(before));
  if (isLabelled && !otherArgument.test(word)) found.push(word);
  // A short password is found only as a whole word, which it is not after `-p`.
  if (attachedPassword.test(word) && !otherArgument.test(word.slice(2))) found.push(word, word.slice(2));
  const [, name = '', value = ''] = assignment.exec(word) ?? [];
  if (namesSecret(name) && !otherArgument.test(value)) found.push(value);
  return found.filter((secret) => secret !== undefined);
}

const isFlag = (word: string): boolean => /^-[\w-]+$/.test(word);
/** A plain `--key` names a record. */
const namesSecret = (name: string): boolean => isSecretName(name) && !/^-*keys?$/.test(name);
/** `cat /run/secrets/db` and `kubectl create token` print a secret without its name. */
const asksForSecret = (word: string): boolean =>
  mentionsSecret(word) && !isFlag(word) && secretsInText(word).length === 0;
const looksGenerated = (value: string): boolean =>
  oneWord.test(value) && !isOrdinary(value) && digitOrInnerCapital.test(value) && !startsWithDate.test(value);

const wordsOf = (script: string): string[] =>
  (script.match(wordOfScript) ?? []).map((word) => word.replace(quotedPart, '$1$2'));

/** Separates the environment variables that a report may show from secrets. When in doubt, a variable is a secret. */
import type { Provenance } from '../model/types.ts';

const secretWord =
  /passw|passphrase|secret|token|credential|private|webhook|licen[cs]e|(api|access|app|master)key|(require|db|pg)pass|masterauth/i;
const secretPart =
  /(^|[^a-z])(pass|pwd|pw|pin|keys?|auth|authorization|bearer|salt|pepper|sig|cookie|dsn|jwt)($|[^a-z])/i;
/** `TOKEN_TTL` is a setting about a secret, not a secret. */
const setting = /[_.-](ttl|timeout|ms|seconds|count|size|mode|method|enabled|disabled)$/i;

/** Whether a variable, key or flag such as `DB_PASSWORD` or `--api-key` holds a secret. */
export function isSecretName(name: string): boolean {
  const words = name.replace(/([a-z])([A-Z])/g, '$1_$2');
  return (secretWord.test(name) || secretPart.test(words)) && !setting.test(words);
}

/** Credentials in a URL or a DSN (`user:password@host`), a PEM block, a JWT, or a token with a well-known prefix. */
const credentials =
  /:\/\/\S*@|^[^\s:@]+:\S+@(?!sha256:)|-----BEGIN|\beyJ[\w-]{10,}|\b(gh[pousr]_|github_pat_|glpat-|xox[a-z]-|[sr]k[_-](live|test)|AKIA)/;

function isSecretValue(value: string): boolean {
  const names = [...value.matchAll(/([\w.-]+)["']?\s*[=:]|(--[\w-]+)\s|\b(bearer)\s/gi)].map(
    ([, key, flag, scheme]) => key ?? flag ?? scheme ?? '',
  );
  const isRandom = (word: string): boolean => /\d/.test(word) && /[a-z]/i.test(word);
  return credentials.test(value) || names.some(isSecretName) || (value.match(/[a-z\d+_]{20,}/gi) ?? []).some(isRandom);
}

/** These describe the machine or the shell, so another checkout must use its own. */
const machineVariable =
  /^(PWD|OLDPWD|HOME|PATH|USER|LOGNAME|SHELL|HOSTNAME|TMPDIR|E?UID|E?GID|SSH_\w+|XDG_\w+|DOCKER_\w+)$/;

export interface VariableUse {
  readonly name: string;
  /** How it is used. An image name is public, even if it has a commit hash that looks like a token. */
  readonly as?: 'secret' | 'image';
}

/** The used variables that `environment` sets: the values of ordinary ones, and the names of secrets. */
export function recordVariables(
  uses: readonly VariableUse[],
  environment: Readonly<Record<string, string | undefined>>,
): Pick<Provenance, 'variables' | 'secrets'> {
  const entries = [...new Set(uses.map(({ name }) => name))].sort().flatMap((name) => {
    const value = environment[name];
    return typeof value === 'string' && /^[a-z_]\w*$/i.test(name) && !machineVariable.test(name)
      ? [[name, value] as const]
      : [];
  });
  const isUsedAs = (name: string, as: VariableUse['as']) => uses.some((use) => use.name === name && use.as === as);
  const known = entries.filter(
    ([name, value]) =>
      !/^(|true|false)$/.test(value) &&
      (isUsedAs(name, 'secret') || isSecretName(name) || (!isUsedAs(name, 'image') && isSecretValue(value))),
  );
  const containsSecret = (value: string) => known.some(([, secret]) => secret.length >= 6 && value.includes(secret));
  const secrets = entries.filter((entry) => known.includes(entry) || containsSecret(entry[1])).map(([name]) => name);
  const variables = entries.filter(([name]) => !secrets.includes(name));
  return {
    ...(variables.length === 0 ? {} : { variables: Object.fromEntries(variables) }),
    ...(secrets.length === 0 ? {} : { secrets }),
  };
}

/** Combines several records. A variable that is a secret in one of them is a secret. */
export function mergeVariables(records: readonly Provenance[]): Pick<Provenance, 'variables' | 'secrets'> {
  const secrets = [...new Set(records.flatMap((record) => record.secrets ?? []))].sort();
  const variables = records
    .flatMap((record) => Object.entries(record.variables ?? {}))
    .filter(([name]) => !secrets.includes(name));
  return {
    ...(variables.length === 0 ? {} : { variables: Object.fromEntries(variables) }),
    ...(secrets.length === 0 ? {} : { secrets }),
  };
}

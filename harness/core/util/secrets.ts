/** Separates the environment variables that a report may show from secrets. When in doubt, a variable is a secret. */
import type { Provenance } from '../model/types.ts';
import { isSecretName, secretsInVariable } from '../secrets/classify.ts';
import type { Secrets } from '../secrets/secrets.ts';

type Environment = Readonly<Record<string, string | undefined>>;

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
  environment: Environment,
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
      (isUsedAs(name, 'secret') ||
        isSecretName(name) ||
        (!isUsedAs(name, 'image') && secretsInVariable(name, value).length > 0)),
  );
  const containsSecret = (value: string) => known.some(([, secret]) => secret.length >= 6 && value.includes(secret));
  const secrets = entries.filter((entry) => known.includes(entry) || containsSecret(entry[1])).map(([name]) => name);
  const variables = entries.filter(([name]) => !secrets.includes(name));
  return {
    ...(variables.length === 0 ? {} : { variables: Object.fromEntries(variables) }),
    ...(secrets.length === 0 ? {} : { secrets }),
  };
}

/** @param listed the variables that `recordVariables` found to be secrets, perhaps only by their use */
export function learnVariables(secrets: Secrets, environment: Environment, listed: readonly string[] = []): void {
  for (const name of Object.keys(environment).sort()) {
    const value = environment[name] ?? '';
    // The path of a key is needed to understand an error about it.
    const found = /^\.{0,2}\/[a-z]+(\/|$)|^\/Users\//.test(value) ? [] : secretsInVariable(name, value);
    for (const secret of found.length === 0 && listed.includes(name) ? [value] : found) secrets.learn(secret, name);
  }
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

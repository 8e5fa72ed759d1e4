/** Decides which environment variables a report may show. A value is recorded only if it cannot be a secret. */
import type { RecordedVariables } from '../model/types.ts';
import { isSecretName, isSwitch, secretsInVariable } from '../secrets/classify.ts';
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

/** The used variables that `environment` sets: the values of switches and image names, and the names of all others. */
export function recordVariables(uses: readonly VariableUse[], environment: Environment): RecordedVariables {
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
  const others = entries.filter(([name]) => !secrets.includes(name));
  const variables = others.filter(([name, value]) => isSwitch(value) || isUsedAs(name, 'image'));
  const unrecorded = others.filter((entry) => !variables.includes(entry)).map(([name]) => name);
  return recordOf(variables, secrets, unrecorded);
}

/** Adds the values of the used variables that the config calls public. */
export function withPublicValues(
  { variables = {}, secrets = [], unrecorded = [] }: RecordedVariables,
  publicNames: readonly string[],
  environment: Environment,
): RecordedVariables {
  const isPublic = (name: string): boolean => publicNames.includes(name);
  const added = [...secrets, ...unrecorded].filter(isPublic).map((name) => [name, environment[name] ?? ''] as const);
  return recordOf(
    [...Object.entries(variables), ...added],
    secrets.filter((name) => !isPublic(name)),
    unrecorded.filter((name) => !isPublic(name)),
  );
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
export function mergeVariables(records: readonly RecordedVariables[]): RecordedVariables {
  const secrets = [...new Set(records.flatMap((record) => record.secrets ?? []))].sort();
  const variables = records
    .flatMap((record) => Object.entries(record.variables ?? {}))
    .filter(([name]) => !secrets.includes(name));
  const unrecorded = [...new Set(records.flatMap((record) => record.unrecorded ?? []))]
    .filter((name) => !secrets.includes(name) && !variables.some(([recorded]) => recorded === name))
    .sort();
  return recordOf(variables, secrets, unrecorded);
}

function recordOf(
  variables: readonly (readonly [string, string])[],
  secrets: readonly string[],
  unrecorded: readonly string[],
): RecordedVariables {
  return {
    ...(variables.length === 0 ? {} : { variables: Object.fromEntries(variables) }),
    ...(secrets.length === 0 ? {} : { secrets }),
    ...(unrecorded.length === 0 ? {} : { unrecorded }),
  };
}

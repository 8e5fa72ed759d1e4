/** Finds the environment variables that Compose files read, so that a replay can set them again. Neither resolver reports them. */
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { isSecretName } from '../../core/secrets/classify.ts';
import type { VariableUse } from '../../core/util/secrets.ts';
import { interpolate } from './resolve/built-in/variables.ts';
import { isMapping } from './resolve/request.ts';

const composeSettings = [
  'COMPOSE_FILE',
  'COMPOSE_PATH_SEPARATOR',
  'COMPOSE_PROFILES',
  'COMPOSE_PROJECT_NAME',
  'COMPOSE_ENV_FILES',
  'COMPOSE_DISABLE_ENV_FILE',
];

/** Follows `include`, `extends` and `env_file`. The files must have been resolved without an error. */
export function variableUses(
  files: readonly string[],
  envFiles: readonly string[],
  environment: NodeJS.ProcessEnv,
): VariableUse[] {
  const uses: VariableUse[] = composeSettings.map((name) => ({ name, as: 'image' }));
  const seen = new Set<string>();
  const textOnce = (file: string): string => (seen.has(file) ? '' : readOptional(file, seen));

  const scanEnvFile = (file: string): void => {
    for (const line of textOnce(file).split('\n')) {
      if (!/^\s*(#|$)/.test(line)) uses.push(...usesInAssignment(line.trim().replace(/^export\s+/, '')));
    }
  };
  const scanFile = (file: string, folder: string): void => {
    const text = textOnce(file);
    try {
      for (const document of parseAllDocuments(text, { schema: 'failsafe', merge: true, logLevel: 'silent' })) {
        scan(document.toJS({ maxAliasCount: -1 }), [], folder);
      }
    } catch {
      // Compose accepts some YAML that this parser does not.
      uses.push(...text.split('\n').flatMap((line) => usesIn(line, '')));
    }
  };
  const follow = (text: string, path: readonly string[], folder: string): void => {
    const file = (): string =>
      resolve(
        folder,
        interpolate(text, (name) => environment[name]),
      );
    if (path.includes('env_file')) scanEnvFile(file());
    else if (path[0] === 'include' || path.slice(-2).join('.') === 'extends.file') {
      scanFile(file(), dirname(file()));
      if (path[0] === 'include') scanEnvFile(join(dirname(file()), '.env'));
    }
  };
  const scan = (value: unknown, path: readonly string[], folder: string, before = ''): void => {
    const [key = '', parent] = path.toReversed();
    // A replay uses the image that exists. What an extension holds is found where it is used.
    if ((key === 'build' && path.length === 3) || (path.length === 1 && key.startsWith('x-'))) return;
    if (Array.isArray(value)) {
      for (const [index, item] of value.entries()) scan(item, path, folder, `${String(value[index - 1] ?? '')} `);
    } else if (isMapping(value)) {
      for (const [name, item] of Object.entries(value)) scan(item, [...path, name], folder);
    } else if (parent === 'environment' && (value === null || ['', '~', 'null'].includes(String(value)))) {
      uses.push({ name: key });
    } else if (typeof value === 'string') {
      const isSecret = path[0] === 'secrets' || (parent === 'environment' && isSecretName(key));
      const found = key === 'environment' ? usesInAssignment(value) : usesIn(value, before);
      const as = isSecret ? 'secret' : key === 'image' ? 'image' : undefined;
      uses.push(...found.map((use) => (as === undefined ? use : ({ ...use, as } as const))));
      try {
        follow(value, path, folder);
      } catch {
        // The path needs a variable from an env file. The run does not depend on finding it.
      }
    }
  };

  const folder = dirname(files[0] ?? '');
  const named = environment.COMPOSE_ENV_FILES?.split(',') ?? ['.env'];
  for (const file of envFiles.length > 0 ? envFiles : named) scanEnvFile(resolve(folder, file));
  for (const file of files) scanFile(file, folder);
  return uses;
}

/** `NAME=text`, or a bare `NAME`, which takes its value from the environment. */
function usesInAssignment(line: string): VariableUse[] {
  const [, name = '', text] = /^([^=]*)(?:=(.*))?$/s.exec(line) ?? [];
  if (text === undefined && !name.includes('$')) return [{ name }];
  return usesIn(line, '').map((use) => (isSecretName(name) ? { ...use, as: 'secret' } : use));
}

/** @param before the previous item of a list, which may be a flag such as `--password` */
function usesIn(text: string, before: string): VariableUse[] {
  // The references of `${A:-${B}}` stand in the same place, so what precedes the outermost one decides.
  const outermost = /\$\$|\$[a-z_]\w*|\$\{(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*\}/gi;
  return [...text.matchAll(outermost)].flatMap(({ 0: reference, index }) => {
    const [left, right] = [before + text.slice(0, index), text.slice(index + reference.length)];
    const label = /([\w.-]+)["']?[=:\s]+["']?$/.exec(left)?.[1] ?? '';
    const isInCredentials = /:\S*$/.test(left) && /^[^\s/]*@(?!sha256:)/.test(right);
    const isSecret = isInCredentials || isSecretName(label) || /(^|\s)-[ap]\s*$/.test(left);
    return [...reference.matchAll(/\$\$|\$\{?([a-z_]\w*)/gi)].flatMap(([, name]) =>
      name === undefined ? [] : [isSecret ? ({ name, as: 'secret' } as const) : { name }],
    );
  });
}

/** Empty for a file that is optional, remote or not a file at all. */
function readOptional(file: string, seen: Set<string>): string {
  seen.add(file);
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** Finds the files that `docker compose` would read in a folder. */
import { existsSync, statSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { HarnessError } from '../../core/util/errors.ts';
import { loadVariables } from './resolve/built-in/load.ts';

/** The arguments of `composeFile`. */
export interface ComposeFiles {
  readonly files: readonly string[];
  readonly envFiles?: readonly string[];
  readonly overrideFile?: false;
}

const usualNames = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

/** @throws HarnessError if `COMPOSE_FILE`, from the environment or from `.env`, names a file that does not exist */
export function findComposeFiles(folder: string, environment: NodeJS.ProcessEnv): ComposeFiles | undefined {
  const given = Object.entries(environment).filter((entry): entry is [string, string] => entry[1] !== undefined);
  const namedEnvFiles = pathsIn(folder, environment.COMPOSE_ENV_FILES, ',');
  const readsDotEnv = namedEnvFiles.length === 0 && !/^(1|t|true)$/i.test(environment.COMPOSE_DISABLE_ENV_FILE ?? '');
  // A mistake in an env file is reported when the project is resolved.
  const context = { path: '', folder, variables: new Map(given), problems: new Set<string>() };
  const variables = readsDotEnv || namedEnvFiles.length > 0 ? loadVariables(namedEnvFiles, context) : context.variables;
  const files = pathsIn(folder, variables.get('COMPOSE_FILE'), variables.get('COMPOSE_PATH_SEPARATOR') || delimiter);
  const [first] = files;
  if (first === undefined) return usualFilesIn(folder);
  const missing = files.find((file) => !existsSync(file));
  if (missing !== undefined) {
    const message = `COMPOSE_FILE names \`${missing}\`, which does not exist.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Correct it, or name the file with --compose.' });
  }
  if (dirname(first) === folder) return { files, overrideFile: false };
  // Compose reads both, and that of the working directory wins.
  const dotEnvs = [dirname(first), folder].map((one) => join(one, '.env')).filter(isFile);
  return { files, overrideFile: false, envFiles: readsDotEnv ? dotEnvs : namedEnvFiles };
}

function usualFilesIn(folder: string): ComposeFiles | undefined {
  const usual = usualNames.map((name) => resolve(folder, name)).find(existsSync);
  return usual === undefined
    ? undefined
    : { files: [usual, usual.replace(/\.ya?ml$/, '.override$&')].filter(existsSync) };
}

const pathsIn = (folder: string, list: string | undefined, separator: string): string[] =>
  (list ?? '')
    .split(separator)
    .filter(Boolean)
    .map((path) => resolve(folder, path));

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Resolves Compose files into one project: with Docker Compose if it is installed, otherwise with the built-in reader. */

import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { HarnessError } from '#harness/core/util/errors';
import { tooDeep } from '#harness/core/util/input-limits';
import { isTooDeep } from '../yaml-depth.ts';
import { resolveBuiltIn } from './built-in/project.ts';
import { findCompose, projectFlags, resolveWithCompose } from './docker-compose.ts';
import { INSTALL_COMPOSE, type Resolution } from './request.ts';

export interface ResolveOptions {
  /** The profiles to enable, like `--profile`. Default: those in `COMPOSE_PROFILES`. */
  readonly profiles?: readonly string[];
  /** Absolute paths, like `--env-file`. Default: `.env` beside the first Compose file. */
  readonly envFiles?: readonly string[];
  /** See `ComposeOptions`. */
  readonly overrideFile?: boolean;
  /** Used instead of `process.env`, including for `PATH`, `PITCHPOLE_COMPOSE` and `PITCHPOLE_OFFLINE`. */
  readonly environment?: NodeJS.ProcessEnv;
  /** Default: `compose` if Docker Compose is installed and `PITCHPOLE_COMPOSE` is not `built-in`. */
  readonly resolver?: 'compose' | 'built-in';
}

export interface ResolvedProject extends Resolution {
  /** The files that were merged, including an override file that was found beside the first. */
  readonly files: readonly string[];
  readonly resolver: 'compose' | 'built-in';
  /** The flags that select this project in Docker Compose. */
  readonly flags: readonly string[];
}

const DEFAULT_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
/** In Compose's order of preference. It uses the first that exists, whatever the main file is called. */
const OVERRIDE_NAMES = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/**
 * @param files absolute paths, merged in order. A single file with a default name brings the override file beside it.
 * @throws HarnessError `bad-usage` if the project is invalid, or if it needs Docker Compose and that is not installed
 */
export function resolveProject(files: readonly string[], options: ResolveOptions = {}): ResolvedProject {
  const { profiles = [], envFiles = [], overrideFile, environment = process.env } = options;
  const [first] = files;
  const missing = files.find((file) => !isFile(file));
  if (first === undefined || missing !== undefined) {
    const message =
      missing === undefined ? 'No Compose file was given.' : `There is no Compose file at \`${missing}\`.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Give the path of a file such as compose.yaml.' });
  }
  const folder = dirname(first);
  const request = {
    files: filesToMerge(files, overrideFile),
    folder,
    profiles,
    envFiles,
    environment,
  };
  const flags = projectFlags(request);
  request.files.forEach(refuseUnusable);

  const resolver = options.resolver ?? (environment.PITCHPOLE_COMPOSE === 'built-in' ? 'built-in' : undefined);
  const compose = resolver === 'built-in' ? undefined : findCompose(environment);
  if (compose !== undefined)
    return { ...resolveWithCompose(compose, request), files: request.files, resolver: 'compose', flags };
  if (resolver === 'compose') {
    throw new HarnessError({ code: 'bad-usage', message: 'Docker Compose is not installed.', hint: INSTALL_COMPOSE });
  }
  return { ...resolveBuiltIn(request), files: request.files, resolver: 'built-in', flags };
}

function refuseUnusable(file: string): void {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    // The resolver says why.
    return;
  }
  if (/^apiVersion:/m.test(text) && /^kind:/m.test(text)) {
    const message = `\`${file}\` is a Kubernetes manifest, which pitchpole cannot run.`;
    throw new HarnessError({
      code: 'bad-usage',
      message,
      hint: 'Give a Compose file with the same images and settings.',
    });
  }
  // Docker Compose would accept more than the code that reads its output.
  if (!isTooDeep(text)) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `The Compose file \`${file}\` ${tooDeep}.`,
    hint: 'Nest it less.',
  });
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** A single file with a default name brings the override file beside it. */
export function filesToMerge(files: readonly string[], overrideFile = true): readonly string[] {
  const [first = ''] = files;
  const isDefault = files.length === 1 && DEFAULT_NAMES.includes(basename(first));
  if (!isDefault || !overrideFile) return files;
  const override = OVERRIDE_NAMES.map((name) => join(dirname(first), name)).find(isFile);
  return override === undefined ? files : [first, override];
}

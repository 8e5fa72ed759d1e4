/**
 * Finds, loads and validates `pitchpole.config.ts`. It is loaded with jiti, so TypeScript needs no build step.
 */

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Jiti, JitiOptions, TransformResult } from 'jiti';
import { entryPoints } from '../../harness/core/util/entry-points.ts';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import { isObject } from '../../harness/service/json.ts';
import { withLateBinding } from '../../harness/worlds/common/late-binding.ts';
import { forgetModules, noteModule, notingModules } from '../fresh-modules.ts';
import type { ConfigInput } from './define-config.ts';
import { knownFailure } from './keys/config.ts';
import { applyOfflineKey } from './offline.ts';
import { table } from './table.ts';
import { suggestion } from './values.ts';

const fileNames = ['pitchpole.config.ts', 'pitchpole.config.mts', 'pitchpole.config.js', 'pitchpole.config.mjs'];
const definitionKeys = ['targets', 'workloads', 'nemeses'] as const;
const requiredTargetKeys = ['worlds', 'roles', 'defaultNodes', 'reference', 'clients', 'patterns'] as const;

/** Returns the path given with `--config`, or else that of the config file in `folder`, if there is one. */
export function findConfig(folder: string, configOption?: string): string | undefined {
  const inFolder = fileNames.map((name) => resolve(folder, name)).find((file) => existsSync(file));
  if (configOption === undefined) return inFolder;
  const file = resolve(folder, configOption);
  if (existsSync(file)) return file;
  throw new HarnessError({
    code: 'bad-usage',
    message: `There is no config file \`${configOption}\`.`,
    hint: `Correct the path, or remove --config${inFolder === undefined ? '' : ` to use \`${inFolder}\``}.`,
  });
}

let loader: Promise<Jiti> | undefined;

export async function loadConfig(file: string): Promise<ConfigInput> {
  loader ??= createLoader();
  const jiti = await loader;
  let config: unknown;
  try {
    config = await notingModules(() => withLateBinding(() => jiti.import(file, { default: true })));
  } catch (cause) {
    // The corrected file must be compiled again.
    loader = undefined;
    throw new HarnessError({
      code: 'bad-usage',
      message: `The config file \`${file}\` cannot be loaded (${errorMessage(cause).split('\n')[0]}).`,
      hint: cause instanceof HarnessError ? cause.hint : 'Correct the file, or choose another one with --config.',
      cause,
    });
  }
  validate(config, file);
  applyOfflineKey(config.offline);
  return config;
}

/** Evaluates the file again, and all modules that it or a simulated client has loaded. */
export function reloadConfig(file: string): Promise<ConfigInput> {
  forgetModules();
  return loadConfig(file);
}

/** A simulated service's config is loaded again for each run, so each file is compiled only once. A later edit does not change a search. */
async function createLoader(): Promise<Jiti> {
  const { createJiti } = await import('jiti');
  // A config may hold passwords, and jiti would leave a copy of each file that it compiles where anyone can read it.
  const withoutCopies = { fsCache: false, esmEvalTempFile: false };
  const compile = createJiti(import.meta.url, withoutCopies).options.transform as NonNullable<JitiOptions['transform']>;
  const compiled = new Map<string, TransformResult>();
  return createJiti(import.meta.url, {
    alias: packageAliases(),
    virtualModules: await loadedSources(),
    moduleCache: true,
    ...withoutCopies,
    transform(options) {
      const { filename = '', async } = options;
      const key = `${filename} ${async}`;
      const result = compiled.get(key) ?? compile(options);
      if (result.error === undefined) compiled.set(key, result);
      noteModule(filename);
      return result;
    },
  });
}

/** Maps every subpath of this package to its file. */
function packageAliases(): Record<string, string> {
  const { resolve } = createRequire(import.meta.url);
  const checkers = ['pitchpole/porcupine-ts', 'pitchpole/porcupine-ts/workers', 'pitchpole/elle-ts'];
  return Object.fromEntries([
    ...Object.entries(entryPoints).map(([name, url]) => [name, fileURLToPath(url)]),
    ...checkers.map((name) => [name, resolve(name)]),
  ]);
}

/** Without a build, jiti would compile all of pitchpole again for each config. It gets the modules that are running instead. */
async function loadedSources(): Promise<Record<string, unknown>> {
  const sources = Object.entries(entryPoints).filter(([, url]) => url.pathname.endsWith('.ts'));
  return Object.fromEntries(await Promise.all(sources.map(async ([name, url]) => [name, await import(url.href)])));
}

function validate(config: unknown, file: string): asserts config is ConfigInput {
  const invalid = (problem: string, hint: string): HarnessError =>
    new HarnessError({ code: 'bad-usage', message: `The config file \`${file}\` ${problem}.`, hint });
  if (typeof config !== 'object' || config === null || Array.isArray(config)) {
    throw invalid('does not export a config as its default', 'Write `export default defineConfig({ … })`.');
  }
  const keys = [...definitionKeys, 'builtIn', 'publicVariables', 'knownFailures', ...Object.keys(table)];
  const unknown = Object.keys(config).find((key) => !keys.includes(key));
  if (unknown !== undefined) {
    throw invalid(`has an unknown key \`${unknown}\``, suggestion(unknown, keys, `Valid keys: ${keys.join(', ')}.`));
  }
  const fields = config as ConfigInput;
  if (!['boolean', 'undefined'].includes(typeof fields.builtIn)) {
    throw invalid('has a `builtIn` that is not a boolean', 'Write `builtIn: false`, or remove the key.');
  }
  const names: unknown = fields.publicVariables ?? [];
  if (!Array.isArray(names) || !names.every((name) => typeof name === 'string' && /^\w+$/.test(name))) {
    throw invalid('has `publicVariables` that are not a list of names', "Write `publicVariables: ['MODE']`.");
  }
  const known: unknown = fields.knownFailures ?? [];
  if (!Array.isArray(known) || !known.every(isObject)) {
    throw invalid(
      'has `knownFailures` that are not a list of objects',
      "Write `[{ pattern: 'shop/kill', until: '2027-12-31' }]`.",
    );
  }
  knownFailure(known, 'knownFailures');
  for (const key of definitionKeys) {
    const list: unknown = fields[key];
    if (list === undefined || (Array.isArray(list) && list.every(hasName))) continue;
    throw invalid(
      `has \`${key}\` that are not a list of named objects`,
      'List the results of the `define…` functions.',
    );
  }
  for (const target of fields.targets ?? []) {
    const missing = requiredTargetKeys.find((key) => !(key in target));
    if (missing === undefined) continue;
    throw invalid(`has a target \`${target.name}\` without \`${missing}\``, 'Add the field. See the type `Target`.');
  }
}

const hasName = (item: unknown): boolean =>
  typeof item === 'object' && item !== null && 'name' in item && typeof item.name === 'string';

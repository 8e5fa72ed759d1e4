/**
 * Finds and reads `pitchpole.config.ts`. It is loaded through jiti, so TypeScript needs no build; `import 'pitchpole'`
 * inside it means this very package, whatever is installed beside the file.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Config } from '../../harness/config.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { table } from './options.ts';
import type { Row } from './row.ts';
import { suggestion } from './values.ts';

const names = ['pitchpole.config.ts', 'pitchpole.config.mts', 'pitchpole.config.js', 'pitchpole.config.mjs'];
const brought = ['targets', 'workloads', 'nemeses'] as const;

/** The config file's path: the one that was asked for, else one in `folder`, else undefined. */
export function findConfig(folder: string, asked?: string): string | undefined {
  const here = names.map((name) => resolve(folder, name)).find((file) => existsSync(file));
  if (asked !== undefined) {
    const file = resolve(folder, asked);
    if (existsSync(file)) return file;
    throw new HarnessError({
      code: 'bad-usage',
      message: `There is no config file \`${asked}\`.`,
      hint:
        here === undefined
          ? 'Give --config the path of a file, or leave it out.'
          : `Leave --config out: \`${here}\` is read then.`,
    });
  }
  return here;
}

export async function loadConfig(file: string): Promise<Config> {
  const { createJiti } = await import('jiti');
  const jiti = createJiti(import.meta.url, { alias: ownNames(), moduleCache: true });
  let config: unknown;
  try {
    config = await jiti.import(file, { default: true });
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message.split('\n')[0] : String(cause);
    throw new HarnessError({
      code: 'bad-usage',
      message: `The config file \`${file}\` cannot be loaded (${reason}).`,
      hint: 'Correct the file, or name another one with --config.',
      cause,
    });
  }
  check(config, file);
  return config;
}

/** Every name that this package exports, with its file. */
function ownNames(): Record<string, string> {
  const main = fileURLToPath(
    new URL(import.meta.url.endsWith('.ts') ? '../../api/index.ts' : '../../api/index.js', import.meta.url),
  );
  const { resolve } = createRequire(import.meta.url);
  const checkers = ['pitchpole/porcupine-ts', 'pitchpole/porcupine-ts/workers', 'pitchpole/elle-ts'];
  return { pitchpole: main, ...Object.fromEntries(checkers.map((name) => [name, resolve(name)])) };
}

function check(config: unknown, file: string): asserts config is Config {
  if (typeof config !== 'object' || config === null || Array.isArray(config))
    throw wrong(file, 'does not export a config as its default', 'Write `export default defineConfig({ … })`.');
  const known = [...brought, 'builtIn', 'knownFailures', ...Object.keys(table)];
  const former = Object.values(table).map((row) => (row as Row<unknown>).former);
  for (const key of Object.keys(config)) {
    if (known.includes(key) || former.includes(key)) continue;
    throw wrong(
      file,
      `has a key \`${key}\` that means nothing`,
      suggestion(key, known, `It may have ${known.join(', ')}.`),
    );
  }
  if (!['boolean', 'undefined'].includes(typeof (config as Config).builtIn)) {
    throw wrong(file, 'has a `builtIn` that is neither true nor false', 'Write `builtIn: false`, or leave it out.');
  }
  for (const kind of brought) {
    const list = (config as Record<string, unknown>)[kind];
    if (list === undefined) continue;
    const wellFormed =
      Array.isArray(list) &&
      list.every(
        (item: unknown) => typeof item === 'object' && item !== null && 'name' in item && typeof item.name === 'string',
      );
    if (!wellFormed)
      throw wrong(
        file,
        `has \`${kind}\` that are not a list of named objects`,
        'Give a list of what `define…` returned.',
      );
  }
  for (const target of (config as Config).targets ?? []) checkTarget(target, file);
}

/** Without these nothing can be done with a target, not even list it. */
const needed = ['worlds', 'roles', 'defaultNodes', 'reference', 'clients', 'patterns'] as const;

function checkTarget(target: { readonly name: string }, file: string): void {
  const lacking = needed.find((key) => !(key in target));
  if (lacking === undefined) return;
  throw wrong(file, `has a target \`${target.name}\` without \`${lacking}\``, 'Every target has that: see `Target`.');
}

const wrong = (file: string, what: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `The config file \`${file}\` ${what}.`, hint });

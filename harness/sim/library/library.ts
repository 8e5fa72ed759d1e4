/**
 * A library of npm as part of a node in the simulator: what it takes from its surroundings (clock, timers, randomness) are
 * parameters of its bundle, and the node's `Environment` stands behind them. So a circuit breaker that waits for ten seconds
 * waits for ten simulated ones, and one seed gives the same bytes.
 *
 * It is evaluated anew for each process, since a crash has to throw its state away.
 */
import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import type { Environment } from '../../core/model/node.ts';
import { HarnessError, messageOf } from '../../core/util/errors.ts';
import { outside } from '../guard.ts';
import { surroundingsOf } from './globals.ts';

const own = createRequire(import.meta.url);

type Bundle = (...parameters: unknown[]) => void;

/** By folder and name. */
const bundles = new Map<string, Bundle>();

/**
 * Gives what `require(name)` would give, for the process whose environment this is; call it in the node's factory.
 *
 * @param name a package, or a file as `./breaker.js`
 * @param from the address of the module that asks (`import.meta.url`): packages are looked for from there
 * @throws HarnessError where it cannot be loaded, or reaches for something that no seed can reproduce, such as a socket
 */
export function loadLibrary<T>(name: string, environment: Environment, from: string): T {
  const { globals, require } = surroundingsOf(name, environment, createRequire(from));
  const bundle = bundleOf(name, from, Object.keys(globals));
  const module = { exports: {} as T };
  bundle(module, module.exports, require, ...Object.values(globals));
  return module.exports;
}

function bundleOf(name: string, from: string, parameters: readonly string[]): Bundle {
  const key = `${from} ${name}`;
  const known = bundles.get(key);
  if (known !== undefined) return known;
  // To read files and start a process is the harness's work, although a node has asked for it.
  const code = outside(() => textOf(name, from));
  const bundle = compileFunction(code, ['module', 'exports', 'require', ...parameters], {
    filename: `${name} (bundled)`,
  });
  bundles.set(key, bundle as Bundle);
  return bundle as Bundle;
}

function textOf(name: string, from: string): string {
  const { buildSync } = own('esbuild') as typeof import('esbuild');
  const { fileURLToPath } = own('node:url') as typeof import('node:url');
  try {
    const { outputFiles } = buildSync({
      stdin: {
        contents: `module.exports = require(${JSON.stringify(name)})`,
        resolveDir: fileURLToPath(new URL('.', from)),
      },
      ...{ bundle: true, platform: 'node', target: 'node20', format: 'cjs', write: false, logLevel: 'silent' },
    });
    return outputFiles[0]?.text ?? '';
  } catch (error) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The library \`${name}\` cannot be bundled: ${messageOf(error).split('\n').slice(0, 2).join(' ')}`,
      hint: 'Install it in the project whose node asks for it, and give `import.meta.url` as the third argument.',
    });
  }
}

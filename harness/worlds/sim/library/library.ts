/**
 * Runs an npm library inside a simulated node. The library is bundled into a function whose parameters shadow the
 * clock, timers and randomness with those of the node's `Environment`. A circuit breaker that waits 10 s therefore
 * waits 10 simulated seconds, and runs stay reproducible.
 *
 * The bundle is evaluated once per process, so that a crash discards the library's state.
 */
import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import type { Environment } from '#harness/core/model/node';
import { HarnessError, messageWithHint } from '#harness/core/util/errors';
import { outside } from '../guard.ts';
import { createLibraryScope } from './globals.ts';

const requireHere = createRequire(import.meta.url);

type Bundle = (...parameters: unknown[]) => void;

/** Keyed by importing module and library name. */
const bundles = new Map<string, Bundle>();

/**
 * Like `require(name)`, but binds the library to a node's environment. Call it in the node's factory.
 *
 * @param name A package name, or a relative path such as `./breaker.js`.
 * @param from The URL to resolve `name` from, usually `import.meta.url`.
 * @throws HarnessError if the library cannot be bundled or uses something nondeterministic, such as a socket.
 */
export function loadLibrary<T>(name: string, environment: Environment, from: string): T {
  const { globals, require } = createLibraryScope(name, environment, createRequire(from));
  const bundle = bundleOf(name, from, Object.keys(globals));
  const module = { exports: {} as T };
  bundle(module, module.exports, require, ...Object.values(globals));
  return module.exports;
}

function bundleOf(name: string, from: string, parameters: readonly string[]): Bundle {
  const key = `${from} ${name}`;
  const cached = bundles.get(key);
  if (cached !== undefined) return cached;
  // Bundling is harness code, although a node triggered it.
  const code = outside(() => bundleSource(name, from));
  const bundle = compileFunction(code, ['module', 'exports', 'require', ...parameters], {
    filename: `${name} (bundled)`,
  });
  bundles.set(key, bundle as Bundle);
  return bundle as Bundle;
}

function bundleSource(name: string, from: string): string {
  const { buildSync } = requireHere('esbuild') as typeof import('esbuild');
  const { fileURLToPath } = requireHere('node:url') as typeof import('node:url');
  try {
    const { outputFiles } = buildSync({
      stdin: {
        contents: `module.exports = require(${JSON.stringify(name)})`,
        resolveDir: fileURLToPath(new URL('.', from)),
      },
      bundle: true,
      platform: 'node',
      target: 'node26',
      format: 'cjs',
      write: false,
      logLevel: 'silent',
    });
    return outputFiles[0]?.text ?? '';
  } catch (error) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The library \`${name}\` cannot be bundled: ${messageWithHint(error).split('\n').slice(0, 2).join(' ')}`,
      hint: 'Install it in the project that defines the node, and pass `import.meta.url` as the third argument.',
    });
  }
}

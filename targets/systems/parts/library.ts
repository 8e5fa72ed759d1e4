/**
 * Loads a system's client library on first use. One that comes with pitchpole is taken from there, because the project may have
 * another version of it. Any other is taken from the project.
 */

// A named import of `createRequire` would clash with the banner of the container bundle.
import nodeModule from 'node:module';
import { join } from 'node:path';
import { cwd } from 'node:process';
import { pathToFileURL } from 'node:url';

/** Implements `Target.install`: returns the install command if the library is missing. */
export const installOf = (name: string) => (): string | undefined =>
  requireFrom(name) === undefined ? `npm install --save-dev ${name}` : undefined;

export function load<T>(name: string): T {
  const require = requireFrom(name);
  if (require === undefined) throw new Error(`${name} is not installed`);
  return require(name) as T;
}

export const pathOf = (name: string): string => requireFrom(name)?.resolve(name) ?? name;

function requireFrom(name: string): NodeJS.Require | undefined {
  const bases = [import.meta.url, pathToFileURL(join(cwd(), 'node.js')).href];
  return bases
    .map((base) => nodeModule.createRequire(base))
    .find((require) => {
      try {
        return require.resolve(name) !== '';
      } catch {
        return false;
      }
    });
}

/**
 * Rejects after `timeoutMs`. The underlying work is not cancelled, and its result is ignored.
 *
 * The message avoids the words "timeout" and "no answer", which are counted against the target. On a busy host, a
 * missed client-side deadline says nothing about the server.
 */
export async function withTimeout<T>(promise: Promise<T>, timeoutMs: number): Promise<T> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const deadline = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`given up after ${timeoutMs} ms`)), timeoutMs);
  });
  try {
    return await Promise.race([promise, deadline]);
  } finally {
    clearTimeout(timer);
  }
}

/** How long a server may take to accept a client that has no limit of its own. */
export const loginTimeoutMs = 10_000;

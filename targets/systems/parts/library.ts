/**
 * A system's own client library. It is not among our dependencies: it is found in the project in whose folder pitchpole runs, else beside
 * pitchpole itself, and loaded when a run first needs it.
 */

// Not `createRequire` by its name: the program of the containers, which knows all targets, begins with that one already.
import nodeModule from 'node:module';
import { join } from 'node:path';
import { cwd } from 'node:process';
import { pathToFileURL } from 'node:url';

/** `Target.install`: the command that installs the library where it is missing. */
export const installOf = (name: string, version?: string) => (): string | undefined =>
  requireFrom(name) === undefined
    ? `npm install --save-dev ${name}${version === undefined ? '' : `@${version}`}`
    : undefined;

export function load<T>(name: string): T {
  const require = requireFrom(name);
  if (require === undefined) throw new Error(`${name} is not installed`);
  return require(name) as T;
}

function requireFrom(name: string): NodeJS.Require | undefined {
  const places = [pathToFileURL(join(cwd(), 'node.js')).href, import.meta.url];
  return places
    .map((place) => nodeModule.createRequire(place))
    .find((require) => {
      try {
        return require.resolve(name) !== '';
      } catch {
        return false;
      }
    });
}

/**
 * Rejects when the time is over; what it waited for goes on, and nobody hears of it. The error speaks of us and not of the server: on a
 * busy machine it proves nothing against it.
 */
export async function inTime<T>(promise: Promise<T>, timeoutMs: number): Promise<T> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`given up after ${timeoutMs} ms`)), timeoutMs);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}

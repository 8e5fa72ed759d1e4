/**
 * A driver often keeps a function such as `setImmediate` when it is imported, which is before any simulation exists. So while a
 * config file loads, such functions are replaced by ones that look up the simulated function at each call of a simulated client.
 */
import { createRequire, syncBuiltinESMExports } from 'node:module';

type Callable = (...parameters: unknown[]) => unknown;
type Holder = Record<string, Callable>;

const requireHere = createRequire(import.meta.url);

export const timerFunctions = [
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'clearImmediate',
];
export const timerPromises = ['setTimeout', 'setImmediate', 'setInterval'];
export const cryptoFunctions = [
  'randomUUID',
  'randomBytes',
  'randomInt',
  'randomFill',
  'randomFillSync',
  'pbkdf2',
  'scrypt',
];
/** These take a path, and have a form with a callback, one with a promise and a synchronous one. */
export const pathFunctions = ['access', 'lstat', 'readdir', 'readFile', 'readlink', 'realpath', 'stat'];

let isSimulated = (): boolean => false;
const originals = new WeakMap<object, Callable>();

/** @param test says whether the code that is running is that of a simulated client */
export function bindLateWhile(test: () => boolean): void {
  isSimulated = test;
}

export const isInSimulatedClient = (): boolean => isSimulated();

/** For pitchpole's own code, which may be loaded by a config file too, and must keep the real function. */
export const boundEarly = <F extends object>(kept: F): F => (originals.get(kept) as F | undefined) ?? kept;

export async function withLateBinding<T>(load: () => Promise<T>): Promise<T> {
  // These keep the timers too, and must have the same ones whether or not the config is the first to import them.
  requireHere('node:http');
  const fs = requireHere('node:fs');
  const places: readonly [object, readonly string[]][] = [
    [globalThis, timerFunctions],
    [requireHere('node:timers'), timerFunctions],
    [requireHere('node:timers/promises'), timerPromises],
    [requireHere('node:crypto'), cryptoFunctions],
    [fs, pathFunctions],
    [fs.promises, pathFunctions],
    [Date, ['now']],
    [Math, ['random']],
    [process, ['hrtime']],
  ];
  const undoSteps = places.flatMap(([holder, names]) => names.map((name) => bindLate(holder as Holder, name)));
  // Named imports of built-in modules do not follow a change by themselves.
  syncBuiltinESMExports();
  try {
    return await load();
  } finally {
    for (const undo of undoSteps) undo();
    syncBuiltinESMExports();
  }
}

function bindLate(holder: Holder, name: string): () => void {
  const real = holder[name] as Callable;
  const current = (): Callable => (isSimulated() && holder[name] !== bound ? (holder[name] as Callable) : real);
  const bound: Callable = new Proxy(real, {
    apply: (_, self, parameters) => Reflect.apply(current(), self, parameters),
    get: (_, key) => Reflect.get(key === 'bigint' ? current() : real, key),
  });
  originals.set(bound, real);
  holder[name] = bound;
  return () => {
    if (holder[name] === bound) holder[name] = real;
  };
}

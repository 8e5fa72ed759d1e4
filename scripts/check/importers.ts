/** Finds the direct users of each file: those that import it, or name it by a relative path, as in `new URL('./server.mjs', …)`. */
import { posix } from 'node:path';

export type Importers = ReadonlyMap<string, readonly string[]>;

/** An import of types cannot change what a test does, and the type check covers it. */
const typeImports = /^(?:import|export) type [^;]*;/gm;
const paths = /['"](\.\.?\/[\w./-]+|#[\w./-]+)['"]/g;

export function importersIn(files: readonly string[], read: (file: string) => string): Importers {
  const importers = new Map<string, string[]>();
  for (const file of files.filter((name) => /\.(ts|mjs)$/.test(name))) {
    const named = [...read(file).replace(typeImports, '').matchAll(paths)].map(([, path = '']) =>
      path.startsWith('#') ? `${path.slice(1)}.ts` : posix.join(posix.dirname(file), path),
    );
    for (const target of new Set(named)) importers.set(target, [...(importers.get(target) ?? []), file]);
  }
  return importers;
}

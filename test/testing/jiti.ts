/**
 * Stands in for `jiti` under Vitest. A config file that imports `pitchpole` gets the modules that are already loaded, as it does in the
 * built package. Otherwise jiti would compile and load all sources a second time.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type * as Jiti from 'jiti';
import { entryPoints } from '../../harness/core/util/entry-points.ts';

const real: typeof Jiti = createRequire(import.meta.url)('jiti');

export const createJiti = (id: string, options: Jiti.JitiOptions): Pick<Jiti.Jiti, 'import'> => ({
  async import(file, importOptions) {
    const text = readFileSync(file, 'utf8');
    const virtualModules: Record<string, unknown> = {};
    for (const [name, url] of Object.entries(entryPoints)) {
      if (text.includes(`from '${name}'`)) virtualModules[name] = await import(url.href);
    }
    return real.createJiti(id, { ...options, virtualModules }).import(file, importOptions);
  },
});

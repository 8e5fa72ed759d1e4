/** Builds the C sources in `native/`, and loads the addon. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Build, compiled } from '../native/compile.ts';
import type { Addon } from './addon.ts';
import { containerOffer, requireConfinement, requireGlibc } from './requirements.ts';

export interface Native {
  readonly addon: Addon;
  /** Preloaded into a server that runs in lockstep. */
  readonly serverLibrary: string;
  /** Preloaded into the programs that prepare a database. */
  readonly setupLibrary: string;
}

const flags = ['-shared', '-fPIC', '-ldl', '-pthread'];

export const lockstepBuild: Build = {
  name: 'native',
  sourceRoot: fileURLToPath(new URL('./native', import.meta.url)),
  products: {
    'addon.node': { folders: ['addon', 'kernel'], flags },
    'server.so': { folders: ['server', 'kernel', 'common'], flags },
    'setup.so': { folders: ['setup', 'common'], flags },
  },
  users: 'PostgreSQL and Redis',
  alternative: containerOffer,
};

let native: Promise<Native> | undefined;

export function loadNative(): Promise<Native> {
  native ??= load();
  return native;
}

async function load(): Promise<Native> {
  const folder = await compiled(lockstepBuild, requireGlibc());
  const addon = createRequire(import.meta.url)(join(folder, 'addon.node')) as Addon;
  requireConfinement(addon.landlockVersion());
  return {
    addon,
    serverLibrary: join(folder, 'server.so'),
    setupLibrary: join(folder, 'setup.so'),
  };
}

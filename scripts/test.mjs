// Every test that a commit has to pass, one stage after the other. `npm test` runs them all; `npm test -- unit lint` only those.
import { fileURLToPath } from 'node:url';
import { node, runStages, vitest } from './stages.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

runStages({
  build: () => node('scripts/build.mjs'),
  lint: () => node('node_modules/@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '.'),
  typecheck: () => node('node_modules/typescript/bin/tsc', '-p', 'tsconfig.json'),
  knip: () => node('node_modules/knip/bin/knip.js'),
  browser: () => node('scripts/browser-needs.mjs'),
  compose: () => node('scripts/compose-needs.mjs'),
  unit: () => vitest(),
  e2e: () => vitest('--config', 'vitest.e2e.config.ts'),
  containers() {
    const needs = node('scripts/container-needs.mjs');
    return needs === 0 ? vitest('--config', 'vitest.docker.config.ts') : needs;
  },
});

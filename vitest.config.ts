import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const source = (path: string): string => fileURLToPath(new URL(`./checkers/${path}/index.ts`, import.meta.url));

// Tests run on the sources: the checkers' packages are aliased to their sources too, so that no build can be stale. Each by its
// whole name, for a name that is a text would also be taken for the beginning of a longer one.
export default defineConfig({
  resolve: {
    alias: [
      { find: /^pitchpole\/porcupine-ts$/, replacement: source('porcupine/src') },
      { find: /^pitchpole\/porcupine-ts\/workers$/, replacement: source('porcupine/src/workers') },
      { find: /^pitchpole\/elle-ts$/, replacement: source('elle/src') },
    ],
  },
  test: {
    include: ['{harness,cli,api,workloads,nemeses,checkers,targets,reports,claims,test}/**/*.test.ts'],
    exclude: ['**/dist/**', '**/node_modules/**', '**/*.docker.test.ts', '**/*.e2e.test.ts', '**/*.night.test.ts'],
    testTimeout: 30_000,
    // By itself Vitest leaves a core idle, and on a machine of two that is half of it.
    maxWorkers: '100%',
  },
});

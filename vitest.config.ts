import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const source = (path: string): string => fileURLToPath(new URL(`./checkers/${path}/index.ts`, import.meta.url));

// Unit tests run on the sources, including those of the checker packages, so they cannot use a stale build.
// The aliases are regular expressions because a string alias would also match longer names.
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
    // By default, Vitest leaves one core idle, which is half of a two-core machine.
    maxWorkers: '100%',
  },
});

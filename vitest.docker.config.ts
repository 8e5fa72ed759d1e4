import { defineConfig } from 'vitest/config';
import { plainExports } from './scripts/plain-exports.ts';
import { common, notSources, resolve } from './vitest.config.ts';

// Tests that need a Docker engine. They run one at a time, because some of them measure timing.
export default defineConfig({
  resolve,
  plugins: [plainExports],
  test: {
    ...common,
    include: ['**/*.docker.test.ts'],
    exclude: notSources,
    fileParallelism: false,
    isolate: false,
  },
});

import { defineConfig } from 'vitest/config';
import { notSources, reporters, resolve } from './vitest.config.ts';

// Tests that need a Docker engine. They run one at a time, because some of them measure timing.
export default defineConfig({
  resolve,
  test: {
    include: ['**/*.docker.test.ts'],
    exclude: notSources,
    reporters,
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 180_000,
  },
});

import { defineConfig } from 'vitest/config';
import { expect, notSources, reporters, resolve } from './vitest.config.ts';

// Tests that need a Docker engine. They run one at a time, because some of them measure timing.
export default defineConfig({
  resolve,
  test: {
    include: ['**/*.docker.test.ts'],
    exclude: notSources,
    reporters,
    expect,
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 180_000,
  },
});

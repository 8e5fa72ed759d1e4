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
    isolate: false,
    // The slowest tests take up to 90 s on a busy host, and the first one to need an image also builds it.
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
});

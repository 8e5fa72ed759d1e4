import { defineConfig } from 'vitest/config';
import { expect, reporters } from './vitest.config.ts';

// End-to-end tests. They run the built CLI and the packed packages in child processes.
export default defineConfig({
  test: {
    include: ['test/**/*.e2e.test.ts'],
    reporters,
    expect,
    testTimeout: 180_000,
    maxWorkers: '100%',
    isolate: false,
    hookTimeout: 180_000,
  },
});

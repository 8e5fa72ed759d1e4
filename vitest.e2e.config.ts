import { defineConfig } from 'vitest/config';
import { reporters } from './vitest.config.ts';

// End-to-end tests. They run the built CLI and the packed packages in child processes.
export default defineConfig({
  test: {
    include: ['test/**/*.e2e.test.ts'],
    reporters,
    testTimeout: 180_000,
    maxWorkers: '100%',
    hookTimeout: 180_000,
  },
});

import { defineConfig } from 'vitest/config';
import unit from './vitest.config.ts';

// Tests that need a Docker engine. They run one at a time, because some of them measure timing.
export default defineConfig({
  resolve: unit.resolve ?? {},
  test: {
    include: ['{harness,targets,test}/**/*.docker.test.ts'],
    exclude: ['**/dist/**', '**/node_modules/**'],
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 180_000,
  },
});

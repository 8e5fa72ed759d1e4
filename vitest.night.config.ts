import { defineConfig } from 'vitest/config';
import containers from './vitest.docker.config.ts';

// Container tests that are too slow for every commit, and run nightly.
export default defineConfig({
  ...containers,
  test: { ...containers.test, include: ['{harness,targets,test,bench}/**/*.night.test.ts'], testTimeout: 600_000 },
});

import { defineConfig } from 'vitest/config';
import containers from './vitest.docker.config.ts';

// Tests that are too slow for every commit. On a bare machine, their hooks build images and install packages.
export default defineConfig({
  ...containers,
  test: {
    ...containers.test,
    include: ['**/*.{release,soak}.test.ts'],
    // The default reporter prints nothing until a file ends, and some take an hour.
    reporters: ['verbose', './scripts/skipped-tests.ts'],
    isolate: true,
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});

import { defineConfig } from 'vitest/config';
import containers from './vitest.docker.config.ts';

// Tests of the packed package that start an engine of their own, so they can run beside other tests.
export default defineConfig({
  ...containers,
  test: { ...containers.test, include: ['**/*.platform.test.ts'], testTimeout: 600_000 },
});

import { defineConfig } from 'vitest/config';
import { common } from './vitest.config.ts';

// End-to-end tests. They run the built CLI and the packed packages in child processes.
export default defineConfig({
  test: {
    ...common,
    include: ['test/**/*.e2e.test.ts'],
    maxWorkers: '50%',
    isolate: false,
  },
});

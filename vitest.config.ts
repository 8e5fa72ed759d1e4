import { fileURLToPath } from 'node:url';
import { configDefaults, defineConfig } from 'vitest/config';
import { plainExports } from './scripts/plain-exports.ts';

const source = (path: string): string => fileURLToPath(new URL(`./checkers/${path}/index.ts`, import.meta.url));

// Tests run on the sources, including those of the checker packages, so they cannot use a stale build.
// The aliases are regular expressions because a string alias would also match longer names.
export const resolve = {
  alias: [
    { find: /^pitchpole\/porcupine-ts$/, replacement: source('porcupine/src') },
    { find: /^pitchpole\/porcupine-ts\/workers$/, replacement: source('porcupine/src/workers') },
    { find: /^pitchpole\/elle-ts$/, replacement: source('elle/src') },
  ],
};

/** What all configs share. The timeouts only end a test that hangs: a slow host must not fail one. */
export const common = {
  reporters: ['default', './scripts/skipped-tests.ts'],
  tags: [{ name: 'release', description: 'Slow, and a variant of another test. See test/testing/sample.ts.' }],
  expect: { poll: { timeout: 60_000 } },
  testTimeout: 300_000,
  hookTimeout: 300_000,
  // Without this, each project compiles the sources again.
  fsModuleCache: true,
};

export const notSources = [...configDefaults.exclude, '**/dist/**', '**/.pitchpole/**'];

const exclude = [...notSources, '**/*.{docker,e2e,release,soak}.test.ts'];

const all = ['{harness,controller,cli,api,checkers,nemeses,workloads,targets,reports,scripts,test}/**/*.test.ts'];

/**
 * These tests may change globals, environment variables or module state, so each file gets a process of its own. The others share
 * processes, because loading the modules again for each file takes longer than most tests.
 */
const isolated = [
  'controller/{fresh-modules,options/offline}.test.ts',
  'controller/running/{clusters,run}.test.ts',
  'harness/worlds/compose/{compose-file,differential,variable-uses}.test.ts',
  'harness/worlds/docker/{other-engines,clients/client-ports,engine/credentials,nodes/container-node}.test.ts',
  'harness/worlds/docker/agent/clock/*.test.ts',
  'harness/worlds/process/*.test.ts',
  'harness/applications/points/{explorer,recorded/verdicts}.test.ts',
  'harness/applications/changes/mysql.test.ts',
  'harness/applications/record/command/suite.test.ts',
  'harness/worlds/sim/{guard,seal,library/library,node/program,node/conformance/conformance}.test.ts',
  'harness/worlds/sim/lockstep/*.test.ts',
  'scripts/release/run.test.ts',
  'targets/packages/parts/install.test.ts',
  'test/applications/stub-memory.test.ts',
];

/** Chromium drops its open requests when a network interface appears, so `npm test` does not run this beside containers. */
const chromium = ['reports/server/server.test.ts'];

/** For the shared processes. A short-lived one would only pay for the larger heap. */
const execArgv = [
  // Simulated runs make much short-lived garbage, and other processes need the other cores.
  '--min-semi-space-size=64',
  '--max-semi-space-size=128',
  '--no-parallel-scavenge',
  // Most code is hot only briefly, so inlining costs more than it saves.
  '--max-inlined-bytecode-size=100',
  '--max-inlined-bytecode-size-cumulative=200',
];

/** These take a third of the time. `npm test` runs them as a stage of their own, beside the other unit tests. */
const contracts = ['test/contracts/**/*.test.ts'];

const inSharedProcesses = { isolate: false, execArgv, setupFiles: ['test/testing/seed-properties.ts'] };

export default defineConfig({
  resolve,
  plugins: [plainExports],
  test: {
    ...common,
    // Each worker loads and optimizes the same code again, and other stages run beside these tests.
    maxWorkers: '50%',
    projects: [
      { extends: true, test: { name: 'isolated', include: isolated, exclude } },
      { extends: true, test: { name: 'chromium', include: chromium } },
      { extends: true, test: { name: 'contracts', include: contracts, exclude, ...inSharedProcesses } },
      {
        extends: true,
        test: {
          name: 'shared',
          include: all,
          exclude: [...exclude, ...isolated, ...chromium, ...contracts],
          ...inSharedProcesses,
        },
      },
    ],
  },
});

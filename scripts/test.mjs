// Runs all checks that a commit must pass. `npm test` runs every stage, and `npm test -- unit lint` runs only those two.
// `--all` adds the seeds and the tests that are otherwise left to the release suite.
import { fileURLToPath } from 'node:url';
import { runStages } from './stages.mjs';
import { biome, build, lintC, lintPerl, typecheck, vitest } from './tools.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

const words = process.argv.slice(2);
process.env.PITCHPOLE_TEST_SAMPLE = words.includes('--all') ? '0' : '1';

/** Chromium drops its open requests when a network interface appears, so this test must not run beside containers. */
const inChromium = 'test/package/porcupine-browser.e2e.test.ts';

const phases = [
  // The installations mostly wait for the network. They share a lane because apt-get cannot run twice at once.
  [
    { build },
    {
      browser: (node) => node('scripts/browser-needs.mjs'),
      compose: (node) => node('scripts/compose-needs.mjs'),
      lockstep: (node) => node('scripts/lockstep-needs.mjs'),
    },
  ],
  // The lanes take about the same time on two cores. The container tests mostly wait for faults to pass in real time.
  [
    {
      unit: (node) => vitest(node, '--project', 'shared'),
    },
    {
      e2e: (node) => vitest(node, '--config', 'vitest.e2e.config.ts', '--exclude', inChromium),
      contracts: (node) => vitest(node, '--project', 'contracts'),
    },
    {
      containers: async (node) =>
        (await node('scripts/container-needs.mjs')) || vitest(node, '--config', 'vitest.docker.config.ts'),
      lint: async (node) => Math.max(await biome(node, '.'), await lintC(node), await lintPerl(node)),
      typecheck,
      knip: (node) => node('node_modules/knip/bin/knip.js'),
      isolated: (node) => vitest(node, '--project', 'isolated'),
    },
  ],
  [
    {
      chromium: async (node) =>
        Math.max(
          await vitest(node, '--project', 'chromium'),
          await vitest(node, '--config', 'vitest.e2e.config.ts', inChromium),
        ),
    },
  ],
];

await runStages(
  phases,
  words.filter((word) => word !== '--all'),
);

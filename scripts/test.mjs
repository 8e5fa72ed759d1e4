// Runs all checks that a commit must pass. `npm test -- unit lint` runs only those two stages, and `npm test -- harness/loop`
// the tests in that folder. `--all` adds the seeds and the tests that are otherwise left to the release suite.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runStages } from './stages.mjs';
import { testsUnder } from './test-paths.mjs';
import { biome, build, lintC, lintPerl, typecheck, vitest } from './tools.mjs';

// npm starts a script in the root, wherever the user is.
const usersFolder = process.env.INIT_CWD ?? process.cwd();
process.chdir(fileURLToPath(new URL('..', import.meta.url)));

const words = process.argv.slice(2).filter((word) => word !== '--all');
process.env.PITCHPOLE_TEST_SAMPLE = process.argv.includes('--all') ? '0' : '1';

/** Chromium drops its open requests when a network interface appears, so this test must not run beside containers. */
const inChromium = 'test/package/porcupine-browser.e2e.test.ts';

const endToEnd = (node, ...args) => vitest(node, '--config', 'vitest.e2e.config.ts', ...args);
const onContainers = async (node, ...args) =>
  (await node('scripts/container-needs.mjs')) || vitest(node, '--config', 'vitest.docker.config.ts', ...args);

const phases = [
  // The quickest answers come first. The type check needs the declarations of the checker packages, which the build makes.
  [
    { build, typecheck },
    {
      lint: async (node) => Math.max(await biome(node, '.'), await lintC(node), await lintPerl(node)),
      knip: (node) => node('node_modules/knip/bin/knip.js'),
    },
    // The installations mostly wait for the network. They share a lane because apt-get cannot run twice at once.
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
      e2e: (node) => endToEnd(node, '--exclude', inChromium),
      contracts: (node) => vitest(node, '--project', 'contracts'),
    },
    {
      containers: onContainers,
      isolated: (node) => vitest(node, '--project', 'isolated'),
    },
  ],
  [
    {
      chromium: async (node) => Math.max(await vitest(node, '--project', 'chromium'), await endToEnd(node, inChromium)),
    },
  ],
];

const stages = phases.flat().flatMap(Object.keys);
/** They run the built command. */
const needBuild = ['e2e', 'containers', 'chromium'];

if (words.every((word) => stages.includes(word))) {
  await runStages(phases, words.some((word) => needBuild.includes(word)) ? ['build', ...words] : words);
} else {
  await runStages(phasesOfPaths(readPaths()), []);
}

function readPaths() {
  try {
    const option = words.find((word) => word.startsWith('-'));
    if (option !== undefined) throw new Error(`Unknown option \`${option}\`.`);
    const paths = words.filter((word) => !stages.includes(word));
    const tests = testsUnder(paths, usersFolder);
    if (paths.length < words.length) throw new Error('Give stages or paths, not both.');
    return tests;
  } catch (error) {
    console.error(
      `${error.message}\nUsage: npm test -- [--all] [<stage>... | <path>...]\nStages: ${stages.join(', ')}`,
    );
    process.exit(64);
  }
}

/** One stage at a time, so that Chromium does not run beside containers. */
function phasesOfPaths({ unit, e2e, docker, slow }) {
  if (slow.length > 0) console.log(`Test files that are left to the release suite or the soak job: ${slow.length}.`);
  const builds = e2e.length > 0 || docker.length > 0 || !existsSync('dist/cli/main.js');
  const lane = {
    ...(builds && { build }),
    ...(unit.length > 0 && { unit: (node) => vitest(node, ...unit) }),
    ...(e2e.length > 0 && { e2e: (node) => endToEnd(node, ...e2e) }),
    ...(docker.length > 0 && { containers: (node) => onContainers(node, ...docker) }),
  };
  return [[lane]];
}

// Which folder may import which. `node lint/layers.mjs` turns this table into Biome overrides.
// `test/package/layers.test.ts` fails if they are stale.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** No folder imports a later one, not even for types, so no cycle can cross them. Biome itself forbids cycles at run time. */
export const topFolders = [
  'harness',
  'checkers',
  'nemeses',
  'workloads',
  'targets',
  'reports',
  'controller',
  'api',
  'cli',
];

const parts = ['checkers', 'workloads', 'nemeses'];
const applications = ['applications', 'changes', 'record', 'points'];
const patternFiles = ['targets/mechanisms/*/patterns.ts', 'targets/mechanisms/*/{patterns,nemeses,workloads,checkers}'];
const contractLayer = { folders: ['core', 'service', ...parts], packages: ['zod'], seeded: true };

/**
 * `folders` are the other folders that a layer may import, or `except` those that it may not. `packages` are the modules (any if omitted).
 * `never` are folders of its own layer that it may not import.
 * `seeded` code may not use real clocks, timers or randomness. If two rows match a file, the later one applies.
 */
const layers = [
  { files: ['harness/core'], folders: [], packages: ['pure-rand/**', 'bson', 'hpack.js', 'shlex'], seeded: true },
  { files: ['harness/worlds/sim'], folders: ['core'], packages: ['node:v8', 'node:module', 'node:vm'], seeded: true },
  // These put real programs on simulated time, so they need the real clocks and modules that they replace.
  {
    files: ['harness/worlds/sim/{programs,node,native,lockstep,linux,services}'],
    folders: ['core', 'common', 'programs'],
    packages: [
      'node:*',
      '@balena/dockerignore',
      'acorn',
      'esbuild',
      'execa',
      'get-tsconfig',
      'http-parser-js',
      'resolve-pkg-maps',
      'tar-stream',
      'undici',
      'which',
    ],
  },
  // The image of a Linux program comes from the engine.
  {
    files: ['harness/worlds/sim/services/linux'],
    folders: ['core', 'common', 'programs', 'docker'],
    packages: ['node:*'],
  },
  { files: ['harness/worlds/common'], folders: ['core'], packages: ['node:*', 'dockerfile-ast'] },
  {
    files: ['harness/worlds/docker'],
    folders: ['core', 'common'],
    packages: ['node:*', 'dockerode', 'execa', 'esbuild', 'node-forge', 'tar-fs', 'tar-stream'],
  },
  { files: ['harness/worlds/process'], folders: ['core', 'sim'], packages: ['node:*', 'execa', 'which'] },
  { files: ['harness/histories'], folders: ['core'], packages: ['node:*', '@exodus/bytes', 'zod'] },
  { files: ['harness/worlds/compose'], folders: ['core', 'docker'] },
  { files: ['harness/service'], folders: ['core', 'common'] },
  { files: ['harness/applications'], folders: ['core', 'common', 'service'] },
  { files: ['harness/applications/record'], folders: ['core', 'common', 'service', 'changes'] },
  { files: ['harness/applications/record/command'], folders: ['core'], packages: ['node:*', 'execa'] },
  { files: ['harness/applications/points'], folders: ['core', 'service', 'changes', 'record'] },
  // It counts its disks with the budget and the ledger of points.
  { files: ['harness/crash-states'], folders: ['core', 'service', 'applications', 'points'] },
  { files: ['harness/assembly', 'harness/*.ts'], folders: ['core', 'service', ...applications, 'crash-states'] },
  { files: ['harness/run'], folders: ['core', 'sim', 'docker'] },
  { files: ['harness/loop'], folders: ['core', 'sim', 'run', 'histories'] },
  { files: ['harness/configuration'], folders: ['core', 'common', 'run'], packages: ['node:*'] },
  { files: ['harness/databases'], folders: ['core', 'common', 'service', 'docker'], packages: ['node:*', 'yaml'] },
  { files: ['checkers'], folders: ['core'], packages: ['pitchpole/*-ts'], seeded: true },
  { files: ['checkers/{porcupine,elle}'], folders: [], packages: [], seeded: false },
  { files: ['nemeses'], folders: ['core'], packages: [], seeded: true },
  { files: ['workloads'], folders: ['core', 'checkers'], packages: [], seeded: true },
  { files: ['workloads/search'], folders: ['core', 'checkers', 'workloads'], packages: ['zod'], seeded: true },
  { files: ['workloads/contracts'], ...contractLayer },
  // A rule judges any history, so it may not know how one was made.
  { files: ['workloads/contracts/*/rules', 'workloads/contracts/*/model.ts'], ...contractLayer, never: ['scenarios'] },
  {
    files: ['targets/{catalogue,mutate}'],
    folders: ['core', 'sim', 'run', 'loop', 'histories', 'targets', 'catalogue'],
  },
  { files: ['targets/mechanisms'], folders: ['core', 'catalogue'], packages: [], seeded: true },
  { files: patternFiles, folders: ['core', ...parts, 'catalogue', 'programs'], packages: [], seeded: true },
  {
    files: ['targets/compositions'],
    folders: ['core', ...parts, 'catalogue', 'mechanisms'],
    packages: ['yaml'],
    seeded: true,
  },
  {
    files: ['targets/libraries'],
    folders: ['core', 'sim', ...parts, 'catalogue', 'mechanisms'],
    packages: ['node:*'],
    seeded: true,
  },
  {
    files: ['targets/packages'],
    folders: ['core', 'service', 'assembly', 'checkers', 'workloads', 'catalogue'],
    packages: ['node:*', 'execa'],
  },
  { files: ['targets/programs'], folders: ['core', 'checkers', 'catalogue'], packages: [] },
  {
    files: ['targets/systems'],
    folders: ['core', 'configuration', 'databases', 'service', ...parts, 'catalogue', 'mechanisms'],
  },
  { files: ['reports'], folders: ['core', 'targets', 'catalogue', 'mutate'] },
  { files: ['controller'], except: ['cli', 'api'] },
  { files: ['api'], except: ['cli'] },
];

/** All other code may use `es-toolkit`. The two checkers are packages without dependencies, and `mutate` loads the rest unbundled. */
const withoutToolkit = [
  'checkers/{porcupine,elle}',
  'targets/mechanisms',
  patternFiles[0],
  'targets/compositions',
  'targets/programs',
];

const harnessFolders = [
  'core',
  'sim',
  'common',
  'docker',
  'compose',
  'service',
  ...applications,
  'crash-states',
  'assembly',
  'process',
  'histories',
  'run',
  'loop',
  'configuration',
];
const catalogueFolders = [
  'targets',
  'catalogue',
  'mutate',
  'mechanisms',
  'compositions',
  'libraries',
  'packages',
  'programs',
  'systems',
];
const allFolders = [...harnessFolders, ...parts, 'reports', ...catalogueFolders, 'controller', 'cli', 'api'];

const realTime = 'Use the simulated clock and timers (Environment, World): real time makes a run unrepeatable.';
const deniedGlobals = {
  Date: realTime,
  performance: realTime,
  setTimeout: realTime,
  setInterval: realTime,
  setImmediate: realTime,
  process: 'Deterministic code must not depend on the process that it runs in.',
  crypto: 'Draw random values from the seed (harness/core/util/random.ts).',
};

/** The contents of `lint/layers.json`, which `biome.json` extends. */
export function biomeOverrides() {
  const defaults = topFolders.slice(0, -1).map((folder) => ({ files: [folder], except: [] }));
  const overrides = [...defaults, ...layers].map((layer) => ({
    includes: [...layer.files.map(globOf), '!**/*.{test,fixture}.ts', '!**/testing/**'],
    linter: { rules: { style: rulesOf(layer) } },
  }));
  return `${JSON.stringify({ root: false, overrides })}\n`;
}

function globOf(path) {
  return path.endsWith('.ts') ? path : `${path}/**/*.ts`;
}

function rulesOf({ files, folders, except, never = [], packages, seeded }) {
  const allowed = packages?.concat(withoutToolkit.includes(files[0]) ? [] : 'es-toolkit');
  const modules = allowed
    ? ['**', '!./**', '!../**', '!#*/**', ...allowed.flatMap((name) => [`!${name}`, `!${name}/*`])]
    : ['dockerode', 'pitchpole'];
  const later = topFolders.slice(topFolders.indexOf(files[0].split('/')[0]) + 1);
  const names = new Set([...(except ?? allFolders.filter((name) => !folders.includes(name))), ...later]);
  // An import from the root, such as `#harness/worlds/sim/…`, also names the folders that the layer itself is in.
  const foreign = [...names].filter((name) => !files[0].split('/').includes(name));
  const forbidden = [
    ...[...names].map((name) => `../**/${name}/**`),
    ...foreign.flatMap((name) => [`#${name}/**`, `#*/**/${name}/**`]),
    ...never.map((name) => `**/${name}/**`),
  ];
  const message = `${files[0]} may not import this. See the table in lint/layers.mjs.`;
  return {
    noRestrictedImports: { level: 'error', options: { patterns: [{ group: [...modules, ...forbidden], message }] } },
    noRestrictedGlobals: seeded ? { level: 'error', options: { deniedGlobals } } : 'off',
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  writeFileSync(new URL('layers.json', import.meta.url), biomeOverrides());
}

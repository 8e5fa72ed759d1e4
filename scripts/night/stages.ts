/** What the nightly suite runs: its stages, each split into pieces that fit into a night. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { estimateOf } from './estimates.ts';

/** The smallest unit that is scheduled and reported. */
export interface Piece {
  /** `stage` or `stage/part`. */
  readonly name: string;
  /** The arguments of Node.js for each command. All of them run, even if one fails. */
  readonly commands: readonly Command[];
  /** In milliseconds. */
  readonly estimate: number;
  /** `setup` runs on each machine that needs it, `always` runs every night, and `rotating` runs when it is its turn. */
  readonly schedule: 'setup' | 'always' | 'rotating';
  /** The names of the setup pieces that must run first. */
  readonly needs: readonly string[];
}

export type Command = readonly string[];

/** Each night has this many consecutive seeds to itself. */
const seedsPerNight = 100_000;

/** `day` counts from 1970-01-01. Seeds have 32 bits, so they repeat after 40,000 days. */
export const firstSeedOf = (day: number): number => (day % 40_000) * seedsPerNight;

/** All pieces, with the setup first. Paths are relative to the root of the repository. */
export function allPieces(firstSeed: number): Piece[] {
  return [
    ...setup,
    ...simulatorPieces(firstSeed),
    ...crashPieces(firstSeed),
    ...mutationPieces(),
    ...systemPieces(firstSeed),
    ...benchmarkPieces(firstSeed),
    ...testPieces(),
    ...platformPieces(),
  ];
}

function piece(name: string, commands: readonly Command[], options: Partial<Piece> = {}): Piece {
  return { name, commands, estimate: estimateOf(name), schedule: 'rotating', needs: ['build'], ...options };
}

const pitchpole = (...words: Command): Command => ['dist/cli/main.js', ...words];
const bench = (name: string, ...words: Command): Command => [
  'node_modules/tsx/dist/cli.mjs',
  'bench/main.ts',
  name,
  ...words,
];
const vitest = (...words: Command): Command => [
  'node_modules/vitest/vitest.mjs',
  'run',
  '--config',
  'vitest.night.config.ts',
  ...words,
];
const needsEngine = { needs: ['build', 'engine'] };

const setup = Object.entries({
  build: 'scripts/build.mjs',
  engine: 'scripts/container-needs.mjs',
  compose: 'scripts/compose-needs.mjs',
  lockstep: 'scripts/lockstep-needs.mjs',
  browser: 'scripts/browser-needs.mjs',
}).map(([name, script]) => piece(name, [[script]], { schedule: 'setup', needs: [] }));

const needsEverything = { needs: setup.map(({ name }) => name) };

const targetsIn = (folder: string): string[] =>
  readdirSync(`targets/${folder}`).filter((name) => existsSync(`targets/${folder}/${name}/patterns.ts`));

function simulatorPieces(firstSeed: number): Piece[] {
  const seed = String(firstSeed);
  const simulate = (...words: Command) => pitchpole('run', ...words, '--world', 'sim', '--seed', seed, '--seeds', '25');
  const reproductions = 'targets/libraries/reproductions';
  return [
    // Every pattern: the buggy variant must fail, and the fixed variant must pass on all seeds.
    piece('patterns', [simulate(), simulate('libraries')]),
    // Every reference under the generic fault presets. Each seed goes to one scenario, so that every run has different faults.
    piece('presets/references', [bench('presets', '--from', seed, '--seeds', '50')]),
    // Consensus under the `severe` preset, with a liveness check at the end. Here `--seeds` is the end of the range.
    piece('presets/consensus', [
      bench('consensus', '--only', 'reference', '--from', seed, '--seeds', String(firstSeed + 1000)),
      bench('consensus', '--only', 'flaws'),
    ]),
    // Bugs that are injected into the references. Each set has a goal for how many are found, which holds for these base seeds.
    piece('bugs/weak-spots', [bench('bugs', '--set', 'weak-spots', '--seed', '1,101,201')]),
    ...['closed-gaps', 'held-out', 'published', 'subtle'].map((set) =>
      piece(`bugs/${set}`, [bench('bugs', '--set', set)]),
    ),
    // The references through the public contracts. No fixed variant may fail.
    piece('bugs/contracts', [bench('contracts'), bench('contracts', '--stretch', '3', '--seeds', '1')]),
    // Each library finding, without pitchpole and with real timers. A script fails if the behaviour is gone.
    piece(
      'libraries',
      readdirSync(reproductions).map((file) => [`${reproductions}/${file}`]),
    ),
    // The checkers against brute force, on random histories.
    piece('differential', [bench('differential', String(seedsPerNight), '2000', seed, '20000')]),
  ];
}

/** Power loss at a sample of the disk operations of a long run and at all those of a short run, and bit flips in stored data. */
function crashPieces(seed: number): Piece[] {
  const stores = ['log/corruption', 'snapshot/corruption', 'index/corruption'];
  const writers = [...stores, 'batch/batch-failure-affects-all', 'stream/state-loss'];
  return [...writers, 'consensus/unsynced-log', 'lock/double-grant'].map((pattern) => {
    const crash = (...words: Command) => pitchpole('crash', pattern, '--seed', String(seed), ...words);
    return piece(`crash/${dirname(pattern)}`, [
      crash(),
      ...(writers.includes(pattern) ? [crash('--variant', 'fixed', '--duration', '1s', '--points', '100000')] : []),
      ...(stores.includes(pattern) ? [crash('--flip-bits')] : []),
    ]);
  });
}

/** The two scores that the docs publish. A score depends on the seed, so these keep the default seed. */
const mutationPieces = (): Piece[] =>
  ['lock', 'snapshot'].map((name) => piece(`mutants/${name}`, [pitchpole('mutate', name, '--min-score', '85')]));

function systemPieces(firstSeed: number): Piece[] {
  const run = (...words: Command) => pitchpole('run', ...words, '--world', 'docker', '--seed', String(firstSeed));
  const timed = ['consensus/split-brain', 'replication/async-loss', 'cache/eviction', 'circuit-breaker/false-positive'];
  const results = '.pitchpole/claims-on-containers';
  return [
    // A run builds missing images itself, but a build would slow down the cluster that runs beside it.
    ...targetsIn('systems').map((name) =>
      piece(`systems/${name}`, [pitchpole('images', 'build', name), run(name, '--fail-on', 'unknown')], needsEngine),
    ),
    piece('etcd-3.7', [run('etcd', '--image', 'etcd-3.7')], needsEngine),
    piece('valkey', [run('redis', '--image', 'valkey')], needsEngine),
    // The report on the specification's claims. Claims about real time are measured on containers first.
    piece(
      'claims',
      [run(...timed, '-j', '1', '--results', results), pitchpole('claims', '--with', results)],
      needsEngine,
    ),
  ];
}

/** A short run of each benchmark that no other piece uses. */
function benchmarkPieces(firstSeed: number): Piece[] {
  const results = '.pitchpole/bench/report';
  const smoke = (part: string, ...commands: Command[]): Piece => piece(`bench/${part}`, commands, needsEverything);
  return [
    smoke(
      'checkers',
      bench('checkers', 'generated'),
      bench('elle'),
      bench('rows'),
      bench('suite'),
      bench('record'),
      bench('check', '--operations', '10000'),
      bench('fuzz', '2000', String(firstSeed)),
    ),
    smoke(
      'simulator',
      bench('simulator'),
      bench('guided', '--searches', '1', '--tries', '10'),
      bench('shrink', '--scripts', '1', '--limit', '60'),
      bench('packages', '1', 'bullmq'),
      pitchpole('run', 'lock/double-grant', '--seed', '1', '--results', results),
      bench('report', `${results}/lock-double-grant.html`),
    ),
    smoke('rewind', bench('rewind', '--repeats', '3')),
    smoke('models', bench('models', 'rate-limit', '--seconds', '10')),
    smoke('published', bench('published', 'nedb-power-loss', '--scenario', 'generated', '--seeds', '1')),
    smoke(
      'containers',
      ['--import', 'tsx', 'test/examples/build.ts', 'shop'],
      bench('calls'),
      bench('start-up', '--runs', '1'),
      bench('services', '--duration', '5s', '--runs', '10'),
      bench('soak', '--runs', '2', '--seed', String(firstSeed), '--results', `.pitchpole/soak-${firstSeed}.jsonl`),
    ),
  ];
}

/** One piece for each `*.night.test.ts` file. The file that runs every mechanism on containers is split by mechanism. */
function testPieces(): Piece[] {
  const suffix = '.night.test.ts';
  const split = `targets/mechanisms/containers${suffix}`;
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', `*${suffix}`];
  const files = execFileSync('git', listing, { encoding: 'utf8' })
    .split('\0')
    .filter((file) => existsSync(file) && file !== split && !file.startsWith('test/platforms/'));
  const wholeFile = (file: string): Piece =>
    file.startsWith('test/guides/')
      ? piece(`guides/${basename(file, suffix)}`, [vitest(file)], { ...needsEverything, schedule: 'always' })
      : piece(`containers/${file.slice(0, -suffix.length)}`, [vitest(file)], needsEverything);
  const part = (name: string, titles: string): Piece => piece(name, [vitest(split, '-t', titles)], needsEngine);
  // Vitest quotes the pattern's name in the title of its suite.
  const titlesOf = (names: readonly string[]): string => `'(${names.join('|')})/`;
  const names = targetsIn('mechanisms');
  return [
    ...files.sort().map(wholeFile),
    ...names.map((name) => part(`mechanisms/${name}`, `^${titlesOf([name])}`)),
    part('mechanisms/compositions', `^(?!${titlesOf(names)})`),
  ];
}

/** These tests fetch their engines from the host's Debian mirror, so other hosts leave them out. */
function platformPieces(): Piece[] {
  if (!existsSync('/etc/os-release') || !/^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'))) return [];
  return readdirSync('test/platforms').flatMap((file) => {
    const [, name] = /^(.*)\.night\.test\.ts$/.exec(file) ?? [];
    if (name === undefined) return [];
    const commands = [['scripts/platform-needs.mjs', name], vitest(`test/platforms/${file}`)];
    return [piece(`platforms/${name}`, commands, { needs: ['build', 'engine', 'compose'] })];
  });
}

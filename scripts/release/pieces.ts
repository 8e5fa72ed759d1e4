/** The pieces of which the release suite and the soak job consist. Paths are relative to the root of the repository. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { estimateOf } from './estimates.ts';

/** The smallest unit that is given to a shard, reported and repeated. */
export interface Piece {
  /** `group` or `group/part`. */
  readonly name: string;
  /** All of them run, even if one fails. */
  readonly commands: readonly Command[];
  /** In seconds. */
  readonly estimate: number;
  readonly needs: readonly Setup[];
}

/** The arguments of Node.js. */
export type Command = readonly string[];

/** What must run once on each machine, before the pieces that need it. */
export const setupScripts = {
  build: 'scripts/build.mjs',
  engine: 'scripts/container-needs.mjs',
  compose: 'scripts/compose-needs.mjs',
  lockstep: 'scripts/lockstep-needs.mjs',
  browser: 'scripts/browser-needs.mjs',
};
export type Setup = keyof typeof setupScripts;

export const needsEngine: readonly Setup[] = ['build', 'engine'];
export const needsEverything: readonly Setup[] = ['build', 'engine', 'compose', 'lockstep', 'browser'];

export function piece(name: string, commands: readonly Command[], needs: readonly Setup[] = ['build']): Piece {
  return { name, commands, estimate: estimateOf(name), needs };
}

export const pitchpole = (...words: Command): Command => ['dist/cli/main.js', ...words];

export const bench = (...words: Command): Command => ['node_modules/tsx/dist/cli.mjs', 'bench/main.ts', ...words];

export function vitest(...words: Command): Command {
  return ['node_modules/vitest/vitest.mjs', 'run', '--config', 'vitest.release.config.ts', ...words];
}

export const targetsIn = (folder: string): string[] =>
  readdirSync(`targets/${folder}`).filter((name) => existsSync(`targets/${folder}/${name}/patterns.ts`));

/** Every pattern in the simulator: the buggy variant must fail, and the fixed variant must pass on all seeds. */
export function patternsPiece(firstSeed: number): Piece {
  const options = ['--world', 'sim', '--seed', String(firstSeed), '--seeds', '25'];
  return piece('patterns', [pitchpole('run', ...options), pitchpole('run', 'libraries', ...options)]);
}

/** A run builds missing images itself, but a build would slow down the cluster that runs beside it. */
export const systemCommands = (system: string, patterns: string, seed: number): Command[] => [
  pitchpole('images', 'build', system),
  pitchpole('run', patterns, '--world', 'docker', '--seed', String(seed), '--fail-on', 'unknown'),
];

/** Runs every flaw on containers, which is too long for one piece. Pieces select its tests by title. */
export const flawsFile = 'targets/mechanisms/containers.release.test.ts';

/** One piece for each other `*.release.test.ts` or `*.soak.test.ts` file. */
export function testPieces(job: 'release' | 'soak'): Piece[] {
  const suffix = `.${job}.test.ts`;
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', `*${suffix}`];
  const files = execFileSync('git', listing, { encoding: 'utf8' }).split('\0');
  return files
    .filter((file) => existsSync(file) && file !== flawsFile)
    .sort()
    .map((file) => testPiece(file, suffix));
}

function testPiece(file: string, suffix: string): Piece {
  const name = basename(file, suffix);
  if (file.startsWith('test/docs/guides/')) return piece(`guides/${name}`, [vitest(file)], needsEverything);
  if (file.startsWith('test/worlds/platforms/')) {
    const install = ['scripts/platform-needs.mjs', name];
    return piece(`platforms/${name}`, [install, vitest(file)], [...needsEngine, 'compose']);
  }
  return piece(`containers/${file.slice(0, -suffix.length)}`, [vitest(file)], needsEverything);
}

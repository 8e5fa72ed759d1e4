/** Runs the built CLI on one case, and keeps its results and its output. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import type { SuiteResult } from '../../api/index.ts';
import { program } from '../../test/testing/program.ts';

type ScenarioResult = SuiteResult['findings'][number]['tests'][number];
export type Searched = NonNullable<ScenarioResult['search']>;

interface Command {
  readonly project: string;
  /** A case, or `control`. */
  readonly name: string;
  readonly words: readonly string[];
  /** What starts the CLI. Default: that of this checkout. */
  readonly cli?: readonly [string, ...string[]];
}

interface Ended {
  /** Undefined if the command gave no result. */
  readonly scenario: ScenarioResult | undefined;
  /** The folder with its histories. */
  readonly folder: string;
  /** The file with its output. */
  readonly log: string;
}

export async function runCommand({ project, name, words, cli = [process.execPath, program] }: Command): Promise<Ended> {
  const parent = resolve('.pitchpole/bench/planted/results');
  mkdirSync(parent, { recursive: true });
  const results = mkdtempSync(join(parent, `${name}-`));
  const [executable, ...first] = cli;
  const { all } = await execa(executable, [...first, ...words, '--out', results], {
    cwd: project,
    env: { MUTANT: name, MARKERS: '0' },
    all: true,
    reject: false,
  });
  const log = `${results}.log`;
  writeFileSync(log, all ?? '');
  // The run has a folder of its own, which is named by its date.
  const folder = join(results, readdirSync(results).find((entry) => /^\d/.test(entry)) ?? '');
  const file = join(folder, 'result.json');
  if (!existsSync(file)) return { scenario: undefined, folder, log };
  const { findings, interrupted }: SuiteResult = JSON.parse(readFileSync(file, 'utf8'));
  if (interrupted) throw new Error('The run was interrupted.');
  return { scenario: findings[0]?.tests[0], folder, log };
}

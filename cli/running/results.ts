/** Chooses the results folder of a run, deletes old runs, and finds the previous run's result. */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { SuiteResult } from '../../harness/core/model/finding.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { prune, type RunGroup, writeManifest } from '../../harness/histories/retention.ts';
import { createStore, latestRun, type RunStore, readSuite, type StoreOptions } from '../../harness/histories/store.ts';
import type { Settings } from '../options/options.ts';

type Folders = Pick<Settings, 'out' | 'results'>;

export function openStore(
  folder: string,
  { out, results }: Folders,
  id: string,
  options: Pick<StoreOptions, 'full' | 'resumes'> = {},
): RunStore {
  const explicit = results === undefined ? undefined : emptied(resolve(folder, results));
  return createStore(resolve(folder, out), id, { ...options, ...defined({ folder: explicit }) });
}

interface FinishedRun {
  readonly passed: boolean;
  /** The paths of the report files. */
  readonly reports: readonly string[];
  readonly group?: RunGroup | undefined;
}

/** Applies `--keep` after a run. A folder that was named with `--results` is the user's, and so is the folder around it. */
export function applyRetention(
  store: RunStore,
  { results, keep }: Pick<Settings, 'results' | 'keep'>,
  { passed, reports, group }: FinishedRun,
): void {
  if (results !== undefined) return;
  const files = [...store.files(), ...reports.map((path) => basename(path))];
  store.write(() => writeManifest(store.folder, { passed, group }, files));
  if (keep !== 'all') prune(dirname(store.folder), keep);
}

/** The most recent result, without its histories. */
export function lastResult(folder: string, { out, results }: Folders): SuiteResult {
  const root = resolve(folder, out);
  const explicit = results === undefined ? undefined : resolve(folder, results);
  if (explicit !== undefined && existsSync(join(explicit, 'result.json'))) return readSuite(explicit, 'findings');
  const latest = latestRun(root);
  if (latest !== undefined) return readSuite(join(root, latest), 'findings');
  throw new HarnessError({
    code: 'bad-input',
    message: `There is no previous run in \`${explicit ?? root}\`.`,
    hint: 'Remove --last-failed, or pass the folder of that run with --out or --results.',
  });
}

const resultFiles = /^(result\.json|progress\.json|\.reserve|.*\.jsonl)$/;

/** Keeps the folder itself, which may be a mounted volume. */
function emptied(folder: string): string {
  mkdirSync(folder, { recursive: true });
  const names = readdirSync(folder);
  if (names.length > 0 && !names.some((name) => resultFiles.test(name))) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The folder \`${folder}\` contains files that are not results, and --results would delete them.`,
      hint: 'Pass an empty or new folder to --results.',
    });
  }
  for (const name of names) rmSync(join(folder, name), { recursive: true, force: true });
  return folder;
}

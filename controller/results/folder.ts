/** Chooses the results folder of a run, deletes old runs, and finds the previous run's result. */

import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { prune, type RunGroup, writeManifest } from '../../harness/histories/retention.ts';
import { createStore, latestRun, type RunStore, type StoreOptions } from '../../harness/histories/store.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import type { Settings } from '../options/options.ts';
import { isLock } from './lock.ts';
import { isReserved, ownFiles, recordRun, refuseForeign, reservedIn } from './own-files.ts';

type Folders = Pick<Settings, 'out' | 'results'>;

interface OpenOptions extends Pick<StoreOptions, 'full' | 'resumes'> {
  /** The IDs of the patterns, which determine the names of the files. */
  readonly patterns?: readonly string[];
}

export function openStore(
  folder: string,
  { out, results }: Folders,
  id: string,
  { patterns = [], ...options }: OpenOptions = {},
): RunStore {
  if (options.resumes) refuseForeign(reservedIn(resolve(folder, out, id), patterns));
  if (results === undefined) return createStore(resolve(folder, out), id, options);
  const explicit = resolve(folder, results);
  removeEarlierRun(explicit, patterns);
  const store = createStore(resolve(folder, out), id, { ...options, folder: explicit });
  recordRun(explicit, patterns, 'started');
  return {
    ...store,
    saveResult(result) {
      store.saveResult(result);
      recordRun(explicit, patterns, 'finished');
    },
  };
}

/** Removes what a run wrote before it was refused. */
export function discardRun({ folder }: RunStore, { results }: Folders): void {
  if (results === undefined) {
    rmSync(folder, { recursive: true, force: true });
    return;
  }
  for (const name of ownFiles(folder)) rmSync(join(folder, name));
  // The folder remains a results folder, whatever else the user keeps in it.
  if (!readdirSync(folder).every(isLock)) recordRun(folder, [], 'finished');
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

/** The most recent result that is not a replay, without its histories. */
export function lastResult(folder: string, { out, results }: Folders): SuiteResult {
  const root = resolve(folder, out);
  const explicit = results === undefined ? undefined : resolve(folder, results);
  if (explicit !== undefined && existsSync(join(explicit, 'result.json'))) return readSuite(explicit, 'findings');
  for (let id = latestRun(root); id !== undefined; id = latestRun(root, id)) {
    const suite = readSuite(join(root, id), 'findings');
    if (!isFollowUp(suite)) return suite;
  }
  throw new HarnessError({
    code: 'bad-input',
    message: `There is no previous run in \`${explicit ?? root}\`.`,
    hint: 'Remove --last-failed, or pass the folder of that run with --out or --results.',
  });
}

const followUpCommand = /^pitchpole (replay|shrink|stability) | --point /;

/** The command tells it for earlier releases, and for the replay of a point, which is a `run` with `--point`. */
export const isFollowUp = ({ followUp, environment }: SuiteResult): boolean =>
  followUp === true || followUpCommand.test(environment?.command ?? '');

/** Deletes nothing if it refuses the folder. Keeps the folder itself, which may be a mounted volume. */
function removeEarlierRun(folder: string, patterns: readonly string[]): void {
  if (!existsSync(folder) || !statSync(folder).isDirectory()) return;
  const own = new Set(ownFiles(folder));
  const foreign = readdirSync(folder).filter((name) => !own.has(name) && !isLock(name));
  const obstacle = foreign.find((name) => isReserved(name, patterns)) ?? (own.size === 0 ? foreign[0] : undefined);
  if (obstacle !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The results cannot be written to \`${folder}\`: it contains \`${obstacle}\`, which is not part of an earlier run.`,
      hint: `${own.size === 0 ? 'Pass' : 'Move it, or pass'} an empty or new folder to --results.`,
    });
  }
  for (const name of own) rmSync(join(folder, name));
}

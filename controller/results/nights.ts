/** Finds the earlier nights that a suite is compared with, and keeps the folder of `--nights`. */
import { accessSync, constants, existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { compareNights } from '../../harness/core/nights/compare.ts';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import {
  nightName,
  nightSuffix,
  readNight,
  type StoredNight,
  storedNightOf,
  writeNight,
} from '../../harness/histories/night-file.ts';
import { latestRun } from '../../harness/histories/store.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import type { ResolvedSettings } from '../options/options.ts';
import { isFollowUp } from './folder.ts';

/** How many nights are compared, and how many of its own files pitchpole keeps. */
const maxNights = 30;
/** CI systems download an artifact into a subfolder. */
const maxDepth = 2;
/** The date, hours, minutes and seconds of a run's ID, such as `2026-12-31-235900-…`. */
const timeInId = /^(.{10})-(\d\d)(\d\d)(\d\d)-.*/;

type Warn = (text: string) => void;

/** A config file may set `nights` for all commands, so only the flag is refused. */
export function refuseNights({ settings, origins }: ResolvedSettings): void {
  const other = (['shard', 'point', 'list'] as const).find((name) => settings[name]);
  if (origins.nights !== 'flag' || other === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `--nights does not apply with --${other}, which does not run a whole night.`,
    hint: other === 'shard' ? 'Pass it to `pitchpole merge`.' : 'Remove one of them.',
  });
}

/** Finds a wrong folder before the tests have taken hours. */
export function prepareNights(folder: string, results: string | undefined): void {
  try {
    if (results !== undefined && `${folder}${sep}`.startsWith(`${results}${sep}`))
      throw new Error('the results of this run go there');
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.R_OK | constants.W_OK);
  } catch (cause) {
    const message = `The nights cannot be kept in \`${folder}\`: ${errorMessage(cause)}.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Pass another folder to --nights.', cause });
  }
}

/** Compares a suite with the earlier runs next to its folder. */
export function comparedWithNeighbours(suite: SuiteResult, folder: string): SuiteResult {
  if (!isNight(suite)) return suite;
  const root = dirname(folder);
  const earlier: StoredNight[] = [];
  let name = latestRun(root, suite.id);
  for (let searched = 0; name !== undefined && searched < maxNights; searched++) {
    earlier.unshift(...nightInFolder(join(root, name), () => {}));
    name = latestRun(root, name);
  }
  return compared(suite, storedNightOf(suite, Date.now()), earlier);
}

/** Compares a suite with the nights in this folder, and adds it to them. */
export function comparedWithNights(suite: SuiteResult, folder: string, warn: Warn): SuiteResult {
  if (!isNight(suite)) return suite;
  const tonight = storedNightOf(suite, Date.now());
  const result = compared(suite, tonight, nightsBelow(folder, warn));
  if (result.changes?.nights.length === 0) warn(`\`${folder}\` has no earlier night with these tests.`);
  try {
    writeNight(folder, tonight);
    removeOldNights(folder);
  } catch (error) {
    warn(`This night could not be kept: ${errorMessage(error)}.`);
  }
  return result;
}

const isNight = (suite: SuiteResult): boolean => suite.shard === undefined && !isFollowUp(suite);

function compared(suite: SuiteResult, tonight: StoredNight, found: readonly StoredNight[]): SuiteResult {
  const others = found.filter(({ fingerprint }) => fingerprint !== tonight.fingerprint).sort((a, b) => a.at - b.at);
  const earlier = groupsOf(others, ({ fingerprint }) => fingerprint).map(([first]) => first);
  const patterns = suite.findings.map(({ pattern }) => pattern.id);
  return { ...suite, changes: compareNights(earlier.slice(-maxNights), tonight, patterns) };
}

function nightsBelow(folder: string, warn: Warn, depth = maxDepth): StoredNight[] {
  if (existsSync(join(folder, 'result.json')) && depth < maxDepth) return nightInFolder(folder, warn);
  return namesIn(folder).flatMap((name) => {
    const path = join(folder, name);
    if (name === 'result.json') return nightInFolder(folder, warn);
    if (!name.endsWith(nightSuffix)) return depth === 0 ? [] : nightsBelow(path, warn, depth - 1);
    const night = readNight(path);
    if (night === undefined) warn(`\`${path}\` is not compared: it is damaged.`);
    return night ?? [];
  });
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    // It is a file, or belongs to another user.
    return [];
  }
}

function nightInFolder(folder: string, warn: Warn): StoredNight[] {
  try {
    const suite = readSuite(folder, 'findings');
    if (suite.shard !== undefined) warn(`\`${folder}\` is not compared: it is a shard. Merge its night first.`);
    // A copy has a new modification time, so the time in the ID comes first.
    const startedAt = Date.parse(suite.id.replace(timeInId, '$1T$2:$3:$4Z'));
    return isNight(suite) ? [storedNightOf(suite, startedAt || statSync(join(folder, 'result.json')).mtimeMs)] : [];
  } catch {
    warn(`\`${folder}\` is not compared: its \`result.json\` is damaged, or is not pitchpole's.`);
    return [];
  }
}

/** A file is pitchpole's to delete only if it is a valid night under the name that pitchpole gave it. */
function removeOldNights(folder: string): void {
  const own = readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const night = entry.isFile() && entry.name.endsWith(nightSuffix) ? readNight(join(folder, entry.name)) : undefined;
    return night !== undefined && nightName(night) === entry.name ? night : [];
  });
  for (const night of own.sort((a, b) => b.at - a.at).slice(maxNights))
    rmSync(join(folder, nightName(night)), { force: true });
}

/**
 * Tells pitchpole's files from the user's in a results folder. A name proves nothing: a file is pitchpole's only if a run in
 * the folder accounts for it. Only the folder's own entries are considered, so no listed name can lead out of it.
 */

import { closeSync, lstatSync, openSync, readdirSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { z } from 'zod';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { manifestName, sizesOf } from '../../harness/histories/retention.ts';
import { logsName } from '../../harness/histories/store.ts';
import { mapRuns } from '../../targets/catalogue/map-runs.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { readProgress } from '../suite/progress.ts';

/** Whether a run of these patterns may write a file with this name. */
export function isReserved(name: string, patterns: readonly string[]): boolean {
  if (commonName.test(name)) return true;
  const page = /^(.*?)(-docker|-process)?\.html$/.exec(name);
  if (page === null)
    return runSuffix.test(name) && patterns.some((id) => name.startsWith(`${id.replaceAll('/', '-')}.`));
  return patterns.some((id) => [page[1], name.slice(0, -'.html'.length)].includes(id.replace(/[^a-zA-Z0-9-]+/g, '-')));
}

/**
 * Records that the reserved names are a run's. It is called before the run, when they are all free, so that a run that is
 * killed is accounted for. Afterwards, the record is narrowed to the files that exist.
 */
export function recordRun(folder: string, patterns: readonly string[], stage: 'started' | 'finished'): void {
  const names = readdirSync(folder).filter((name) => name !== manifestName && isReserved(name, patterns));
  const files = stage === 'finished' ? sizesOf(folder, names) : undefined;
  writeFileSync(join(folder, manifestName), JSON.stringify({ pitchpole: 1, patterns, files }));
}

/** An aborted run is in no result, and a CI artifact may lack the manifest, which is hidden. So the result names these files too. */
export function filesOfErrors(folder: string, findings: SuiteResult['findings']): Pick<SuiteResult, 'filesOfErrors'> {
  const aborted = findings.filter(({ outcome }) => outcome === 'ERROR').map(({ pattern }) => pattern.id);
  if (aborted.length === 0) return {};
  const names = ownFiles(folder).filter((name) => runSuffix.test(name) && isReserved(name, aborted));
  return { filesOfErrors: sizesOf(folder, names) };
}

/** The names of the files that pitchpole wrote. Those that account for the others come last. */
export function ownFiles(folder: string): string[] {
  const sizes = sizesOf(folder, readdirSync(folder));
  const records: string[] = [];
  const read = <T>(name: string, parse: (file: string) => T): T | undefined => {
    if (!Object.hasOwn(sizes, name)) return undefined;
    try {
      const record = parse(join(folder, name));
      records.push(name);
      return record;
    } catch {
      // It is another program's file.
      return undefined;
    }
  };
  const live = read('live.json', (file) => liveSchema.parse(readJson(file)));
  const progress = read('progress.json', () => readProgress(folder));
  const suite = read('result.json', () => readSuite(folder, 'findings'));
  const manifest = read(manifestName, (file) => manifestSchema.parse(readJson(file)));
  if (records.length === 0) return [];

  const patterns = [
    ...[live, progress, manifest].flatMap((record) => record?.patterns ?? []),
    ...(suite?.findings.map(({ pattern }) => pattern.id) ?? []),
  ];
  const candidates = Object.keys(sizes).filter(
    (name) => !name.endsWith('.json') && isReserved(name, patterns) && hasSignature(join(folder, name)),
  );
  if (manifest !== undefined && manifest.files === undefined) return [...candidates, ...records];

  const listed = new Set(suite && listedIn(suite));
  // Earlier releases and resumed runs write no manifest, and a result lists only the runs that its report shows.
  const isManifestComplete = manifest !== undefined && progress === undefined;
  const unlisted = isManifestComplete ? [] : candidates.filter((name) => historySuffix.test(name) && !listed.has(name));
  const logPrefixes = [...unlisted.map(logsName), ...(suite?.configuration && !manifest ? ['config-start'] : [])];
  const isAccountedFor = (name: string): boolean =>
    listed.has(name) ||
    manifest?.files?.[name] === sizes[name] ||
    suite?.filesOfErrors?.[name] === sizes[name] ||
    (name.includes('.jsonl') ? unlisted.includes(name) : logPrefixes.some((prefix) => name.startsWith(`${prefix}.`)));
  // The reports follow from the patterns.
  return [...candidates.filter((name) => !runSuffix.test(name) || isAccountedFor(name)), ...records];
}

/** @throws HarnessError (`bad-usage`) if writing to one of the paths would replace the user's file, or follow a link. */
export function refuseForeign(paths: readonly string[]): void {
  const foreign = paths.find((path) => lstatSync(path, { throwIfNoEntry: false }) && !hasSignature(path));
  if (foreign === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${foreign}\` would be overwritten, but pitchpole did not write it.`,
    hint: 'Move it, and run the command again.',
  });
}

/** The paths of the existing entries that a run of these patterns may write. */
export const reservedIn = (folder: string, patterns: readonly string[]): string[] =>
  readdirSync(folder).flatMap((name) => (isReserved(name, patterns) ? [join(folder, name)] : []));

const commonName =
  /^((result|progress|live|\.manifest)\.json(\.part)?|index\.html|junit\.xml|summary\.md|pitchpole-report\.js|mutants-.+\.html|config-start\..*(log|log\.older|trace\.json\.gz))$/;
const runSuffix = /\.(jsonl(\.gz|\.omitted)?|log(\.older)?|trace\.json\.gz|disk\.tar\.gz)$/;
/** Format 1 called the buggy variant `flawed`. */
const historySuffix =
  /\.(run|buggy|sabotaged|flawed|fixed|shrunk|resolved)(\.0x[\da-f]+(-\d+)?)?\.jsonl(\.gz|\.omitted)?$/;

const recordStart =
  /^\{\s*"(pitchpole":|process":\d+,"world"|id":[^,]*,\s*"(finishedAt"|version":[^,]*,\s*"world")|version":[^,]*,"baseSeed")/;

/** How each kind of file begins, in every release. A log can begin with anything. */
const signatures: Readonly<Record<string, RegExp>> = {
  html: /^<!doctype html>\n<html lang="en" data-page="(index|finding|search)"/,
  xml: /^<\?xml .*\n<testsuites (tests="0" failures="0" errors="0" (skipped="0"|time="0"\/>)|[^>]*><testsuite name="[^"]* \((sim|docker|process)\)")/,
  md: /^## pitchpole: /,
  js: /^"use strict";\(\(\)=>\{/,
  json: recordStart,
  part: recordStart,
  jsonl: /^\{"t":"header","pitchpole":/,
  omitted: /^\{"omitted":/,
  gz: /^.\x8b/,
  log: /^/,
  older: /^/,
};

/** Whether it is a regular file that begins as pitchpole's do. A killed run can leave an empty one. */
function hasSignature(path: string): boolean {
  const stats = lstatSync(path);
  if (!stats.isFile()) return false;
  if (stats.size === 0) return runSuffix.test(path) || path.endsWith('.part');
  const start = Buffer.alloc(512);
  const descriptor = openSync(path, 'r');
  try {
    return signatures[extname(path).slice(1)]?.test(start.toString('latin1', 0, readSync(descriptor, start))) ?? false;
  } finally {
    closeSync(descriptor);
  }
}

function listedIn({ findings, environment }: SuiteResult): (string | undefined)[] {
  // A Maelstrom program's logs are listed with its environment.
  const names: (string | undefined)[] = Object.entries(environment ?? {}).flatMap(([key, path]) =>
    key.startsWith('log of ') ? [basename(path)] : [],
  );
  for (const finding of findings) {
    mapRuns(finding, (run) => {
      const { file, compressedFile, omittedFile, traceFile, logs = {} } = run;
      const regenerated = omittedFile?.replace(/\.omitted$/, '');
      names.push(file, compressedFile, omittedFile, regenerated, traceFile, ...Object.values(logs));
      for (const { anomalies } of run.verdicts) names.push(...anomalies.map(({ disk }) => disk));
      return run;
    });
  }
  return names;
}

const readJson = (file: string): unknown => JSON.parse(readFileSync(file, 'utf8'));

const patterns = z.array(z.string());
const files = z.record(z.string(), z.number());
const liveSchema = z.object({ process: z.number(), world: z.string(), patterns });
const manifestSchema = z.union([
  z.object({ pitchpole: z.literal(1), patterns, files: files.optional() }),
  // The manifest of a folder under `--out`.
  z.object({ finishedAt: z.number(), passed: z.boolean(), patterns: patterns.optional(), files }),
]);

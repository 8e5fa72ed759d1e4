/**
 * Tells pitchpole's files from the user's in a results folder. A name proves nothing: a file is pitchpole's only if a run in
 * the folder accounts for it. Only the folder's own entries are considered, so no listed name can lead out of it.
 */
import { closeSync, openSync, readdirSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { z } from 'zod';
import type { SuiteResult } from '../../harness/core/model/finding.ts';
import { manifestName, sizesOf } from '../../harness/histories/retention.ts';
import { logsName, mapRuns, readSuite } from '../../harness/histories/store.ts';
import { readProgress } from '../../harness/suite/results/progress.ts';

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
  const names = Object.keys(sizes).filter((name) => !records.includes(name) && isReserved(name, patterns));
  const listed = new Set(suite && listedIn(suite));
  // Earlier releases wrote no manifest, and a result lists only the runs that its report shows.
  const unlisted = names.filter((name) => historySuffix.test(name) && !listed.has(name) && hasSignature(folder, name));
  const isOfUnlisted = (name: string): boolean =>
    unlisted.some(
      (history) => name === history || (!name.includes('.jsonl') && name.startsWith(`${logsName(history)}.`)),
    );
  const isOwn = (name: string): boolean => {
    if (!runSuffix.test(name)) return hasSignature(folder, name) || (sizes[name] === 0 && name.endsWith('.part'));
    if (listed.has(name) || manifest?.files?.[name] === sizes[name])
      return sizes[name] === 0 || hasSignature(folder, name);
    if (manifest !== undefined && manifest.files === undefined) return sizes[name] === 0 || hasSignature(folder, name);
    if (manifest !== undefined && progress === undefined) return false;
    return isOfUnlisted(name) || (suite?.configuration !== undefined && name.startsWith('config-start.'));
  };
  return [...names.filter(isOwn), ...records];
}

const commonName =
  /^((result|progress|live|\.manifest)\.json(\.part)?|index\.html|junit\.xml|summary\.md|pitchpole-report\.js|mutants-.+\.html|config-start\..*(log|log\.older|trace\.json\.gz))$/;
const runSuffix = /\.(jsonl(\.gz|\.omitted)?|log(\.older)?|trace\.json\.gz)$/;
const historySuffix = /\.(flawed|fixed|shrunk|resolved)(\.0x[\da-f]+(-\d+)?)?\.jsonl(\.gz|\.omitted)?$/;

/** How each kind of file begins, in every release. A log can begin with anything. */
const signatures: Readonly<Record<string, RegExp>> = {
  html: /^<!doctype html>\n<html lang="en" data-page="(index|finding)"/,
  xml: /^<\?xml .*\n<testsuites (tests="0" failures="0" errors="0" skipped="0"|[^>]*><testsuite name="[^"]* \((sim|docker|process)\)")/,
  md: /^## pitchpole: /,
  js: /^"use strict";\(\(\)=>\{/,
  part: /^\{\s*"(id|version|process)":/,
  jsonl: /^\{"t":"header","pitchpole":/,
  omitted: /^\{"omitted":/,
  gz: /^.\x8b/,
  log: /^/,
  older: /^/,
};

function hasSignature(folder: string, name: string): boolean {
  const start = Buffer.alloc(512);
  const descriptor = openSync(join(folder, name), 'r');
  try {
    const text = start.toString('latin1', 0, readSync(descriptor, start));
    return signatures[name.slice(name.lastIndexOf('.') + 1)]?.test(text) ?? false;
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

/**
 * Deletes old runs. A run's folder has a manifest that lists the files that pitchpole wrote, and a folder is deleted only if it
 * holds nothing else. Folders without such a manifest, such as those of earlier releases and those named with `--results`, are
 * never touched.
 */
import { randomUUID } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { z } from 'zod';

export const manifestName = '.manifest.json';

const manifestSchema = z.object({
  /** The folder's name. A folder that the user has copied or renamed is theirs. */
  id: z.string(),
  /** Milliseconds since the epoch. IDs have only seconds. */
  finishedAt: z.number(),
  passed: z.boolean(),
  /** Set if the folder is one of several that count as one run, such as the shards of a suite. */
  group: z.object({ name: z.string(), part: z.string() }).optional(),
  /** The size of each file in bytes. */
  files: z.record(z.string(), z.number()),
});

type Manifest = z.infer<typeof manifestSchema>;
export type RunGroup = NonNullable<Manifest['group']>;

/** Marks a run as finished. Until then, its folder is neither counted nor deleted. */
export function writeManifest(folder: string, run: Pick<Manifest, 'passed' | 'group'>, files: Iterable<string>): void {
  const finishedAt = performance.timeOrigin + performance.now();
  save(folder, { id: basename(folder), finishedAt, ...run, files: sizesOf(folder, files) });
}

/** Records files that a later command wrote to a run's folder, if the folder has a manifest. */
export function addToManifest(folder: string, files: Iterable<string>): void {
  const manifest = readManifest(folder);
  if (manifest !== undefined) save(folder, { ...manifest, files: { ...manifest.files, ...sizesOf(folder, files) } });
}

/** Deletes the runs that passed and are not among the newest `keep` finished runs. */
export function prune(root: string, keep: number): void {
  const runs = readdirSync(root, { withFileTypes: true })
    // A symbolic link is not a directory here.
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => readManifest(join(root, name)) ?? [])
    .sort((a, b) => b.finishedAt - a.finishedAt);
  for (const group of groupsOf(runs).slice(keep)) {
    // The shards that passed are needed to merge one that failed.
    if (group.every(({ passed }) => passed)) for (const run of group) remove(join(root, run.id), run);
  }
}

/** A part that occurs again belongs to another execution of the same command. */
function groupsOf(runs: readonly Manifest[]): Manifest[][] {
  const groups: Manifest[][] = [];
  const open = new Map<string, Manifest[]>();
  for (const run of runs) {
    const others = run.group && open.get(run.group.name);
    if (others?.every(({ group }) => group?.part !== run.group?.part)) {
      others.push(run);
      continue;
    }
    const group = [run];
    groups.push(group);
    if (run.group !== undefined) open.set(run.group.name, group);
  }
  return groups;
}

function remove(folder: string, { files }: Manifest): void {
  try {
    const names = readdirSync(folder).filter((name) => name !== manifestName);
    const sizes = sizesOf(folder, names);
    if (!names.every((name) => Object.hasOwn(sizes, name) && sizes[name] === files[name])) return;
    // Without its result, the folder is no longer a run. The manifest goes last, so that a later run can finish the job.
    for (const name of ['result.json', ...names, manifestName]) rmSync(join(folder, name), { force: true });
    rmdirSync(folder);
  } catch {
    // Another process is deleting the folder too, or it is read-only. Neither affects the current run.
  }
}

/** Leaves out what is missing or is not a regular file. */
export const sizesOf = (folder: string, names: Iterable<string>): Manifest['files'] =>
  Object.fromEntries(
    [...names].flatMap((name) => {
      const stats = lstatSync(join(folder, name), { throwIfNoEntry: false });
      return stats?.isFile() ? [[name, stats.size]] : [];
    }),
  );

function save(folder: string, manifest: Manifest): void {
  const file = join(folder, manifestName);
  const part = `${file}.${randomUUID()}.part`;
  writeFileSync(part, JSON.stringify(manifest));
  renameSync(part, file);
}

function readManifest(folder: string): Manifest | undefined {
  try {
    const file = join(folder, manifestName);
    if (!lstatSync(file).isFile()) return undefined;
    const manifest = manifestSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
    return manifest.id === basename(folder) ? manifest : undefined;
  } catch {
    return undefined;
  }
}

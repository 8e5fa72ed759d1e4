/** Folders that take seconds to build, kept in `~/.cache/pitchpole/lockstep` under a hash of their inputs. */
// biome-ignore-all lint/plugin: The cache ages in real time, and no run can see it.
import { createHash, randomUUID } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import { type Manifest, manifestOf, matchesManifest } from './manifest.ts';
import { removeAtEnd } from './scratch.ts';

const maxIdleMs = 7 * 24 * 3600 * 1000;
/** A file beside each folder holds the folder's name. It shows that the folder is the cache's, and when it was last used. */
const stampSuffix = '.last-used';

/** An entry has the built files in a folder of their own, because their users list or copy all of them. */
const layout = { files: 'files', manifest: 'manifest.json' };

type Builder = (folder: string) => Promise<void>;

const folders = new Map<string, Promise<string>>();

/** Returns the folder for `inputs`, which must not be changed. If it is missing or damaged, `build` fills an empty one. */
export function cachedFolder(kind: string, inputs: unknown, build: Builder): Promise<string> {
  // With the layout in the hash, releases that lay an entry out differently can share the cache.
  const name = `${kind}-${createHash('sha256')
    .update(JSON.stringify([layout, inputs]))
    .digest('hex')
    .slice(0, 16)}`;
  const folder = folders.get(name) ?? findOrBuild(name, build);
  folders.set(name, folder);
  return folder;
}

/**
 * A damaged entry is passed over, and its replacement gets the next number. Removing it at once could hit a folder that is not the
 * cache's, or one that another thread has just rebuilt. It is no longer stamped, so `removeUnused` takes it later.
 */
async function findOrBuild(name: string, build: Builder): Promise<string> {
  const cache = openCache();
  for (let number = 1; ; number++) {
    const entry = join(cache, number === 1 ? name : `${name}-${number}`);
    const exists = lstatSync(entry, { throwIfNoEntry: false }) !== undefined;
    if (exists && !isIntact(entry)) continue;
    try {
      writeFileSync(`${entry}${stampSuffix}`, basename(entry));
    } catch (cause) {
      // A cache that cannot be written serves what it has.
      if (!exists) throw unwritable(cache, cause);
    }
    if (!exists) await buildEntry(cache, entry, build);
    return join(entry, layout.files);
  }
}

function isIntact(entry: string): boolean {
  try {
    const manifest = JSON.parse(readFileSync(join(entry, layout.manifest), 'utf8')) as Manifest;
    return matchesManifest(join(entry, layout.files), manifest);
  } catch {
    return false;
  }
}

/** Concurrent builds each use their own draft, and the first rename wins. */
async function buildEntry(cache: string, entry: string, build: Builder): Promise<void> {
  removeUnused(cache);
  const draft = join(cache, `draft-${randomUUID()}`);
  const files = join(draft, layout.files);
  removeAtEnd(draft);
  // An entry may hold a user's image or database, and a cache that was restored in CI may be open to others.
  mkdirSync(files, { recursive: true, mode: 0o700 });
  try {
    await build(files);
    writeFileSync(join(draft, layout.manifest), JSON.stringify(manifestOf(files)));
    renameSync(draft, entry);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    if (!existsSync(entry)) throw error;
  }
}

export function openCache(): string {
  const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'pitchpole', 'lockstep');
  try {
    mkdirSync(cache, { recursive: true, mode: 0o700 });
    return cache;
  } catch (cause) {
    throw unwritable(cache, cause);
  }
}

const unwritable = (cache: string, cause: unknown): HarnessError =>
  new HarnessError({
    code: 'missing',
    message: `Cannot write to the cache folder ${cache}: ${errorMessage(cause)}.`,
    hint: 'Set XDG_CACHE_HOME to a folder that you can write to.',
    cause,
  });

function removeUnused(cache: string): void {
  for (const stamp of readdirSync(cache).filter((name) => !name.startsWith('.') && name.endsWith(stampSuffix))) {
    const [file, name] = [join(cache, stamp), basename(stamp, stampSuffix)];
    try {
      if (Date.now() - statSync(file).mtimeMs <= maxIdleMs || readFileSync(file, 'utf8') !== name) continue;
      for (const path of [join(cache, name), file]) rmSync(path, { recursive: true, force: true });
    } catch {
      // Another process is removing it too.
    }
  }
}

/** A mounted file or folder of this machine. Its links are followed inside the container, never on this machine. */
import { createHash } from 'node:crypto';
import {
  createReadStream,
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { cachedFolder } from '../../native/cache.ts';
import { type Entry, folderEntry, type HostRange, type Layer, layerOf, linkEntry } from './layer.ts';

export interface HostLayer extends Layer {
  /** A hash of its names and its code. */
  readonly digest: string;
}

/** These change with every run or commit, and a program that lists them would never replay. */
const hiddenNames = new Set(['.pitchpole', '.git']);
/** The umask of a checkout must not change a run either. */
const writableByOthers = 0o022;

/** Owners, times, sockets and devices are left out. */
export async function hostLayer(source: string): Promise<HostLayer> {
  const entries: Record<string, Entry> = {};
  const versions: unknown[] = [];
  const visit = (path: string, file: string): void => {
    const stats = lstatSync(file);
    const mode = stats.mode & ~writableByOthers;
    if (stats.isSymbolicLink()) entries[path] = linkEntry(readlinkSync(file));
    else if (stats.isFile()) {
      // Python uses a compiled module only if its source has the time that the module records.
      const needsTime = file.endsWith('.py') && existsSync(join(dirname(file), '__pycache__'));
      entries[path] = {
        mode,
        data: { file, offset: 0, length: stats.size },
        ...(needsTime && { modified: Math.floor(stats.mtimeMs / 1000) }),
      };
      versions.push([stats.ino, stats.ctimeMs]);
    } else if (stats.isDirectory()) {
      entries[path] = folderEntry;
      for (const name of readdirSync(file).sort())
        if (!hiddenNames.has(name)) visit(join(path, name), join(file, name));
    }
  };
  visit('/', realpathSync(source));
  // Reading a whole runtime takes seconds, so it is done again only after a change.
  const folder = await cachedFolder('mount', [entries, versions], async (draft) =>
    writeFileSync(join(draft, 'sha256'), await digestOf(entries)),
  );
  return { ...layerOf(entries), digest: `sha256:${readFileSync(join(folder, 'sha256'), 'utf8')}` };
}

/** A digest goes into reports, and would confirm a guessed password. So it leaves out the contents of short files, except code. */
const mayBeSecret = (mode: number, { file, length }: HostRange): boolean =>
  length < 4096 && (mode & 0o111) === 0 && !/\.(py|rb|sh|pl|php|lua|[cm]?js|exs?|erl|beam|class|jar)$/.test(file);

async function digestOf(entries: Readonly<Record<string, Entry>>): Promise<string> {
  const hash = createHash('sha256');
  for (const [path, { mode, modified, target, data }] of Object.entries(entries)) {
    hash.update(JSON.stringify([path, mode, modified, target]));
    if (data === undefined || !('file' in data) || mayBeSecret(mode, data)) continue;
    for await (const chunk of createReadStream(data.file)) hash.update(chunk);
  }
  return hash.digest('hex');
}

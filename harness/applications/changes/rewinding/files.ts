/** Rewinds the files in one folder of the application. Each path is a table with at most one row. */
import { posix } from 'node:path';
import type { FileChange, FileEntry, OwnFolder } from '#harness/core/model/stack/own-container';
import { leaving, NotRewound, type Rewinder, reasonOf } from '../rewind.ts';
import { Journal, type Row } from './journal.ts';
import { batchesOf, type Edit, rewinderOf } from './rows.ts';

/** Marks keep every version of a file, and one that grows may have thousands. */
const maxCharactersPerPath = 64 * 2 ** 20;

export async function rewindFiles(folder: OwnFolder): Promise<Rewinder> {
  const journal = new Journal();
  const skipped = new Map<string, string>();
  /** The size of the marked versions of each path that has changed. */
  const kept = new Map<string, number>();
  const unmarked = new Set<string>();
  const openGroups = new Set<string>();
  let [isDown, startedAt] = [false, 0];
  let hasChanged = false;
  const placeOf = (path: string): string => posix.join(folder.path, path);
  // The name of a file may be a session's token.
  function skip(path: string, why: string): void {
    const [top = ''] = folder.path === '/' ? posix.dirname(path).split('/') : [];
    skipped.set(path, `files under \`${placeOf(top)}\` of ${folder.node}, ${why}`);
  }

  /** What a new process has set up for itself is not the work of a request. */
  function isFromStart({ path, entry, changedAt = 0 }: FileChange, newStart: number): boolean {
    if (startedAt === 0 || startedAt === newStart || changedAt < newStart || kept.has(path)) return false;
    // Unless the last scan found it down, requests may have followed the start.
    return isDown || (entry?.kind === 'folder' && placeOf(path).startsWith('/tmp/'));
  }
  async function pull(): Promise<void> {
    const scan = await folder.scan();
    for (const change of scan?.changes ?? []) {
      const { path, entry } = change;
      if (change.isUnread) {
        skip(path, 'which are named like logs, caches or installed code');
        // In a volume, such a name may be that of an upload.
        if (folder.path !== '/') hasChanged = true;
        continue;
      }
      const text = entry && JSON.stringify(entry);
      if (text === journal.rowsOf(path)[0]?.text) continue;
      hasChanged = true;
      if (skipped.has(path)) continue;
      if (isFromStart(change, scan?.startedAt ?? 0)) skip(path, 'which it writes when it starts');
      else journal.replace(path, text === undefined ? [] : [text]);
      if (startedAt === 0) continue;
      kept.set(path, kept.get(path) ?? 0);
      unmarked.add(path);
    }
    [isDown, startedAt] = [scan === undefined, scan?.startedAt ?? startedAt];
  }
  async function write(edits: readonly Edit[]): Promise<void> {
    // The files of an embedded database or an index are valid only together. A lock that is held says nothing about its neighbors.
    const open = await folder.inUse(edits.map(({ table }) => table));
    for (const path of open) if (!path.endsWith('.lock')) openGroups.add(groupOf(placeOf(path)));
    for (const { table, back } of edits) {
      if (open.includes(table) || openGroups.has(groupOf(placeOf(table))))
        skip(table, 'which a process has open, or which are beside such a file');
      else if (back.map(entryOf).some(({ kind, content }) => kind === 'file' && content === undefined))
        skip(table, 'which are too large, or came with the image');
    }
    const wanted = edits.filter(({ table }) => !skipped.has(table)).sort((a, b) => a.table.length - b.table.length);
    const removed = wanted.filter(({ back }) => back.length === 0).reverse();
    if (removed.length > 0) await folder.write(removed.map(({ table }) => ({ path: table })));
    for (const rows of batchesOf(wanted.flatMap(({ back }) => back)))
      await folder.write(rows.map((row) => ({ path: row.table, entry: entryOf(row) })));
    const folders = removed.filter(({ gone }) => gone.some((row) => entryOf(row).kind === 'folder'));
    if (folders.length > 0) await pull();
    for (const { table } of folders) if (journal.sizeOf(table) > 0) skip(table, 'such as logs and sockets');
  }

  try {
    await pull();
  } catch (error) {
    const unseen = `files under \`${folder.path}\` of ${folder.node} (${reasonOf(error)})`;
    return { ...leaving(unseen), hasChangedFiles: async () => true };
  }
  const rows = rewinderOf({ journal, skipped, pull, write, isAway: () => isDown });
  return {
    unrewound: () => [...new Set(skipped.values())],
    hasChangedFiles: () =>
      pull().then(
        () => hasChanged,
        () => true,
      ),
    async mark() {
      const restore = await rows.mark();
      for (const path of unmarked) {
        const size = (kept.get(path) ?? 0) + (journal.rowsOf(path)[0]?.text.length ?? 0);
        kept.set(path, size);
        if (size > maxCharactersPerPath) skip(path, 'which have too many large versions');
      }
      unmarked.clear();
      hasChanged = false;
      return async (options) => {
        await restore(options).catch((error: unknown) => {
          throw error instanceof NotRewound ? new NotRewound('a file differs from what was written back') : error;
        });
        hasChanged = false;
      };
    },
  };
}

const entryOf = ({ text }: Row): FileEntry => JSON.parse(text);

/** A file's folder. `/tmp` is shared by all, so there it is the start of its name: `app` for `app.db-wal`. */
const groupOf = (place: string): string =>
  posix.dirname(place) === '/tmp' ? place.replace(/\b[.-].*/, '') : posix.dirname(place);

/**
 * The directory of a simulated disk. As in a real file system, names are synced separately from contents: without
 * `syncDirectory`, a power loss can remove a synced file or undo a rename. As in a journaling file system, a prefix of
 * the unsynced changes survives.
 */
import type { Nanos } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import { createFileContent, type FileContent } from './file-content.ts';
import { Names } from './names.ts';

export interface File {
  readonly content: FileContent;
  /** The completion time of the latest sync. A file's syncs complete in order. */
  lastSync: Nanos;
}

type Change =
  | { readonly kind: 'create'; readonly name: string; readonly file: File }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string; readonly isFolder: boolean }
  | { readonly kind: 'exchange'; readonly one: string; readonly other: string }
  | { readonly kind: 'remove'; readonly name: string }
  | { readonly kind: 'elsewhere'; undo(): void };

export type Directory = ReturnType<typeof createDirectory>;

export function createDirectory() {
  let cached = new Names<File>();
  let durable = new Names<File>();
  let pending: Change[] = [];
  /** The files that have ever had a second name. */
  const linked = new WeakSet<FileContent>();
  /** The journal position of `pending[0]`. */
  let origin = 0;

  const get = (name: string): File => {
    const file = cached.get(name);
    if (file === undefined) throw new Error(`there is no file ${name}`);
    return file;
  };
  const change = (entry: Change): void => {
    apply(cached, entry);
    pending.push(entry);
  };
  /** Makes all changes before `mark` durable. */
  const settle = (mark: number): void => {
    const count = Math.max(0, Math.min(pending.length, mark - origin));
    for (const entry of pending.splice(0, count)) apply(durable, entry);
    origin += count;
  };
  const rollBack = (): void => {
    for (const entry of pending.toReversed()) if (entry.kind === 'elsewhere') entry.undo();
    origin += pending.length;
    pending = [];
    cached = new Names(durable);
  };

  return {
    get,
    find: (name: string): File | undefined => cached.get(name),
    /** Creates the file if it does not exist. */
    open(name: string): File {
      let file = cached.get(name);
      if (file === undefined) {
        file = { content: createFileContent(), lastSync: 0 };
        change({ kind: 'create', name, file });
      }
      return file;
    },
    link(from: string, name: string): void {
      const file = get(from);
      linked.add(file.content);
      change({ kind: 'create', name, file });
    },
    linksTo(content: FileContent): string[] | undefined {
      if (!linked.has(content)) return undefined;
      return [...cached.keys()].filter((name) => get(name).content === content);
    },
    rename(from: string, to: string, isFolder: boolean): void {
      get(from);
      change({ kind: 'rename', from, to, isFolder });
    },
    remove(name: string): void {
      get(name);
      change({ kind: 'remove', name });
    },
    exchange(one: string, other: string): void {
      change({ kind: 'exchange', one, other });
    },
    journal(undo: () => void): void {
      change({ kind: 'elsewhere', undo });
    },
    namesIn: (folder: string): string[] => cached.in(folder),
    list: (): string[] => [...cached.keys()].sort(),
    files: (): ReadonlySet<File> => new Set(cached.values()),
    /** Also those that a power loss could bring back. */
    contents: (): FileContent[] =>
      [...cached.values(), ...durable.values(), ...pending.flatMap((entry) => ('file' in entry ? entry.file : []))].map(
        ({ content }) => content,
      ),
    mark: (): number => origin + pending.length,
    settle,
    /** Keeps a random prefix of the pending changes unless it `losesAll`, and returns the number rolled back. */
    powerCut(random: Random, losesAll: boolean): number {
      if (!losesAll) settle(origin + random.int(0, pending.length));
      const undone = pending.length;
      rollBack();
      return undone;
    },
    /** Deletes all files and returns their number. */
    wipe(): number {
      const count = [...cached.keys()].length;
      durable = new Names();
      rollBack();
      return count;
    },
  };
}

/** No file has this name. */
const aside = '\0';

function apply(names: Names<File>, change: Change): void {
  switch (change.kind) {
    case 'create':
      names.set(change.name, change.file);
      break;
    case 'rename':
      move(names, change.from, change.to, change.isFolder);
      break;
    case 'exchange':
      move(names, change.one, aside, true);
      move(names, change.other, change.one, true);
      move(names, aside, change.other, true);
      break;
    case 'remove':
      names.delete(change.name);
      break;
    case 'elsewhere':
      break;
  }
}

function move(names: Names<File>, from: string, to: string, isFolder: boolean): void {
  const prefix = `${from}/`;
  const inside = isFolder ? [...names.keys()].filter((name) => name.startsWith(prefix)) : [];
  for (const name of [from, ...inside]) {
    const file = names.get(name);
    if (file === undefined || from === to) continue;
    names.delete(name);
    names.set(to + name.slice(from.length), file);
  }
}

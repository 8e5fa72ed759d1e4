/**
 * What Linux does after a failed fsync: it reports the error once to each open descriptor, and treats the pages as clean. The next
 * fsync then succeeds but saves nothing, until the file is written again.
 */

import { readdirSync, readFileSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { unless } from '../files/confined.ts';
import { containerPids } from '../processes.ts';
import type { FileCall } from '../tracer/tracer.ts';

export interface FailedSyncs {
  failed(sync: FileCall): void;
  written(write: FileCall): void;
  closed(close: FileCall): void;
  /** What an earlier failure means for this sync. */
  consequenceFor(sync: FileCall): 'error' | 'saves-nothing' | undefined;
}

const gone = ['ENOENT', 'ESRCH', 'EACCES'];

export function createFailedSyncs(): FailedSyncs {
  /** For each file whose sync has failed: the descriptors that have not seen the error, as paths in /proc. */
  const uninformed = new Map<string | undefined, Set<string>>();
  return {
    failed(sync) {
      const file = identityOf(sync.stats);
      if (file === undefined || uninformed.has(file)) return;
      const links = tracedWith(sync).flatMap(descriptorsOf);
      const ofFile = new Set(links.filter((link) => identityOf(unless(gone, () => statSync(link))) === file));
      ofFile.delete(linkOf(sync));
      uninformed.set(file, ofFile);
    },
    written: ({ stats }) => void uninformed.delete(identityOf(stats)),
    closed: (close) => void uninformed.get(identityOf(close.stats))?.delete(linkOf(close)),
    consequenceFor(sync) {
      const file = identityOf(sync.stats);
      const descriptors = uninformed.get(file);
      if (descriptors === undefined) return undefined;
      const wasUninformed = descriptors.delete(linkOf(sync));
      if (wasUninformed) return 'error';
      if (!tracedWith(sync).some((pid) => mayWriteUnseen(pid, sync))) return 'saves-nothing';
      uninformed.delete(file);
      return undefined;
    },
  };
}

const identityOf = (stats: Stats | undefined): string | undefined =>
  stats?.isFile() ? `${stats.dev}:${stats.ino}` : undefined;

const textOf = (path: string): string => unless(gone, () => readFileSync(path, 'utf8')) ?? '';

const entriesOf = (folder: string): string[] =>
  (unless(gone, () => readdirSync(folder)) ?? []).map((name) => `${folder}/${name}`);

const statusOf = (thread: number, field: string): number =>
  Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(textOf(`/proc/${thread}/status`))?.[1]);

const linkOf = ({ thread, descriptor }: FileCall): string => `/proc/${statusOf(thread, 'Tgid')}/fd/${descriptor}`;

const descriptorsOf = (pid: number): string[] => entriesOf(`/proc/${pid}/fd`);

/** The processes that have the same tracer. */
function tracedWith({ thread }: FileCall): number[] {
  const tracer = statusOf(thread, 'TracerPid');
  return tracer > 0 ? containerPids(thread).filter((pid) => statusOf(pid, 'TracerPid') === tracer) : [];
}

/** Through a shared mapping or io_uring. */
const mayWriteUnseen = (pid: number, { stats }: FileCall): boolean =>
  new RegExp(`^\\S+ .w.s \\S+ \\S+ ${stats?.ino}\\s`, 'm').test(textOf(`/proc/${pid}/maps`)) ||
  descriptorsOf(pid).some((link) => unless(gone, () => readlinkSync(link)) === 'anon_inode:[io_uring]');

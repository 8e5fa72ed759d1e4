/** ext4, XFS and the model store a new file's name when the file is synced. fsync(2) promises that only for a sync of its folder. */

import { parentOf } from '../core/disks/disk.ts';
import { isInFirstStart, type Recording } from './recording.ts';
import { shortPath } from './sites.ts';

/** Returns a note on the first new file that the store had synced, without its folder, when it sent an answer. */
export function notesOnNewNames({ moments }: Recording): string[] {
  /** The created files whose folder has not been synced since. */
  const created = new Map<string, { readonly isSynced: boolean }>();
  for (const moment of moments) {
    const { kind, path, names = {} } = moment.operation;
    for (const [name, { isSynced }] of created) {
      if (kind === 'sync-all' || names[name] === null || (kind === 'sync' && path === parentOf(name)))
        created.delete(name);
      else if (kind === 'sync' && path === name) created.set(name, { isSynced: true });
      else if (kind === 'send' && isSynced && !isInFirstStart(moment)) return [noteOn(name)];
    }
    if (kind === 'open') created.set(path, { isSynced: false });
  }
  return [];
}

const noteOn = (path: string): string =>
  `Note: the store synced the new file ${shortPath(path)}, but answered before it had synced its folder. ` +
  'ext4 and XFS keep such a file, so its loss was not tried. fsync(2) does not promise that';

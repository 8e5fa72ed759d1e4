/** Bugs of our own in the mechanisms that keep data, as those of `subtle.ts`. */
import { type Bug, oneEdit } from './bug.ts';

export const subtleData: Readonly<Record<string, readonly Bug[]>> = {
  partitioning: [
    oneEdit('moments-given-again', 'a restarted placement gives the moments of its last reservation once more', {
      file: 'placement.ts',
      from: 'moment = reserved;',
      to: 'moment = Math.max(0, reserved - 1000);',
    }),
    oneEdit('split-drops-a-slot', 'of a range of odd width one slot is in neither half', {
      file: 'ring.ts',
      from: 'widest.width -= width;',
      to: 'widest.width = width;',
    }),
  ],
  replication: [
    oneEdit(
      'lease-from-the-answer',
      'a primary counts its lease from when it hears the answer, not from when it asked',
      {
        file: 'primary.ts',
        from: 'Math.max(progress.heardAt, message.sentAt)',
        to: 'environment.clock.monotonic()',
      },
    ),
    oneEdit('longest-log-wins', 'a voter compares the lengths of logs, and not their last epochs', {
      file: 'election.ts',
      from: 'lastEpoch > own || (lastEpoch === own && length >= log.length)',
      to: 'length >= log.length',
    }),
  ],
  log: [
    oneEdit('unsynced-repeat', 'a message that comes again is acknowledged while its first copy waits for the disk', {
      file: 'segments.ts',
      from: 'if (others === undefined) again();\n        else others.push(again);',
      to: 'again();',
    }),
    oneEdit('producers-forgotten', 'a restarted log does not know the producers whose last messages have expired', {
      file: 'segments.ts',
      from: 'newest.set(producer, last);',
      to: ';',
    }),
    oneEdit('directory-unsynced', 'a new segment is synced, and its name is not', {
      file: 'segments.ts',
      from: 'disk.syncDirectory(durably(() => disk.sync(file, durably(done))))',
      to: 'disk.sync(file, durably(done))',
    }),
  ],
  quorum: [
    oneEdit('seen-before-sync', 'a replica shows a write before it is on its disk', {
      file: 'store.ts',
      from: "      write({ kind: 'cell', key, cell }, () => {\n        take(key, cell);",
      to: "      take(key, cell);\n      write({ kind: 'cell', key, cell }, () => {",
    }),
    oneEdit('dots-again', 'a restarted coordinator numbers its writes from one again, under the same name', {
      file: 'coordinator.ts',
      from: 'random.int(0, 2 ** 40)',
      to: '0',
    }),
  ],
  snapshot: [
    oneEdit('heard-before-sync', 'a branch acknowledges money before its arrival is on the disk', {
      file: 'bank.ts',
      from: "log.settled(() => network.send(from, { kind: 'heard', number }));",
      to: "network.send(from, { kind: 'heard', number });",
    }),
    oneEdit(
      'delta-after-restart',
      'the first snapshot of a process holds changes only, whatever it was restored from',
      {
        file: 'saved-state.ts',
        from: 'let since = options.wholeEvery;',
        to: 'let since = found.number === 0 ? options.wholeEvery : 1;',
      },
    ),
  ],
  index: [
    oneEdit('replayed-pages-clean', 'pages that recovery took from the log are not written at the next checkpoint', {
      file: 'pages.ts',
      from: '      pages.set(page, content);\n      dirty.add(page);',
      to: '      pages.set(page, content);',
    }),
    oneEdit('read-before-sync', 'a read shows a row whose transaction is not on the disk yet', {
      file: 'indexed-table.ts',
      from: 'pages.settled(() => reply({ value }));',
      to: 'reply({ value });',
    }),
  ],
};

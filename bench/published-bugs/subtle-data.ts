/** Our own subtle bugs for the storage mechanisms. See `subtle.ts`. */
import { type BugSet, oneEdit } from './bug.ts';

export const subtleData: BugSet = {
  partitioning: [
    oneEdit('moments-given-again', 'a restarted placement service reissues the timestamps of its last reservation', {
      file: 'placement.ts',
      from: 'timestamp = reserved;',
      to: 'timestamp = Math.max(0, reserved - 1000);',
    }),
    oneEdit('split-drops-a-slot', 'splitting a range of odd width leaves one slot in neither half', {
      file: 'ring.ts',
      from: 'widest.width -= width;',
      to: 'widest.width = width;',
    }),
  ],
  replication: [
    oneEdit('lease-from-the-answer', 'a primary counts its lease from the reply instead of from its request', {
      file: 'primary.ts',
      from: 'Math.max(progress.lastContactAt, message.sentAt)',
      to: 'environment.clock.monotonic()',
    }),
    oneEdit('longest-log-wins', 'a voter compares log lengths instead of last epochs', {
      file: 'election.ts',
      from: 'lastEpoch > own || (lastEpoch === own && length >= log.length)',
      to: 'length >= log.length',
    }),
  ],
  log: [
    oneEdit('unsynced-repeat', 'a duplicate message is acknowledged before the original is durable', {
      file: 'segments.ts',
      from: 'if (others === undefined) acknowledgeRetry();\n        else others.push(acknowledgeRetry);',
      to: 'acknowledgeRetry();',
    }),
    oneEdit('producers-forgotten', 'a restarted log forgets producers whose last messages have expired', {
      file: 'segments.ts',
      from: 'newest.set(producer, last);',
      to: ';',
    }),
    oneEdit('directory-unsynced', 'a new segment is synced, but its directory entry is not', {
      file: 'segments.ts',
      from: 'disk.syncDirectory(durably(() => disk.sync(file, durably(done))))',
      to: 'disk.sync(file, durably(done))',
    }),
  ],
  quorum: [
    oneEdit('seen-before-sync', 'a replica exposes a write before it is durable', {
      file: 'store.ts',
      from: "      write({ kind: 'cell', key, cell }, () => {\n        apply(key, cell);",
      to: "      apply(key, cell);\n      write({ kind: 'cell', key, cell }, () => {",
    }),
    oneEdit('dots-again', 'a restarted coordinator reuses write numbers under the same name', {
      file: 'coordinator.ts',
      from: 'random.int(0, 2 ** 40)',
      to: '0',
    }),
  ],
  snapshot: [
    oneEdit('heard-before-sync', 'a branch acknowledges a transfer before it is durable', {
      file: 'bank.ts',
      from: "log.settled(() => network.send(from, { kind: 'heard', number }));",
      to: "network.send(from, { kind: 'heard', number });",
    }),
    oneEdit(
      'delta-after-restart',
      'the first snapshot after a restart is incremental, regardless of what was restored',
      {
        file: 'saved-state.ts',
        from: 'let since = options.wholeEvery;',
        to: 'let since = restored.number === 0 ? options.wholeEvery : 1;',
      },
    ),
  ],
  index: [
    oneEdit('replayed-pages-clean', 'pages replayed from the log are not written at the next checkpoint', {
      file: 'pages.ts',
      from: '      pages.set(page, content);\n      dirty.add(page);',
      to: '      pages.set(page, content);',
    }),
    oneEdit('read-before-sync', 'a read returns a row whose transaction is not yet durable', {
      file: 'indexed-table.ts',
      from: 'pages.settled(() => reply({ value }));',
      to: 'reply({ value });',
    }),
  ],
};

import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'unused-offsets-count-as-retained',
    set: 'closed-gaps',
    about: 'after a restart, unused offsets count towards the retention limit, so messages expire too early',
    edits: [
      { file: 'segments.ts', from: 'others.filter((message) => message !== undefined).length', to: 'others.length' },
    ],
  },
  {
    name: 'late-copy-appended',
    set: 'closed-gaps',
    about: "a late copy of a message that is older than its producer's latest is appended again",
    edits: [{ file: 'segments.ts', from: 'number > before.number', to: 'number !== before.number' }],
  },
  {
    name: 'durable-offset-lags',
    set: 'closed-gaps',
    about: 'after syncs complete out of order, polls no longer return the newest acknowledged messages',
    edits: [
      {
        file: 'segments.ts',
        from: 'while (synced.delete(durable)) durable++;',
        to: 'if (synced.delete(durable)) durable++;',
      },
    ],
  },
  {
    name: 'snapshot-has-unsynced-messages',
    set: 'closed-gaps',
    about:
      'the producer snapshot includes a message that a power failure erases, and its retry is acknowledged without an append',
    edits: [{ file: 'segments.ts', from: 'producers.save([...expired],', to: 'producers.save([...newest],' }],
  },
  {
    name: 'unsynced-repeat',
    set: 'subtle',
    about: 'a duplicate message is acknowledged before the original is durable',
    edits: [
      {
        file: 'segments.ts',
        from: 'if (others === undefined) acknowledgeRetry();\n        else others.push(acknowledgeRetry);',
        to: 'acknowledgeRetry();',
      },
    ],
  },
  {
    name: 'producers-forgotten',
    set: 'subtle',
    about: 'a restarted log forgets producers whose last messages have expired',
    edits: [{ file: 'segments.ts', from: 'newest.set(producer, last);', to: ';' }],
  },
  {
    name: 'directory-unsynced',
    set: 'subtle',
    about: 'a new segment is synced, but its directory entry is not',
    edits: [
      {
        file: 'segments.ts',
        from: 'disk.syncDirectory(durably(() => disk.sync(file, durably(done))))',
        to: 'disk.sync(file, durably(done))',
      },
    ],
  },
  {
    name: 'producers-not-recovered',
    set: 'practice',
    about: 'a send that is retried across a restart is appended twice',
    edits: [
      { file: 'segments.ts', from: 'for (const [offset, message] of recovered) remember(offset, message);', to: '' },
    ],
  },
  {
    name: 'commit-acknowledged-before-sync',
    set: 'practice',
    about: 'an acknowledged offset commit goes back after a power failure',
    edits: [
      {
        file: 'log.ts',
        from: 'commits.save(committed, respond);',
        to: 'commits.save(committed, () => {}); respond();',
      },
    ],
  },
  {
    name: 'poll-before-sync',
    set: 'practice',
    about: 'a consumer reads a record that a power failure then erases',
    edits: [{ file: 'segments.ts', from: 'Math.min(durable, start + pollRecords)', to: 'start + pollRecords' }],
  },
  {
    name: 'recovered-segments-not-rewritten',
    set: 'practice',
    about:
      'a record whose sync failed is served and acknowledged after the restart, and a power failure then erases it',
    edits: [{ file: 'segments.ts', from: 'disk.write(file, 0, bytes);', to: '' }],
  },
  {
    name: 'segments-sorted-as-text',
    set: 'practice',
    about:
      'a log with more than ten segments loses its newest acknowledged records in a restart and reuses their offsets',
    edits: [
      {
        file: 'segments.ts',
        from: 'Number(file.slice(key.length + 1)));',
        to: 'Number(file.slice(key.length + 1))).sort();',
      },
    ],
  },
  {
    name: 'saves-only-last-commit',
    set: 'practice',
    about:
      'only the offsets of the latest commit are saved, so a restart loses the committed offsets of all other keys',
    edits: [
      {
        file: 'log.ts',
        from: 'commits.save(committed, respond);',
        to: 'commits.save(request.offsets as Offsets, respond);',
      },
    ],
  },
  {
    name: 'unreadable-last-segment-reused',
    set: 'held-out',
    about:
      'if the last segment has no readable record, its offsets are assigned again, so one offset gets two messages',
    edits: [
      {
        file: 'segments.ts',
        from: '((segments.at(-1) ?? -1) + 1) * segmentRecords',
        to: '(segmentOf(Math.max(first - 1, ...recovered.keys())) + 1) * segmentRecords',
      },
    ],
  },
  {
    name: 'producer-remembered-after-sync',
    set: 'held-out',
    about: 'a message is remembered only once it is synced, so a retry during a slow sync is appended a second time',
    edits: [
      { file: 'segments.ts', from: '- 1;\n    remember(offset, message);\n', to: '- 1;\n' },
      {
        file: 'segments.ts',
        from: '      synced.add(offset);',
        to: '      remember(offset, message);\n      synced.add(offset);',
      },
    ],
  },
];

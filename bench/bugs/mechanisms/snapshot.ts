import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'exact-balance-refused',
    set: 'closed-gaps',
    about: 'A transfer of the whole balance is refused.',
    edits: [{ file: 'bank.ts', from: 'branch.balance(from) < amount', to: 'branch.balance(from) <= amount' }],
  },
  {
    name: 'logs-not-resynced',
    set: 'closed-gaps',
    about: 'A log whose sync failed is not rewritten, so the fallback to an older snapshot loses transfers.',
    edits: [{ file: 'saved-state.ts', from: 'replayed: logs', to: 'replayed: []' }],
  },
  {
    name: 'kept-counts-deltas',
    set: 'closed-gaps',
    about: 'After a restart, an incremental snapshot is kept as the fallback, without its base.',
    edits: [
      {
        file: 'saved-state.ts',
        from: 'read(disk, number, options)?.[0] === true',
        to: 'read(disk, number, options) !== undefined',
      },
    ],
  },
  {
    name: 'all-logs-assumed',
    set: 'closed-gaps',
    about: 'A branch without a readable snapshot starts empty, although its first logs are gone.',
    edits: [{ file: 'saved-state.ts', from: 'logs.at(-1) === logs.length', to: 'logs.length > 0' }],
  },
  {
    name: 'heard-before-sync',
    set: 'subtle',
    about: 'a branch acknowledges a transfer before it is durable',
    edits: [
      {
        file: 'bank.ts',
        from: "log.settled(() => network.send(from, { kind: 'heard', number }));",
        to: "network.send(from, { kind: 'heard', number });",
      },
    ],
  },
  {
    name: 'delta-after-restart',
    set: 'subtle',
    about: 'the first snapshot after a restart is incremental, regardless of what was restored',
    edits: [
      {
        file: 'saved-state.ts',
        from: 'let since = options.wholeEvery;',
        to: 'let since = restored.number === 0 ? options.wholeEvery : 1;',
      },
    ],
  },
  {
    name: 'credit-after-marker-recorded',
    set: 'practice',
    about: "a credit that follows its sender's marker is counted twice in a global snapshot",
    edits: [{ file: 'branch.ts', from: 'recording?.waiting.includes(from) !== true', to: 'recording === undefined' }],
  },
  {
    name: 'first-log-skipped',
    set: 'practice',
    about: 'recovery skips the log that follows the snapshot, so a restart loses acknowledged transfers',
    edits: [
      { file: 'saved-state.ts', from: 'number >= (restored?.number ?? 0)', to: 'number > (restored?.number ?? 0)' },
    ],
  },
  {
    name: 'late-acknowledgement-rewinds-queue',
    set: 'practice',
    about:
      'an acknowledgement that arrives out of order renumbers the queue, so the peer skips a credit and money disappears',
    edits: [{ file: 'branch.ts', from: 'if (done > 0) write(', to: 'if (done !== 0) write(' }],
  },
  {
    name: 'credit-sent-before-sync',
    set: 'practice',
    about:
      'a branch sends a credit before its debit is durable, so a power failure undoes only the debit and creates money',
    edits: [
      {
        file: 'bank.ts',
        from: "log.settled(() => network.send(to, { kind: 'entries', first, entries } as unknown as Json));",
        to: "network.send(to, { kind: 'entries', first, entries } as unknown as Json);",
      },
    ],
  },
  {
    name: 'in-flight-credit-records-live-balance',
    set: 'held-out',
    about:
      'a credit in flight copies the live balance into the snapshot, so later transfers leak in and the total is wrong',
    edits: [{ file: 'branch.ts', from: '[to]: (recording.balances[to] ?? 0) + amount }', to: '[to]: balance(to) }' }],
  },
  {
    name: 'delta-on-empty-base',
    set: 'held-out',
    about:
      'an incremental snapshot with an unreadable base is applied to an empty state, so balances and queues are silently reset',
    edits: [
      {
        file: 'saved-state.ts',
        from: 'const values = isFull ? new Map<string, Json>() : baseOf(disk, number, options);',
        to: 'const values = (isFull ? undefined : baseOf(disk, number, options)) ?? new Map<string, Json>();',
      },
      {
        file: 'saved-state.ts',
        from: 'values?.delete(name);\n    else values?.set(name, value);',
        to: 'values.delete(name);\n    else values.set(name, value);',
      },
    ],
  },
];

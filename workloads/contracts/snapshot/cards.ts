/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  corruption: {
    id: 'snapshot/corruption',
    title: 'Corrupted snapshot',
    card: {
      section: 'Mechanism Specifications, M14: Snapshot (P14)',
      symptoms: 'After a restore, balances are wrong or do not add up, or the node crashes or starts empty.',
      causes:
        'A damaged snapshot is loaded unchecked, old snapshots are deleted too early, an increment is applied to the wrong base, or a global snapshot omits messages in flight.',
      detection:
        'Restore snapshots regularly as a test, and verify their checksums and an invariant such as the total balance.',
      prevention:
        "Checksum every snapshot, sync a new one before deleting older ones, record each increment's base, and include in-flight messages.",
      resolution: 'Restore the newest intact snapshot and replay the log from there.',
    },
  },
} as const;

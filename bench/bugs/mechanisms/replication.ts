import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'lease-from-receipt',
    set: 'closed-gaps',
    about: 'a primary counts its lease from the receipt of an acknowledgement, so it serves stale reads after a pause',
    edits: [
      {
        file: 'primary.ts',
        from: 'Math.max(progress.lastContactAt, message.sentAt)',
        to: 'environment.clock.monotonic()',
      },
    ],
  },
  {
    name: 'votes-after-restart',
    set: 'closed-gaps',
    about: "a restarted node votes while the old primary's lease is valid, so the old primary serves stale reads",
    edits: [
      {
        file: 'replication.ts',
        from: 'lastContactAt: clock.monotonic(),',
        to: 'lastContactAt: Number.NEGATIVE_INFINITY,',
      },
    ],
  },
  {
    name: 'read-leases-not-awaited',
    set: 'closed-gaps',
    about: 'a new primary does not wait for the read leases of synchronous replicas, which then serve stale reads',
    edits: [{ file: 'primary.ts', from: 'readsSince: now,', to: 'readsSince: Number.NEGATIVE_INFINITY,' }],
  },
  {
    name: 'joins-early',
    set: 'closed-gaps',
    about: 'a wiped node votes before it has caught up, so a primary without the acknowledged writes is elected',
    edits: [{ file: 'replica.ts', from: 'matches && has >= message.length', to: 'matches' }],
  },
  {
    name: 'longest-log-wins',
    set: 'subtle',
    about: 'a voter compares log lengths instead of last epochs',
    edits: [
      {
        file: 'election.ts',
        from: 'lastEpoch > own || (lastEpoch === own && length >= log.length)',
        to: 'length >= log.length',
      },
    ],
  },
  {
    name: 'session-check-uses-log-length',
    set: 'practice',
    about: "a replica that has received a client's write but not applied it serves that client an older value",
    edits: [{ file: 'replica.ts', from: 'seen > visible', to: 'seen > log.length' }],
  },
  {
    name: 'heartbeat-acknowledges-unsynced',
    set: 'practice',
    about:
      'a reply to a heartbeat acknowledges entries that are not synced, so a power failure can lose an acknowledged write',
    edits: [{ file: 'replica.ts', from: 'Math.min(end, log.durable)', to: 'end' }],
  },
  {
    name: 'truncation-not-journaled',
    set: 'practice',
    about:
      'discarded entries return after a restart and shift the later ones, so reads return writes that were lost or miss acknowledged ones',
    edits: [{ file: 'log.ts', from: 'write({ cut: length }, () => {});', to: '' }],
  },
  {
    name: 'freshness-counted-from-receipt',
    set: 'practice',
    about:
      'a delayed message from the primary counts as fresh, so a replica serves reads that are older than the lease allows',
    edits: [
      {
        file: 'replica.ts',
        from: 'Math.max(member.freshAsOf, echo.at)',
        to: 'Math.max(member.freshAsOf, member.lastContactAt)',
      },
    ],
  },
  {
    name: 'new-primary-reads-early',
    set: 'practice',
    about:
      'a new primary serves reads before its first entry commits, so a client misses a write that the previous primary acknowledged',
    edits: [{ file: 'primary.ts', from: 'member.visible < leadership.first || ', to: '' }],
  },
  {
    name: 'sessions-survive-truncation',
    set: 'practice',
    about: 'truncated writes stay in the session table, so a retry after a failover is acknowledged but never applied',
    edits: [
      { file: 'log.ts', from: '    starts = [];\n    sessions = new Map();\n', to: '    starts = [];\n' },
      { file: 'log.ts', from: 'let sessions = new Map', to: 'const sessions = new Map' },
    ],
  },
  {
    name: 'longer-log-wins-vote',
    set: 'practice',
    about:
      'a longer log from an older epoch wins votes, so a former primary can return and overwrite acknowledged writes',
    edits: [
      {
        file: 'election.ts',
        from: 'lastEpoch > own || (lastEpoch === own && length >= log.length)',
        to: 'lastEpoch > own || length >= log.length',
      },
    ],
  },
  {
    name: 'log-match-checks-only-length',
    set: 'held-out',
    about:
      "a replica keeps a deposed primary's entries under the new primary's log and serves writes that never committed",
    edits: [
      {
        file: 'replica.ts',
        from: '  const { after, afterEpoch, entries } = message;\n  if (log.epochAt(after) !== afterEpoch) {',
        to: '  const { after, entries } = message;\n  if (after > log.length) {',
      },
    ],
  },
  {
    name: 'pre-vote-counted-as-vote',
    set: 'held-out',
    about:
      'a late pre-vote counts in the real election, so two primaries can share an epoch and lose acknowledged writes',
    edits: [
      { file: 'election.ts', from: '{ trial, epoch, granted }: Vote', to: '{ epoch, granted }: Vote' },
      {
        file: 'election.ts',
        from: 'campaign?.trial === trial && campaign.epoch === epoch',
        to: 'campaign?.epoch === epoch',
      },
    ],
  },
];

import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'duplicates-forgotten',
    set: 'weak-spots',
    about: 'a restarted shard performs a late duplicate of a write again',
    edits: [{ file: 'shard.ts', from: 'seen.add(command.name);', to: '' }],
  },
  {
    name: 'pool-leaks-on-timeout',
    set: 'closed-gaps',
    about: "a request that times out stays in the pool, so a shard's keys are rejected for good after its outage",
    edits: [
      {
        file: 'router.ts',
        from: 'waiting.set(pool, (waiting.get(pool) ?? 1) - 1);',
        to: 'if (body !== undefined) waiting.set(pool, (waiting.get(pool) ?? 1) - 1);',
      },
    ],
  },
  {
    name: 'stale-taken',
    set: 'closed-gaps',
    about: 'a late confirmation of an earlier move completes the current one, so the writes to the slot are lost',
    edits: [
      {
        file: 'placement.ts',
        from: 'moves.get(message.slot)?.epoch !== message.epoch',
        to: '!moves.has(message.slot)',
      },
    ],
  },
  {
    name: 'commit-lost-is-error',
    set: 'closed-gaps',
    about: 'a transfer whose commit got no reply is reported as failed, although it took effect',
    edits: [{ file: 'transactions.ts', from: "done({ lost: 'a shard has not answered' })", to: 'done(shardTimeout)' }],
  },
  {
    name: 'suspect-is-dead',
    set: 'closed-gaps',
    about: 'a router rejects the requests for a shard that is only suspected, and may be healthy',
    edits: [{ file: 'gossip.ts', from: "known(node).status === 'dead'", to: "known(node).status !== 'alive'" }],
  },
  {
    name: 'moments-given-again',
    set: 'subtle',
    about: 'a restarted placement service reissues the timestamps of its last reservation',
    edits: [{ file: 'placement.ts', from: 'timestamp = reserved;', to: 'timestamp = Math.max(0, reserved - 1000);' }],
  },
  {
    name: 'split-drops-a-slot',
    set: 'subtle',
    about: 'splitting a range of odd width leaves one slot in neither half',
    edits: [{ file: 'ring.ts', from: 'widest.width -= width;', to: 'widest.width = width;' }],
  },
  {
    name: 'timeout-reported-failed',
    set: 'practice',
    about: 'a write that timed out at the router is reported as failed although it took effect',
    edits: [
      {
        file: 'router.ts',
        from: "reply({ lost: 'the shard did not answer' })",
        to: "reply({ error: 'the shard did not answer' })",
      },
    ],
  },
  {
    name: 'late-forget-clears-slot',
    set: 'practice',
    about: 'a late message from an earlier move erases the rows of a slot that has since moved back',
    edits: [
      {
        file: 'shard.ts',
        from: 'else if (slotAt(slot).epoch === epoch) slotAt(slot).rows.clear();',
        to: 'else slotAt(slot).rows.clear();',
      },
    ],
  },
  {
    name: 'aborted-commit-goes-on',
    set: 'practice',
    about:
      'a transfer that a reader has aborted is acknowledged and credits its second account without debiting the first',
    edits: [{ file: 'transactions.ts', from: 'if (!isDone(committed)) return retry();', to: '' }],
  },
  {
    name: 'abort-clears-foreign-lock',
    set: 'practice',
    about:
      "an aborting transfer removes another transfer's lock, which then debits its first account without crediting the second",
    edits: [{ file: 'versions.ts', from: 'lock: isOpen ? null : row.lock', to: 'lock: null' }],
  },
  {
    name: 'lock-ignores-newer-version',
    set: 'practice',
    about:
      'a transfer overwrites a balance that another transfer committed after it was read, so money appears or disappears',
    edits: [
      {
        file: 'versions.ts',
        from: 'row.lock === null && (row.versions.at(-1)?.at ?? 0) < start && ',
        to: 'row.lock === null && ',
      },
    ],
  },
  {
    name: 'lock-resolved-at-start',
    set: 'practice',
    about: 'a reader commits a leftover lock at the start timestamp, so a snapshot can see half of a transfer',
    edits: [
      {
        file: 'transactions.ts',
        from: "{ do: 'settle', start, at: settledAt }",
        to: "{ do: 'settle', start, at: start }",
      },
    ],
  },
  {
    name: 'move-confirmed-before-sync',
    set: 'practice',
    about:
      'a shard confirms a moved slot before it is durable, so a power failure leaves the slot and its rows without an owner',
    edits: [
      {
        file: 'shard.ts',
        from: "else service.submit(settings.copyMs * 1e6, () => log({ do: 'own', slot, epoch, rows }, taken));",
        to: "else\n          service.submit(settings.copyMs * 1e6, () => {\n            log({ do: 'own', slot, epoch, rows }, () => {});\n            taken();\n          });",
      },
    ],
  },
  {
    name: 'rows-captured-before-release',
    set: 'held-out',
    about:
      'writes that are still being journaled when a slot starts to move are acknowledged but never reach the new owner',
    edits: [
      {
        file: 'shard.ts',
        from: 'const copy = (slot: number, to: NodeId, epoch: number): void =>',
        to: 'const copy = (slot: number, to: NodeId, epoch: number, rows: Rows): void =>',
      },
      { file: 'shard.ts', from: 'rows: [...slotAt(slot).rows], from: self }', to: 'rows, from: self }' },
      {
        file: 'shard.ts',
        from: "        if (settings.releasesFirst && slotAt(slot).owned)\n          log({ do: 'release', slot, epoch }, () => copy(slot, to, epoch));\n        else copy(slot, to, epoch);",
        to: "        const rows = [...slotAt(slot).rows];\n        if (settings.releasesFirst && slotAt(slot).owned)\n          log({ do: 'release', slot, epoch }, () => copy(slot, to, epoch, rows));\n        else copy(slot, to, epoch, rows);",
      },
    ],
  },
  {
    name: 'secondary-lock-names-itself',
    set: 'held-out',
    about: 'a reader aborts the credit of a transfer whose debit has committed, so money disappears',
    edits: [
      {
        file: 'transactions.ts',
        from: 'primary: first, value: secondValue }',
        to: 'primary: second, value: secondValue }',
      },
    ],
  },
];

import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'deletes-own-vote',
    set: 'published',
    source: 'https://github.com/hazelcast/hazelcast/pull/16643',
    about: 'a leader that loses its quorum steps down and clears its vote for the current term',
    edits: [
      {
        file: 'roles.ts',
        from: 'if (term > replica.term) setTerm(replica, term, null);',
        to: "if (term > replica.term || role === 'leader') setTerm(replica, term, null);",
      },
    ],
  },
  {
    name: 'commits-what-was-not-compared',
    set: 'published',
    source: 'https://github.com/atomix/copycat/issues/265',
    about: "a follower commits up to the leader's commit index, including entries that the message did not match",
    edits: [
      {
        file: 'follower.ts',
        from: 'const commit = Math.min(message.commit, lastNew);',
        to: 'const commit = Math.min(message.commit, log.last);',
      },
    ],
  },
  {
    name: 'truncates-without-conflict',
    set: 'published',
    source: 'https://github.com/hashicorp/raft/pull/113',
    about: 'a follower truncates its log at the first entry of each message, even without a conflict',
    edits: [
      {
        file: 'follower.ts',
        from: 'if (log.termAt(index) !== term) break;',
        to: 'if (log.termAt(index) !== term || index > 0) break;',
      },
    ],
  },
  {
    name: 'reads-before-own-commit',
    set: 'published',
    source: 'https://github.com/etcd-io/etcd/issues/7331',
    about: 'a new leader serves reads before committing an entry of its own term, and misses committed writes',
    edits: [
      {
        file: 'reads.ts',
        from: 'if (leadership === undefined || replica.applied < leadership.firstIndex) return;',
        to: 'if (leadership === undefined) return;',
      },
    ],
  },
  {
    name: 'snapshot-deletes-newer-entries',
    set: 'published',
    source: 'https://github.com/camunda/camunda/issues/6092',
    about: "installing a snapshot that ends within the follower's log deletes the later entries",
    edits: [
      {
        file: 'snapshot.ts',
        from: 'if (log.termAt(image.index) === image.term) {',
        to: 'if (log.last === image.index && log.termAt(image.index) === image.term) {',
      },
    ],
  },
  {
    name: 'votes-before-sync',
    set: 'published',
    source: 'https://github.com/tikv/tikv/issues/1610',
    about: 'a vote is sent before it is durable, so the node can vote again in the same term after a power failure',
    edits: [
      {
        file: 'election.ts',
        from: "replica.storage.whenDurable(() => {\n    if (replica.term === message.term && replica.vote === from) answer(replica, from, 'vote-reply', message.term, true);\n  });",
        to: "answer(replica, from, 'vote-reply', message.term, true);",
      },
    ],
  },
  {
    name: 'index-saved-before-entry',
    set: 'published',
    source: 'https://github.com/etcd-io/etcd/pull/6248',
    about: 'a snapshot claims an applied index whose entry it does not include, so a restart skips that entry',
    edits: [
      {
        file: 'apply.ts',
        from: 'const answer = machine.apply(entry);\n    replica.applied++;\n    const proposal',
        to: 'replica.applied++;\n    maybeSnapshot(replica);\n    const answer = machine.apply(entry);\n    const proposal',
      },
    ],
  },
  {
    name: 'retry-performed-twice',
    set: 'published',
    source: 'https://github.com/rabbitmq/khepri/pull/250',
    about: 'a command that is retried after a leader change is applied twice',
    edits: [
      {
        file: 'state-machine.ts',
        from: 'const before = answerOf(known, command.seq);\n      if (before !== undefined) return before;',
        to: '',
      },
    ],
  },
  {
    name: 'snapshot-takes-state-back',
    set: 'published',
    source: 'https://github.com/eBay/NuRaft/pull/407',
    about: 'a snapshot is installed although the follower has already applied later entries',
    edits: [
      {
        file: 'snapshot.ts',
        from: 'if (image.index > replica.commit) adopt(replica, image);',
        to: 'adopt(replica, image);',
      },
    ],
  },
  {
    name: 'changes-members-too-early',
    set: 'published',
    source: 'https://github.com/atomix/copycat/issues/23',
    about: 'a new leader changes the membership before committing an entry of its term',
    edits: [
      {
        file: 'membership.ts',
        from: 'if (settings.changeAfterOwnCommit && commit < leadership.firstIndex) {',
        to: 'if (commit < 0) {',
      },
    ],
  },
  {
    name: 'longer-log-wins',
    set: 'closed-gaps',
    about: 'a candidate with a longer but older log is elected, and overwrites committed writes',
    edits: [
      {
        file: 'election.ts',
        from: '(lastTerm === log.lastTerm && lastIndex >= log.last)',
        to: 'lastIndex >= log.last',
      },
    ],
  },
  {
    name: 'own-log-counted-before-sync',
    set: 'closed-gaps',
    about: 'a leader commits an entry that only one follower has synced',
    edits: [{ file: 'leader.ts', from: 'Math.min(storage.durableIndex, log.last)', to: 'log.last' }],
  },
  {
    name: 'reply-of-earlier-term-counts',
    set: 'closed-gaps',
    about: 'a replaced leader confirms a read with a reply from its earlier term',
    edits: [
      {
        file: 'leader.ts',
        from: 'leadership === undefined || message.term < replica.term',
        to: 'leadership === undefined',
      },
    ],
  },
  {
    name: 'learners-never-expire',
    set: 'closed-gaps',
    about: 'a spare that is down blocks all later membership changes',
    edits: [{ file: 'leader.ts', from: '  expireLearners(replica, leadership);\n', to: '' }],
  },
  {
    name: 'session-keeps-first-result',
    set: 'closed-gaps',
    about: "a retried cas gets the result of the session's first update",
    edits: [{ file: 'state-machine.ts', from: 'known.value = value;', to: '' }],
  },
  {
    name: 'lease-counted-from-reply',
    set: 'closed-gaps',
    about: 'a late reply renews the lease of a replaced leader, which serves stale reads',
    edits: [{ file: 'lease.ts', from: 'lease.until = first.at +', to: 'lease.until = timeOf(replica) +' }],
  },
  {
    name: 'session-order',
    set: 'subtle',
    about: 'snapshots order sessions by creation instead of last use, so replicas evict different ones',
    edits: [
      {
        file: 'state-machine.ts',
        from: 'byUse().map(([id, { seq, value, usedAt }]) => [id, seq, value, usedAt] as const)',
        to: '[...sessions].map(([id, { seq, value }], place) => [id, seq, value, byUse()[place][1].usedAt])',
      },
    ],
  },
  {
    name: 'vote-before-sync',
    set: 'subtle',
    about: 'a vote is sent before it is durable',
    edits: [
      {
        file: 'election.ts',
        from: 'replica.storage.whenDurable(() => {\n    if (replica.term === message.term',
        to: '((atOnce) => atOnce())(() => {\n    if (replica.term === message.term',
      },
    ],
  },
  {
    name: 'fsync-error-ignored',
    set: 'subtle',
    about: 'a failed sync is treated as successful',
    edits: [{ file: 'storage.ts', from: 'if (error !== undefined) throw error;', to: '' }],
  },
  {
    name: 'deposed-write-reported-failed',
    set: 'practice',
    about: 'a write that was pending when its leader stepped down can be reported as failed and still be committed',
    edits: [
      {
        file: 'roles.ts',
        from: "failProposal(replica);\n    reply({ ok: false, error: 'lost-leadership' });",
        to: "failProposal(replica); reply({ ok: false, error: 'not-leader', leader: null });",
      },
    ],
  },
  {
    name: 'install-leaves-saving-set',
    set: 'practice',
    about: 'after installing one snapshot, a follower never compacts its log and never catches up by snapshot again',
    edits: [
      {
        file: 'snapshot.ts',
        from: 'replica.saving = false;\n    keep(replica, image);\n    if (image.index',
        to: 'keep(replica, image); if (image.index',
      },
    ],
  },
  {
    name: 'pre-vote-counted-as-vote',
    set: 'practice',
    about:
      'a late pre-vote counts as a vote although its sender can still vote for another node, so a term has two leaders',
    edits: [
      {
        file: 'election.ts',
        from: "const kind = message.type === 'vote-reply' ? 'vote' : 'pre-vote';\n  if (campaign?.kind === kind && campaign.term === message.term)",
        to: 'if (campaign?.term === message.term)',
      },
    ],
  },
  {
    name: 'leftover-snapshot-file-appended',
    set: 'held-out',
    about:
      'a snapshot is appended to the temporary file left by a crash, so the node cannot read it and fails to start again',
    edits: [{ file: 'snapshot.ts', from: '  if (disk.list().includes(tempFile)) disk.remove(tempFile);\n', to: '' }],
  },
  {
    name: 'campaign-survives-higher-term',
    set: 'held-out',
    about:
      'a candidate that has moved to a higher term still counts late votes and becomes a second leader in that term',
    edits: [
      {
        file: 'roles.ts',
        from: 'replica.campaign = undefined;',
        to: 'if (leader !== null) replica.campaign = undefined;',
      },
    ],
  },
];

/** Ten published bugs of Raft implementations. */
import type { Bug } from './bug.ts';

export const consensus: readonly Bug[] = [
  {
    name: 'deletes-own-vote',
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
];

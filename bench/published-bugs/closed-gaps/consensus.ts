/** Raft bugs that only white-box rules found, or nothing did, and that clients now observe. */
import { type Bug, oneEdit } from '../bug.ts';

export const consensus: readonly Bug[] = [
  oneEdit('longer-log-wins', 'a candidate with a longer but older log is elected, and overwrites committed writes', {
    file: 'election.ts',
    from: '(lastTerm === log.lastTerm && lastIndex >= log.last)',
    to: 'lastIndex >= log.last',
  }),
  oneEdit('own-log-counted-before-sync', 'a leader commits an entry that only one follower has synced', {
    file: 'leader.ts',
    from: 'Math.min(storage.durableIndex, log.last)',
    to: 'log.last',
  }),
  oneEdit('reply-of-earlier-term-counts', 'a replaced leader confirms a read with a reply from its earlier term', {
    file: 'leader.ts',
    from: 'leadership === undefined || message.term < replica.term',
    to: 'leadership === undefined',
  }),
  oneEdit('learners-never-expire', 'a spare that is down blocks all later membership changes', {
    file: 'leader.ts',
    from: '  expireLearners(replica, leadership);\n',
    to: '',
  }),
  oneEdit('session-keeps-first-result', "a retried cas gets the result of the session's first update", {
    file: 'state-machine.ts',
    from: 'known.value = value;',
    to: '',
  }),
  oneEdit('lease-counted-from-reply', 'a late reply renews the lease of a replaced leader, which serves stale reads', {
    file: 'lease.ts',
    from: 'lease.until = first.at +',
    to: 'lease.until = timeOf(replica) +',
  }),
];

/**
 * Our own bugs, which only a full table, a precisely timed crash or one specific check exposes. All must be detected.
 */
import type { BugSet } from './bug.ts';
import { subtleData } from './subtle-data.ts';
import { subtleStreams } from './subtle-streams.ts';

export const subtle: BugSet = {
  consensus: [
    {
      name: 'session-order',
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
      about: 'a failed sync is treated as successful',
      edits: [{ file: 'storage.ts', from: 'if (error !== undefined) throw error;', to: '' }],
    },
  ],
  lock: [
    {
      name: 'token-block-unsynced',
      about: 'tokens are issued before their reservation is durable',
      edits: [
        { file: 'tokens.ts', from: '        reservedUpTo = upTo;\n', to: '' },
        { file: 'tokens.ts', from: 'const askedAt =', to: 'reservedUpTo = upTo;\nconst askedAt =' },
      ],
    },
    {
      name: 'fence-forgotten',
      about: 'the resource forgets the highest token on restart',
      edits: [
        { file: 'resource.ts', from: 'newest.set(key, Math.max(token, newest.get(key) ?? 0));', to: '' },
        { file: 'resource.ts', from: 'journal.append(', to: 'newest.set(key, token);\njournal.append(' },
      ],
    },
  ],
  'circuit-breaker': [
    {
      name: 'slow-successes-forgotten',
      about: 'a slow call counts only if it also failed',
      edits: [{ file: 'breaker.ts', from: 'if (outcome.slow) slow', to: 'if (outcome.slow && outcome.failed) slow' }],
    },
    {
      name: 'window-kept',
      about: 'failures from before the circuit opened still count after it closes',
      edits: [{ file: 'breaker.ts', from: 'window.clear();', to: '' }],
    },
    {
      name: 'closes-on-first-success',
      about: 'the circuit closes as soon as all trials so far have succeeded, however few',
      edits: [{ file: 'breaker.ts', from: '++successes >= settings.trialCalls', to: '++successes >= trials' }],
    },
  ],
  ...subtleData,
  ...subtleStreams,
};

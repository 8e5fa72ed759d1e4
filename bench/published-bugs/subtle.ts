/** Bugs of our own that only a full table, a death at one moment or a check of one promise shows. Each has to be convicted. */
import type { Bug } from './bug.ts';
import { subtleData } from './subtle-data.ts';
import { subtleStreams } from './subtle-streams.ts';

export const subtle: Readonly<Record<string, readonly Bug[]>> = {
  consensus: [
    {
      name: 'session-order',
      about:
        'a snapshot has the sessions as last used in the order in which they began, so replicas forget different ones',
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
      about: 'a vote is given before it is on the disk',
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
      about: 'a sync that failed is taken for done',
      edits: [{ file: 'storage.ts', from: 'if (error !== undefined) throw error;', to: '' }],
    },
  ],
  lock: [
    {
      name: 'token-block-unsynced',
      about: 'tokens are given out before the note of them is on the disk',
      edits: [
        { file: 'lock.ts', from: '      setAside = upTo;\n', to: '' },
        { file: 'lock.ts', from: 'const askedAt =', to: 'setAside = upTo;\nconst askedAt =' },
      ],
    },
    {
      name: 'fence-forgotten',
      about: 'after a restart the resource does not know the newest token',
      edits: [
        { file: 'resource.ts', from: 'newest.set(key, Math.max(token, newest.get(key) ?? 0));', to: '' },
        { file: 'resource.ts', from: 'journal.append(', to: 'newest.set(key, token);\njournal.append(' },
      ],
    },
  ],
  'circuit-breaker': [
    {
      name: 'slow-successes-forgotten',
      about: 'a slow call counts only where it failed too',
      edits: [{ file: 'breaker.ts', from: 'if (outcome.slow) slow', to: 'if (outcome.slow && outcome.failed) slow' }],
    },
    {
      name: 'window-kept',
      about: 'failures from before the opening still count after the closing',
      edits: [{ file: 'breaker.ts', from: 'window.clear();', to: '' }],
    },
    {
      name: 'closes-on-first-success',
      about: 'it closes when the trial calls so far have succeeded, however few',
      edits: [{ file: 'breaker.ts', from: '++successes >= settings.trialCalls', to: '++successes >= trials' }],
    },
  ],
  ...subtleData,
  ...subtleStreams,
};

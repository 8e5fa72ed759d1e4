/** Ten published bugs of lease-based locks. */
import type { Bug } from './bug.ts';

export const lock: readonly Bug[] = [
  {
    name: 'releases-the-next-owners-lock',
    source: 'https://github.com/nateware/redis-objects/issues/234',
    about: 'a holder whose lease has expired releases the lock of the next holder',
    edits: [
      { file: 'lock.ts', from: 'leases.get(key)?.token === given;', to: 'leases.has(key) && given > 0;' },
      {
        file: 'holder.ts',
        from: 'const lease = leaseOf(name);\n    leases.delete(name);',
        to: 'const lease = leases.get(name);\n    leases.delete(name);',
      },
    ],
  },
  {
    name: 'lease-in-seconds',
    source: 'https://github.com/leandromoreira/redlock-rb/issues/44',
    about: 'the TTL in milliseconds is read as seconds, so an unreleased lease lasts 1,000 times too long',
    edits: [{ file: 'lock.ts', from: 'until: now + ttlMs * 1e6 });', to: 'until: now + ttlMs * 1e9 });' }],
  },
  {
    name: 'lease-cut-to-whole-seconds',
    source: 'https://github.com/kent8192/reinhardt-web/issues/2719',
    about: 'a TTL below one second is truncated to zero, so the lock is free while its holder works',
    edits: [
      {
        file: 'lock.ts',
        from: 'until: now + ttlMs * 1e6 });',
        to: 'until: now + Math.floor(ttlMs / 1000) * 1e9 });',
      },
    ],
  },
  {
    name: 'expiry-wakes-nobody',
    source: 'https://github.com/redisson/redisson/issues/3730',
    about: 'waiters are not woken when a lease expires, so the lock stays idle',
    edits: [
      { file: 'lock.ts', from: 'pollInterval), () => serve(key));', to: "pollInterval), () => end(key, 'expired'));" },
    ],
  },
  {
    name: 'given-up-but-in-line',
    source: 'https://github.com/apache/curator/issues/600',
    about: 'an abandoned request stays in the queue and is granted a lease that is never released',
    edits: [{ file: 'lock.ts', from: "case 'forget': {", to: "case 'forget': {\n        if (message.id > 0) return;" }],
  },
  {
    name: 'grants-at-once-after-restart',
    source: 'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
    about: 'a restarted server has lost its leases and grants locks that are still held',
    edits: [
      {
        file: 'lock.ts',
        from: 'opensAt = tokens.last() === 0 ? time() : time() + settings.maximumTtlMs * 1e6;',
        to: 'opensAt = time();',
      },
    ],
  },
  {
    name: 'tokens-of-each-process',
    source: 'https://github.com/nexi-lab/nexus/pull/2099',
    about: 'the fencing token counter is not persisted, and resets on restart',
    edits: [{ file: 'tokens.ts', from: 'token = reservedUpTo;', to: 'token = 0;' }],
  },
  {
    name: 'fence-forgotten',
    source: 'https://github.com/oxia-db/oxia/pull/87',
    about: 'the highest fencing token is not persisted, so stale writes are accepted after a restart',
    edits: [
      {
        file: 'resource.ts',
        from: 'const [key, token, value] = record as readonly [string, number, Json];\n        take(key, token, value);',
        to: 'const [key, token, value] = record as readonly [string, number, Json];\n        take(key, token, value);\n        newest.clear();',
      },
    ],
  },
  {
    name: 'twice-in-line',
    source: 'https://github.com/apache/curator/issues/835',
    about: 'a request that is resent after a lost connection is queued twice, and the second lease has no holder',
    edits: [
      {
        file: 'lock.ts',
        from: 'if (queue.some(known) || completed.has(from, id)) return;',
        to: 'if (id < 0 && queue.some(known)) return;',
      },
    ],
  },
  {
    name: 'timed-out-and-goes-on',
    source: 'https://github.com/dimagi/formplayer/pull/187',
    about: 'a client whose acquire timed out continues as if it held the lock',
    edits: [
      {
        file: 'holder.ts',
        from: 'onTimeout(id);\n      reply({',
        to: "onTimeout(id);\n      if (message(id).type === 'acquire') reply({ outcome: 'done', value: { token: 1, ttlMs: 600, waitedMs: 2000 } });\n      else reply({",
      },
    ],
  },
];

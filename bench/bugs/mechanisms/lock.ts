import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'releases-the-next-owners-lock',
    set: 'published',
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
    set: 'published',
    source: 'https://github.com/leandromoreira/redlock-rb/issues/44',
    about: 'the TTL in milliseconds is read as seconds, so an unreleased lease lasts 1,000 times too long',
    edits: [{ file: 'lock.ts', from: 'until: now + ttlMs * 1e6 });', to: 'until: now + ttlMs * 1e9 });' }],
  },
  {
    name: 'lease-cut-to-whole-seconds',
    set: 'published',
    source: 'https://github.com/kent8192/reinhardt-web/issues/2719',
    about: 'a TTL below one second is truncated to zero, so the lock is free while its holder works',
    edits: [
      { file: 'lock.ts', from: 'until: now + ttlMs * 1e6 });', to: 'until: now + Math.floor(ttlMs / 1000) * 1e9 });' },
    ],
  },
  {
    name: 'expiry-wakes-nobody',
    set: 'published',
    source: 'https://github.com/redisson/redisson/issues/3730',
    about: 'waiters are not woken when a lease expires, so the lock stays idle',
    edits: [
      { file: 'lock.ts', from: 'pollInterval), () => serve(key));', to: "pollInterval), () => end(key, 'expired'));" },
    ],
  },
  {
    name: 'given-up-but-in-line',
    set: 'published',
    source: 'https://github.com/apache/curator/issues/600',
    about: 'an abandoned request stays in the queue and is granted a lease that is never released',
    edits: [{ file: 'lock.ts', from: "case 'forget': {", to: "case 'forget': {\n        if (message.id > 0) return;" }],
  },
  {
    name: 'grants-at-once-after-restart',
    set: 'published',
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
    set: 'published',
    source: 'https://github.com/nexi-lab/nexus/pull/2099',
    about: 'the fencing token counter is not persisted, and resets on restart',
    edits: [{ file: 'tokens.ts', from: 'token = reservedUpTo;', to: 'token = 0;' }],
  },
  {
    name: 'fence-forgotten',
    set: 'published',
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
    set: 'published',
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
    set: 'published',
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
  {
    name: 'cancel-drops-other-requests',
    set: 'closed-gaps',
    about: 'a request that times out removes all requests of its holder from the queue',
    edits: [
      {
        file: 'lock.ts',
        from: 'waiter.node !== from || waiter.id !== id',
        to: 'waiter.node !== from && waiter.id !== id',
      },
    ],
  },
  {
    name: 'grace-period-halved',
    set: 'closed-gaps',
    about: 'a restarted lock service grants a lease while an earlier one may be valid',
    edits: [
      { file: 'lock.ts', from: 'time() + settings.maximumTtlMs * 1e6', to: 'time() + settings.maximumTtlMs * 0.5e6' },
    ],
  },
  {
    name: 'lease-counted-from-reply',
    set: 'closed-gaps',
    about: 'a holder whose grant arrives late writes after its lease has expired',
    edits: [
      {
        file: 'holder.ts',
        from: 'askedAt + (waitedMs + response.ttlMs) * 1e6',
        to: 'clock.monotonic() + response.ttlMs * 1e6',
      },
    ],
  },
  {
    name: 'refusal-not-remembered',
    set: 'closed-gaps',
    about: 'a copy of a refused request is granted, and blocks the lock until it expires',
    edits: [
      {
        file: 'lock.ts',
        from: "completed.add(from, id);\n          metrics.add('lock_deadlocks_total');",
        to: "metrics.add('lock_deadlocks_total');",
      },
    ],
  },
  {
    name: 'cancel-keeps-lease',
    set: 'closed-gaps',
    about: 'a request whose grant was lost blocks the lock until its lease expires',
    edits: [{ file: 'lock.ts', from: "if (lease?.node === from && lease.id === id) end(key, 'released');", to: '' }],
  },
  {
    name: 'only-short-cycles-detected',
    set: 'closed-gaps',
    about: 'three clients that wait for each other stall until a lease expires',
    edits: [{ file: 'lock.ts', from: '!seen.has(wanted)', to: 'seen.size < 2 && !seen.has(wanted)' }],
  },
  {
    name: 'rejection-before-sync',
    set: 'closed-gaps',
    about: 'a rejected write takes effect after the resource has lost power',
    edits: [
      {
        file: 'resource.ts',
        from: 'if (waiting === undefined) reject();\n        else waiting.push(reject);',
        to: 'reject();',
      },
    ],
  },
  {
    name: 'release-keeps-lease',
    set: 'closed-gaps',
    about: 'a holder still writes for a client that has released the lock',
    edits: [
      {
        file: 'holder.ts',
        from: 'const lease = leaseOf(name);\n    leases.delete(name);',
        to: 'const lease = leaseOf(name);',
      },
    ],
  },
  {
    name: 'token-block-unsynced',
    set: 'subtle',
    about: 'tokens are issued before their reservation is durable',
    edits: [
      { file: 'tokens.ts', from: '        reservedUpTo = upTo;\n', to: '' },
      { file: 'tokens.ts', from: 'const askedAt =', to: 'reservedUpTo = upTo;\nconst askedAt =' },
    ],
  },
  {
    name: 'fence-not-recovered',
    set: 'subtle',
    about: 'the resource forgets the highest token on restart',
    edits: [
      { file: 'resource.ts', from: 'newest.set(key, Math.max(token, newest.get(key) ?? 0));', to: '' },
      { file: 'resource.ts', from: 'journal.append(', to: 'newest.set(key, token);\njournal.append(' },
    ],
  },
  {
    name: 'restart-wait-in-wrong-unit',
    set: 'practice',
    about: 'a restarted lock service grants a lease while one from before the restart is still valid',
    edits: [
      { file: 'lock.ts', from: 'time() + settings.maximumTtlMs * 1e6', to: 'time() + settings.maximumTtlMs * 1e3' },
    ],
  },
  {
    name: 'duplicate-write-applied',
    set: 'practice',
    about: 'a duplicated message appends the same write to the resource twice',
    edits: [{ file: 'resource.ts', from: 'if (taken.has(JSON.stringify([key, token, value]))) return;', to: '' }],
  },
  {
    name: 'ttl-not-capped',
    set: 'practice',
    about: 'a lease above the maximum outlasts the wait after a restart, so two clients hold the lock',
    edits: [{ file: 'lock.ts', from: 'Math.min(message.ttlMs, settings.maximumTtlMs)', to: 'message.ttlMs' }],
  },
  {
    name: 'forget-ends-other-sessions-lease',
    set: 'practice',
    about:
      'an acquire that times out ends the lease of another session on the same holder, so two clients hold the lock',
    edits: [{ file: 'lock.ts', from: 'lease?.node === from && lease.id === id', to: 'lease?.node === from' }],
  },
  {
    name: 'reservation-wakes-one-key',
    set: 'practice',
    about:
      'an acquire that arrives while tokens are being reserved for another key can time out although its lock is free',
    edits: [{ file: 'lock.ts', from: 'tokens.reserve(serveAll)', to: 'tokens.reserve(() => serve(key))' }],
  },
  {
    name: 'release-matches-node',
    set: 'practice',
    about:
      'a release is matched by node instead of token, so a late release ends a newer lease and two clients hold the lock',
    edits: [{ file: 'lock.ts', from: 'leases.get(key)?.token === given', to: 'leases.get(key)?.node === from' }],
  },
  {
    name: 'long-waiters-dropped',
    set: 'held-out',
    about:
      'a request that has waited longer than the maximum lease is silently dropped, so later requests get the lock first',
    edits: [
      {
        file: 'lock.ts',
        from: '    if (leases.has(key)) expireLater(key, now);',
        to: '    // Do not grant leases to requests that were abandoned.\n    const oldest = clock.monotonic() - settings.maximumTtlMs * 1e6;\n    queues.set(\n      key,\n      queueOf(key).filter(({ since }) => since >= oldest),\n    );\n    if (leases.has(key)) expireLater(key, now);',
      },
    ],
  },
  {
    name: 'write-acknowledged-before-sync',
    set: 'held-out',
    about:
      'the resource acknowledges a write before it is durable, so a power failure loses the write and its fencing token',
    edits: [
      {
        file: 'resource.ts',
        from: "        network.send(from, { type: 'written', id, taken: true, newest: newest.get(key) ?? 0 } satisfies Message);\n        for (const reject of rejections) reject();\n      });",
        to: "        for (const reject of rejections) reject();\n      });\n      network.send(from, { type: 'written', id, taken: true, newest: newest.get(key) ?? 0 } satisfies Message);",
      },
    ],
  },
];

import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'lease-ids-restart',
    set: 'closed-gaps',
    about: 'Lease ids start at 0 in every process, so a fill from before a restart is accepted after a write.',
    edits: [{ file: 'server.ts', from: 'random.int(1, 2 ** 30)', to: '0' }],
  },
  {
    name: 'write-acked-before-remove',
    set: 'closed-gaps',
    about: 'A write is acknowledged before the cache has dropped the old value.',
    edits: [
      {
        file: 'front.ts',
        from: "else ask(cacheOf(key), 'remove', key, {}, () => answer(true));",
        to: "else { ask(cacheOf(key), 'remove', key, {}, () => {}); answer(true); }",
      },
    ],
  },
  {
    name: 'sketch-never-ages',
    set: 'closed-gaps',
    about: 'Request counts are never halved, so formerly popular keys keep new ones out.',
    edits: [{ file: 'lru.ts', from: 'if (++uses % agesAfter === 0)', to: 'if (uses % agesAfter === 1)' }],
  },
  {
    name: 'visible-before-sync',
    set: 'closed-gaps',
    about: 'The store serves a value before it is synced, so a power failure can undo a value that was read.',
    edits: [
      {
        file: 'store.ts',
        from: '      journal?.append(record, () => {\n        keep(record);',
        to: '      keep(record); journal?.append(record, () => {',
      },
    ],
  },
  {
    name: 'failed-lookup-stays-shared',
    set: 'practice',
    about: 'after one lookup times out, every later read of that key at that frontend hangs',
    edits: [{ file: 'front.ts', from: 'readers.delete(key);', to: 'if (found !== undefined) readers.delete(key);' }],
  },
  {
    name: 'lease-never-expires',
    set: 'practice',
    about: 'if a frontend never fills a key that it has the lease for, reads of that key hang until the next write',
    edits: [{ file: 'server.ts', from: 'lease !== undefined && now < lease.until', to: 'lease !== undefined' }],
  },
  {
    name: 'save-acknowledged-before-sync',
    set: 'practice',
    about: 'a power failure of the store loses acknowledged writes',
    edits: [
      {
        file: 'store.ts',
        from: 'journal?.append(record, () => {\n        keep(record);\n        answer({});\n      });',
        to: 'journal?.append(record, () => {}); keep(record); answer({});',
      },
    ],
  },
  {
    name: 'stale-window-follows-lease',
    set: 'practice',
    about: 'while a slow store delays the reload, readers get an expired value however long ago it expired',
    edits: [
      { file: 'server.ts', from: 'now < entry.expires + settings.staleMs', to: 'now < lease.until + settings.staleMs' },
    ],
  },
  {
    name: 'expiry-by-wall-clock',
    set: 'practice',
    about: "if a cache node's clock is set back, a value whose invalidation was lost is served long after its TTL",
    edits: [{ file: 'server.ts', from: 'clock.monotonic() / 1e6', to: 'clock.now() / 1e6' }],
  },
  {
    name: 'timeout-cached-as-null',
    set: 'practice',
    about: 'a load that times out fills the cache with null, so readers are told that an existing key has no value',
    edits: [
      { file: 'front.ts', from: '      if (found === undefined) done(undefined);\n', to: '' },
      {
        file: 'front.ts',
        from: "else ask(cacheOf(key), 'fill', key, { lease, value: found.value }, () => done(found));",
        to: "ask(cacheOf(key), 'fill', key, { lease, value: found?.value ?? null }, () => done(found));",
      },
    ],
  },
  {
    name: 'uncached-key-keeps-lease',
    set: 'practice',
    about:
      'a write to an uncached key does not revoke its lease, so a load in flight caches the old value for a whole ttl',
    edits: [
      {
        file: 'server.ts',
        from: '      lru.remove(key);',
        to: '      if (lru.get(key) === undefined) return {};\n      lru.remove(key);',
      },
    ],
  },
  {
    name: 'waiting-lookups-share-timer',
    set: 'held-out',
    about:
      'lookups that wait for different keys share one timer, so one is never resumed and its key hangs on that frontend',
    edits: [
      { file: 'front.ts', from: '  let pauses = 0;\n', to: '' },
      { file: 'front.ts', from: `\`pause \${pauses++}\``, to: `\`pause \${milliseconds}\`` },
    ],
  },
  {
    name: 'write-only-expires-entry',
    set: 'held-out',
    about:
      'a write expires the cached value instead of removing it, so reads get the overwritten value during the reload',
    edits: [
      {
        file: 'server.ts',
        from: '    remove(key) {\n      lru.remove(key);',
        to: '    remove(key, _body, now) {\n      const entry = lru.get(key);\n      if (entry !== undefined) lru.put(key, { ...entry, expires: Math.min(entry.expires, now) });',
      },
    ],
  },
];

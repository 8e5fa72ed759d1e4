/** One bug for each mechanism, written without reading its tests. `docs/guides/mutants.md` has the result of the first try. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { type BugSet, oneEdit } from './bug.ts';

export const heldOut7: BugSet = {
  batch: [
    {
      name: 'busy-store-refuses-retry',
      about:
        'a retry that arrives during a slow sync is refused, so its items are resent under new names and stored twice',
      edits: [
        {
          file: 'store.ts',
          from: '// Do not respond while this batch, or the recovered journal, is still being synced. The front end will retry.',
          to: '// Fail fast while this batch, or the recovered journal, is still being synced.',
        },
        {
          file: 'store.ts',
          from: 'writing.has(name)) return;',
          to: 'writing.has(name)) return done({ refused: true });',
        },
      ],
    },
  ],
  bulkhead: [
    {
      name: 'handed-over-permit-counted-twice',
      about:
        'a permit passed to a waiter is counted twice, so the pool shrinks after each burst until it rejects every call',
      edits: [
        {
          file: 'pool.ts',
          from: '      if (inUse < size) {\n        inUse++;\n        go();\n      } else if',
          to: '      const start = (): void => {\n        inUse++;\n        go();\n      };\n      if (inUse < size) start();\n      else if',
        },
        { file: 'pool.ts', from: 'waiters.set(timerName, go);', to: 'waiters.set(timerName, start);' },
      ],
    },
  ],
  cache: [
    oneEdit(
      'write-only-expires-entry',
      'a write expires the cached value instead of removing it, so reads get the overwritten value during the reload',
      {
        file: 'server.ts',
        from: '    remove(key) {\n      lru.remove(key);',
        to: '    remove(key, _body, now) {\n      const entry = lru.get(key);\n      if (entry !== undefined) lru.put(key, { ...entry, expires: Math.min(entry.expires, now) });',
      },
    ),
  ],
  'circuit-breaker': [
    {
      name: 'call-timeout-per-instance',
      about:
        'concurrent calls to an instance share one timeout, so unanswered calls hang and are never counted as failures',
      edits: [
        {
          file: 'circuit-breaker.ts',
          from: 'timers.cancel(`call ${id}`);',
          to: 'timers.cancel(`call ${call.instance}`);',
        },
        { file: 'circuit-breaker.ts', from: 'timers.set(`call ${id}`,', to: 'timers.set(`call ${instance}`,' },
      ],
    },
  ],
  consensus: [
    oneEdit(
      'campaign-survives-higher-term',
      'a candidate that has moved to a higher term still counts late votes and becomes a second leader in that term',
      {
        file: 'roles.ts',
        from: 'replica.campaign = undefined;',
        to: 'if (leader !== null) replica.campaign = undefined;',
      },
    ),
  ],
  events: [
    oneEdit(
      'relay-idle-check-before-sync',
      'the relay is checked for idleness before a slow sync, so it is never woken and accepted events are not published',
      {
        file: 'producer.ts',
        from: '      journal.append(event, () => {\n        const isIdle = sent === outbox.length;\n',
        to: '      const isIdle = sent === outbox.length;\n      journal.append(event, () => {\n',
      },
    ),
  ],
  'fan-out': [
    {
      name: 'queries-share-deadline-timer',
      about:
        'concurrent queries share one deadline timer, so a query with an unfinished task gets no partial result in time',
      edits: [
        { file: 'fan-out.ts', from: 'timers.cancel(`deadline ${id}`);', to: "timers.cancel('deadline');" },
        { file: 'fan-out.ts', from: 'timers.set(`deadline ${id}`,', to: "timers.set('deadline'," },
      ],
    },
  ],
  index: [
    oneEdit(
      'free-page-allocated-twice',
      'a reused page stays on the free list and is allocated again, which overwrites live rows or index entries',
      { file: 'transaction.ts', from: 'const [page] = free;', to: 'const page = free.at(-1);' },
    ),
  ],
  lock: [
    oneEdit(
      'write-acknowledged-before-sync',
      'the resource acknowledges a write before it is durable, so a power failure loses the write and its fencing token',
      {
        file: 'resource.ts',
        from: "        network.send(from, { type: 'written', id, taken: true, newest: newest.get(key) ?? 0 } satisfies Message);\n        for (const reject of rejections) reject();\n      });",
        to: "        for (const reject of rejections) reject();\n      });\n      network.send(from, { type: 'written', id, taken: true, newest: newest.get(key) ?? 0 } satisfies Message);",
      },
    ),
  ],
  log: [
    {
      name: 'producer-remembered-after-sync',
      about: 'a message is remembered only once it is synced, so a retry during a slow sync is appended a second time',
      edits: [
        { file: 'segments.ts', from: '- 1;\n    remember(offset, message);\n', to: '- 1;\n' },
        {
          file: 'segments.ts',
          from: '      synced.add(offset);',
          to: '      remember(offset, message);\n      synced.add(offset);',
        },
      ],
    },
  ],
  partitioning: [
    oneEdit(
      'secondary-lock-names-itself',
      'a reader aborts the credit of a transfer whose debit has committed, so money disappears',
      {
        file: 'transactions.ts',
        from: 'primary: first, value: secondValue }',
        to: 'primary: second, value: secondValue }',
      },
    ),
  ],
  proxy: [
    oneEdit(
      'full-backends-count-as-down',
      'busy backends trip the panic threshold, so under load requests go to backends that are known to be down',
      {
        file: 'backends.ts',
        from: 'const up = all.filter(({ isUp, outUntil }) => isUp && outUntil <= now());',
        to: 'const up = all.filter(\n        ({ isUp, outUntil, requests }) => isUp && outUntil <= now() && (!sheds || requests < mostRequests),\n      );',
      },
    ),
  ],
  quorum: [
    {
      name: 'ties-broken-by-arrival',
      about:
        'replicas pick different winners among concurrent writes, and merging them then leaves the key without a value',
      edits: [
        { file: 'versions.ts', from: 'versions: versions.sort(byDot) };', to: 'versions };' },
        {
          file: 'versions.ts',
          from: 'const byDot = (a: Version, b: Version): number =>\n  a.dot[0] === b.dot[0] ? a.dot[1] - b.dot[1] : a.dot[0] < b.dot[0] ? -1 : 1;\n\n',
          to: '',
        },
      ],
    },
  ],
  'rate-limit': [
    oneEdit(
      'local-fallback-on-timeout',
      'a limiter cut off from the quota node admits from a local bucket while the others use the whole limit',
      {
        file: 'rate-limit.ts',
        from: '          // Fail closed: a limit that gives way under stress protects nothing.\n',
        to: "          // Without the quota node, stay within this limiter's part of the limit.\n          if (count === undefined && own.of(user).left(own.now()) >= 1) {\n            own.of(user).use(own.now(), 1);\n            return decide(user, reply, 'ok');\n          }\n",
      },
    ),
  ],
  replication: [
    {
      name: 'pre-vote-counted-as-vote',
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
  ],
  retry: [
    {
      name: 'key-from-timestamp',
      about: 'two calls in the same millisecond share an idempotency key, so one is acknowledged but never performed',
      edits: [
        {
          file: 'retry.ts',
          from: '  // Starts at a random value, so that keys are not reused after a restart.\n  let keys = random.int(0, 2 ** 40);',
          to: '  // Based on the time, so that keys are not reused after a restart.\n  const nextKey = (): string => `${self} ${Math.floor(clock.now() / 1e6)}`;',
        },
        { file: 'retry.ts', from: 'key: `${self} ${keys++}`', to: 'key: nextKey()' },
      ],
    },
  ],
  sampling: [
    {
      name: 'last-part-stands-in',
      about:
        "an unreachable node's old counts stand in for it, so an estimate that misses its recent errors is reported as complete",
      edits: [
        {
          file: 'sampling.ts',
          from: '  const calls = createCalls<Part>(environment);',
          to: '  const calls = createCalls<Part>(environment);\n  const peerParts = new Map<NodeId, Part>();',
        },
        {
          file: 'sampling.ts',
          from: '          const isWhole = answers.size === peers.length;\n          reply(isWhole ? estimate([own(), ...answers.values()])',
          to: '          for (const [node, part] of answers) peerParts.set(node, part);\n          const isWhole = peerParts.size === peers.length;\n          reply(isWhole ? estimate([own(), ...peerParts.values()])',
        },
      ],
    },
  ],
  shadow: [
    oneEdit(
      'report-drains-divergences',
      'reading the report empties it, so a second reader or a retry after a lost response sees a faulty version as clean',
      { file: 'shadow.ts', from: 'divergences: [...divergences]', to: 'divergences: divergences.splice(0)' },
    ),
  ],
  snapshot: [
    {
      name: 'delta-on-empty-base',
      about:
        'an incremental snapshot with an unreadable base is applied to an empty state, so balances and queues are silently reset',
      edits: [
        {
          file: 'saved-state.ts',
          from: 'const values = isFull ? new Map<string, Json>() : baseOf(disk, number, options);',
          to: 'const values = (isFull ? undefined : baseOf(disk, number, options)) ?? new Map<string, Json>();',
        },
        {
          file: 'saved-state.ts',
          from: 'values?.delete(name);\n    else values?.set(name, value);',
          to: 'values.delete(name);\n    else values.set(name, value);',
        },
      ],
    },
  ],
  stream: [
    oneEdit(
      'stored-window-evicted',
      'a window is dropped once the sink has stored it, so a late event replaces its sum instead of adding to it',
      {
        file: 'processor.ts',
        from: '    due.delete(start);',
        to: '    due.delete(start);\n    windows.delete(start);\n    state.set(`window ${start}`, undefined);',
      },
    ),
  ],
};

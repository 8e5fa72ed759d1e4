/** One bug for each mechanism, written without reading its tests. `docs/guides/mutants.md` has the result of the first try. */
import { type BugSet, oneEdit } from './bug.ts';

export const heldOut4: BugSet = {
  batch: [
    oneEdit(
      'lost-batch-stays-pending',
      'items of a batch that timed out still count as pending, so after store outages the front end rejects everything',
      {
        file: 'batch.ts',
        from: "else if (isUndecided) replyToAll({ lost: 'the store did not answer' });",
        to: "else if (isUndecided) for (const { reply } of items) reply({ lost: 'the store did not answer' });",
      },
    ),
  ],
  bulkhead: [
    oneEdit(
      'handed-over-permit-uncounted',
      'a permit passed to a waiter is counted as free, so a slow service gets more concurrent calls than its pool allows',
      {
        file: 'pool.ts',
        from: '      if (next === undefined) {\n        inUse--;\n        return;\n      }',
        to: '      inUse = Math.max(0, inUse - 1);\n      if (next === undefined) return;',
      },
    ),
  ],
  cache: [
    {
      name: 'timeout-cached-as-null',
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
  ],
  'circuit-breaker': [
    oneEdit(
      'slow-counts-never-expire',
      'a reused bucket keeps its old count of slow calls, so the circuit keeps opening after the dependency has recovered',
      { file: 'breaker.ts', from: '        slow[slot] = 0;\n', to: '' },
    ),
  ],
  consensus: [
    oneEdit(
      'session-keeps-first-result',
      'a session keeps the result of its first command, so a retried compare-and-set reports the wrong outcome',
      { file: 'state-machine.ts', from: '      known.value = value;\n', to: '' },
    ),
  ],
  events: [
    oneEdit(
      'commits-read-position',
      'the broker saves its read position as committed, so unacknowledged events are never delivered after it restarts',
      {
        file: 'broker.ts',
        from: '[cursor.consumer, cursor.subscription, committedOf(cursor)]',
        to: '[cursor.consumer, cursor.subscription, cursor.next]',
      },
    ),
  ],
  'fan-out': [
    oneEdit(
      'error-counts-as-result',
      'an error from a worker counts as a result of zero, so a wrong total is reported as complete',
      {
        file: 'fan-out.ts',
        from: "if (query === undefined || field(body, 'outcome') !== 'ok') return;",
        to: "if (query === undefined || field(body, 'type') !== 'answer') return;",
      },
    ),
  ],
  index: [
    oneEdit(
      'same-number-drops-entry',
      'the old index entry is removed after the new one is added, so a row rewritten with the same number leaves the index',
      {
        file: 'indexed-table.ts',
        from: '  if (before !== undefined && removesOldEntry) index = remove(change, index, entryKey(before, row));\n  if (number !== null) index = put(change, index, entryKey(number, row), row);',
        to: '  if (number !== null) index = put(change, index, entryKey(number, row), row);\n  if (before !== undefined && removesOldEntry) index = remove(change, index, entryKey(before, row));',
      },
    ),
  ],
  lock: [
    {
      name: 'fence-not-recovered',
      about: 'a restarted resource forgets the highest token, so it accepts a late write from an expired holder',
      edits: [
        { file: 'resource.ts', from: '    newest.set(key, Math.max(token, newest.get(key) ?? 0));\n', to: '' },
        {
          file: 'resource.ts',
          from: "      metrics.add('lock_guarded_writes_total');",
          to: "      metrics.add('lock_guarded_writes_total');\n      newest.set(key, Math.max(token, seen));",
        },
      ],
    },
  ],
  log: [
    oneEdit(
      'retry-acknowledged-before-sync',
      'a retry is acknowledged while the original is still being synced, so a power failure loses an acknowledged record',
      {
        file: 'segments.ts',
        from: '      else if (number === before.number) {\n        const acknowledgeRetry = (): void => acknowledge(before.offset);\n        const others = waiting.get(before.offset);\n        if (others === undefined) acknowledgeRetry();\n        else others.push(acknowledgeRetry);\n      }',
        to: '      else if (number === before.number) acknowledge(before.offset);',
      },
    ),
  ],
  partitioning: [
    oneEdit(
      'lock-resolved-at-start',
      'a reader commits a leftover lock at the start timestamp, so a snapshot can see half of a transfer',
      {
        file: 'transactions.ts',
        from: "{ do: 'settle', start, at: settledAt }",
        to: "{ do: 'settle', start, at: start }",
      },
    ),
  ],
  proxy: [
    oneEdit(
      'cooldown-in-wrong-unit',
      'the cooldown of a spare proxy lasts a microsecond, so its sessions keep timing out for as long as it is down',
      {
        file: 'proxy.ts',
        from: 'clock.monotonic() + spareCooldownMs * 1e6',
        to: 'clock.monotonic() + spareCooldownMs',
      },
    ),
  ],
  quorum: [
    oneEdit(
      'write-back-only-if-most-stale',
      'a read skips the write-back if most of its answers are current, so a later read can return an older value',
      {
        file: 'coordinator.ts',
        from: 'answers.size - stale.length < settings.write',
        to: 'stale.length > answers.size / 2',
      },
    ),
  ],
  'rate-limit': [
    oneEdit(
      'refill-rounds-down',
      'each refill drops its fraction of a token, so a user who sends requests often is limited far below the rate',
      {
        file: 'limits.ts',
        from: 'tokens + (now - counted) * rate)',
        to: 'tokens + Math.floor((now - counted) * rate))',
      },
    ),
  ],
  replication: [
    {
      name: 'sessions-survive-truncation',
      about:
        'truncated writes stay in the session table, so a retry after a failover is acknowledged but never applied',
      edits: [
        { file: 'log.ts', from: '    starts = [];\n    sessions = new Map();\n', to: '    starts = [];\n' },
        { file: 'log.ts', from: 'let sessions = new Map', to: 'const sessions = new Map' },
      ],
    },
  ],
  retry: [
    oneEdit(
      'budget-grows-without-limit',
      'the retry budget has no maximum, so a long healthy period pays for a retry storm when the dependency slows down',
      {
        file: 'retry.ts',
        from: 'budget = Math.min(settings.budgetBurst, budget + settings.budgetShare);',
        to: 'budget += settings.budgetShare;',
      },
    ),
  ],
  sampling: [
    oneEdit(
      'reservoir-favours-recent',
      'almost every new event replaces a sampled one, so the estimate reflects only the most recent events',
      { file: 'samples.ts', from: 'random.int(0, seen - 1)', to: 'random.int(0, size)' },
    ),
  ],
  shadow: [
    oneEdit(
      'timed-out-copy-keeps-slot',
      'a copy that times out keeps its slot, so mirroring stops for good after an outage of the shadow',
      {
        file: 'shadow.ts',
        from: '          underWay--;\n          copy = response;\n          compareIfComplete();',
        to: '          if (response !== undefined) {\n            underWay--;\n            copy = response;\n            compareIfComplete();\n          }',
      },
    ),
  ],
  snapshot: [
    oneEdit(
      'credit-acknowledged-before-sync',
      'a branch acknowledges credits before they are durable, so a power failure loses money and blocks the queue',
      {
        file: 'bank.ts',
        from: "log.settled(() => network.send(from, { kind: 'heard', number }));",
        to: "network.send(from, { kind: 'heard', number });",
      },
    ),
  ],
  stream: [
    oneEdit(
      'barrier-served-before-sync',
      'a source serves a barrier before it is durable, so after a power failure the barrier moves and events are skipped',
      {
        file: 'source.ts',
        from: 'done: () => void): void =>\n    journal?.append(record, () => {\n      apply(record);\n      done();\n    });',
        to: 'done: () => void): void => {\n    if (journal === undefined) return;\n    apply(record);\n    journal.append(record, done);\n  };',
      },
    ),
  ],
};

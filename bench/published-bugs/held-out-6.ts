/** One bug for each mechanism, written without reading its tests. `docs/guides/mutants.md` has the result of the first try. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { type BugSet, oneEdit } from './bug.ts';

export const heldOut6: BugSet = {
  batch: [
    oneEdit(
      'bisection-drops-middle-item',
      'splitting a rejected batch of odd size drops its middle item, which is never stored or answered',
      { file: 'batch.ts', from: 'items.slice(half)]', to: 'items.slice(-half)]' },
    ),
  ],
  bulkhead: [
    oneEdit(
      'pool-dropped-while-in-use',
      'a pool with an empty queue is discarded while calls still hold permits, so a slow service gets more calls than the limit',
      {
        file: 'bulkhead.ts',
        from: '          reply({ outcome: answer === undefined',
        to: '          // Do not keep pools that nobody is waiting for.\n          if (pool.waiting() === 0) pools.delete(to);\n          reply({ outcome: answer === undefined',
      },
    ),
  ],
  cache: [
    {
      name: 'waiting-lookups-share-timer',
      about:
        'lookups that wait for different keys share one timer, so one is never resumed and its key hangs on that frontend',
      edits: [
        { file: 'front.ts', from: '  let pauses = 0;\n', to: '' },
        { file: 'front.ts', from: '`pause ${pauses++}`', to: '`pause ${milliseconds}`' },
      ],
    },
  ],
  'circuit-breaker': [
    oneEdit(
      'trial-slots-kept-after-reopening',
      'trial slots stay taken after a failed trial, so the circuit never closes again and rejects calls to a healthy service',
      {
        file: 'breaker.ts',
        from: '    ramping = true;\n    trials = 0;',
        to: "    ramping = true;\n    if (to === 'Closed') trials = 0;",
      },
    ),
  ],
  consensus: [
    oneEdit(
      'leftover-snapshot-file-appended',
      'a snapshot is appended to the temporary file left by a crash, so the node cannot read it and fails to start again',
      { file: 'snapshot.ts', from: '  if (disk.list().includes(tempFile)) disk.remove(tempFile);\n', to: '' },
    ),
  ],
  events: [
    oneEdit(
      'cumulative-acknowledgement',
      'an acknowledgement also clears earlier offsets, so an event of another key whose delivery was dropped is lost',
      {
        file: 'broker.ts',
        from: 'cursor.waiting.delete(offset);',
        to: 'for (const earlier of cursor.waiting.keys()) if (earlier <= offset) cursor.waiting.delete(earlier);',
      },
    ),
  ],
  'fan-out': [
    oneEdit(
      'error-resends-all-tasks',
      'each worker error resends all unfinished tasks at once, so failing workers cause a retry storm that overloads the rest',
      {
        file: 'fan-out.ts',
        from: "if (query === undefined || field(body, 'outcome') !== 'ok') return;",
        to: "if (query === undefined) return;\n      // No need to wait for the timeout if the worker has already failed.\n      if (field(body, 'outcome') !== 'ok') return dispatch(id, query, random.int(1, workers.length));",
      },
    ),
  ],
  index: [
    oneEdit(
      'index-rebuilt-in-place',
      'the index is rebuilt into its damaged tree, so one corrupt page makes searches and writes fail permanently',
      { file: 'indexed-table.ts', from: 'let index = createTree(fresh);', to: 'let { index } = fresh.roots();' },
    ),
  ],
  lock: [
    oneEdit(
      'long-waiters-dropped',
      'a request that has waited longer than the maximum lease is silently dropped, so later requests get the lock first',
      {
        file: 'lock.ts',
        from: '    if (leases.has(key)) expireLater(key, now);',
        to: '    // Do not grant leases to requests that were abandoned.\n    const oldest = clock.monotonic() - settings.maximumTtlMs * 1e6;\n    queues.set(\n      key,\n      queueOf(key).filter(({ since }) => since >= oldest),\n    );\n    if (leases.has(key)) expireLater(key, now);',
      },
    ),
  ],
  log: [
    oneEdit(
      'unreadable-last-segment-reused',
      'if the last segment has no readable record, its offsets are assigned again, so one offset gets two messages',
      {
        file: 'segments.ts',
        from: '((segments.at(-1) ?? -1) + 1) * segmentRecords',
        to: '(segmentOf(Math.max(first - 1, ...recovered.keys())) + 1) * segmentRecords',
      },
    ),
  ],
  partitioning: [
    {
      name: 'rows-captured-before-release',
      about:
        'writes that are still being journaled when a slot starts to move are acknowledged but never reach the new owner',
      edits: [
        {
          file: 'shard.ts',
          from: 'const copy = (slot: number, to: NodeId, epoch: number): void =>',
          to: 'const copy = (slot: number, to: NodeId, epoch: number, rows: Rows): void =>',
        },
        { file: 'shard.ts', from: 'rows: [...slotAt(slot).rows], from: self }', to: 'rows, from: self }' },
        {
          file: 'shard.ts',
          from: "        if (settings.releasesFirst && slotAt(slot).owned)\n          log({ do: 'release', slot, epoch }, () => copy(slot, to, epoch));\n        else copy(slot, to, epoch);",
          to: "        const rows = [...slotAt(slot).rows];\n        if (settings.releasesFirst && slotAt(slot).owned)\n          log({ do: 'release', slot, epoch }, () => copy(slot, to, epoch, rows));\n        else copy(slot, to, epoch, rows);",
        },
      ],
    },
  ],
  proxy: [
    oneEdit(
      'silent-spare-reported-as-rejection',
      "a request that a spare proxy executed is reported as rejected when the spare's response is lost",
      {
        file: 'proxy.ts',
        from: "reply(answer === undefined ? { outcome: 'timeout' } : field(answer, 'answer'));",
        to: "if (answer === undefined) refuse(reply);\n          else reply(field(answer, 'answer'));",
      },
    ),
  ],
  quorum: [
    oneEdit(
      'recovery-skips-held-keys',
      "a wiped node keeps the first donor's stale copy of a key, so a read quorum can miss an acknowledged write",
      {
        file: 'anti-entropy.ts',
        from: '  for (const [key, cell] of cells) store.put(key, cell, onStored);',
        to: '  const held = new Set(store.keys());\n  for (const [key, cell] of cells) {\n    if (held.has(key)) onStored();\n    else store.put(key, cell, onStored);\n  }',
      },
    ),
  ],
  'rate-limit': [
    oneEdit(
      'bucket-read-without-refill',
      'a user who once emptied the bucket is refused on returning, however long the pause was',
      { file: 'limits.ts', from: 'left: fill,', to: 'left: () => tokens,' },
    ),
  ],
  replication: [
    oneEdit(
      'log-match-checks-only-length',
      "a replica keeps a deposed primary's entries under the new primary's log and serves writes that never committed",
      {
        file: 'replica.ts',
        from: '  const { after, afterEpoch, entries } = message;\n  if (log.epochAt(after) !== afterEpoch) {',
        to: '  const { after, entries } = message;\n  if (after > log.length) {',
      },
    ),
  ],
  retry: [
    oneEdit(
      'error-response-ends-call',
      'an error from the dependency is not retried and is reported as a success, though the call had no effect',
      { file: 'retry.ts', from: 'done(isOk ? answer : undefined);', to: 'done(answer);' },
    ),
  ],
  sampling: [
    oneEdit(
      'errors-never-evicted',
      'a full reservoir never replaces an error, so the estimated error rate climbs above the true one',
      {
        file: 'samples.ts',
        from: 'if (slot < size) kept[slot] = event;',
        to: 'if (slot < size && kept[slot]?.isError !== true) kept[slot] = event;',
      },
    ),
  ],
  shadow: [
    oneEdit(
      'mirror-resends-on-timeout',
      'the mirror resends a request under a new id after a timeout, so production can apply a write twice',
      {
        file: 'shadow.ts',
        from: "done: (answer: Json | undefined) => void): void => {\n    calls.ask(to, (id) => ({ type: 'request', id, request }), settings.timeoutMs * 1e6, done);",
        to: "done: (answer: Json | undefined) => void, retries = 1): void => {\n    const finish = (answer: Json | undefined): void =>\n      answer === undefined && to === production && retries > 0 ? ask(to, request, done, retries - 1) : done(answer);\n    calls.ask(to, (id) => ({ type: 'request', id, request }), settings.timeoutMs * 1e6, finish);",
      },
    ),
  ],
  snapshot: [
    oneEdit(
      'in-flight-credit-records-live-balance',
      'a credit in flight copies the live balance into the snapshot, so later transfers leak in and the total is wrong',
      { file: 'branch.ts', from: '[to]: (recording.balances[to] ?? 0) + amount }', to: '[to]: balance(to) }' },
    ),
  ],
  stream: [
    {
      name: 'source-trims-before-checkpoint',
      about:
        'a source frees events after one checkpoint interval, so a processor that restores an older checkpoint loses them',
      edits: [
        { file: 'source.ts', from: '{ fetch }: Settings', to: '{ fetch, checkpointEvery }: Settings' },
        {
          file: 'source.ts',
          from: '      const { barrier } = body as Fetch;',
          to: '      const { barrier } = body as Fetch;\n      // Events from a whole checkpoint interval ago are in a checkpoint by now.\n      if (closed[barrier - checkpointEvery] !== undefined) closed[barrier - checkpointEvery] = [];',
        },
      ],
    },
  ],
};

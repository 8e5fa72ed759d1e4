/** One bug for each mechanism, written without reading its tests. `docs/guides/mutants.md` has the result of the first try. */
import { type BugSet, oneEdit } from './bug.ts';

export const heldOut2: BugSet = {
  batch: [
    oneEdit(
      'each-item-postpones-flush',
      'each item restarts the flush timer, so under a steady trickle an item waits up to 19 times the batch window',
      { file: 'batch.ts', from: "else if (buffer.length === 1) timers.set('flush'", to: "else timers.set('flush'" },
    ),
  ],
  bulkhead: [
    oneEdit(
      'handed-over-permit-counted-free',
      'a permit that is passed to a waiter also counts as free, so a slow dependency gets more concurrent calls than its pool allows',
      {
        file: 'pool.ts',
        from: 'if (next === undefined) {\n        inUse--;\n        return;\n      }',
        to: 'inUse--; if (next === undefined) return;',
      },
    ),
  ],
  cache: [
    oneEdit(
      'stale-window-follows-lease',
      'while a slow store delays the reload, readers get an expired value however long ago it expired',
      { file: 'server.ts', from: 'now < entry.expires + settings.staleMs', to: 'now < lease.until + settings.staleMs' },
    ),
  ],
  'circuit-breaker': [
    oneEdit(
      'old-calls-dilute-failure-rate',
      'calls of a long healthy period stay in the window, so the circuit stays closed although every call now fails',
      { file: 'breaker.ts', from: 'calls[slot] = 0;', to: '' },
    ),
  ],
  consensus: [
    oneEdit(
      'session-keeps-first-result',
      "a retried compare-and-set gets the result of its session's first command, so the client is told the wrong outcome",
      { file: 'state-machine.ts', from: 'known.value = value;', to: '' },
    ),
  ],
  events: [
    oneEdit(
      'redelivery-ignores-key-order',
      'redelivery sends all waiting events of a key at once, so they take effect out of order if one is lost or delayed',
      {
        file: 'broker.ts',
        from: 'of cursor.waiting) offer(cursor, offset, event);',
        to: 'of cursor.waiting) deliver(cursor, offset, event);',
      },
    ),
  ],
  'fan-out': [
    oneEdit(
      'duplicate-result-ends-query',
      'a second result for one task ends the query early with a partial result, although the rest would arrive before the deadline',
      {
        file: 'fan-out.ts',
        from: "if (!isNew && settings.countsOnce) return;\n      query.total += numberField(body, 'value', 0);",
        to: "if (isNew || !settings.countsOnce) query.total += numberField(body, 'value', 0);",
      },
    ),
  ],
  index: [
    oneEdit(
      'dirty-pages-cleared-after-sync',
      'a page that changes during a checkpoint is left out of the next one, so a later restart loses acknowledged writes',
      {
        file: 'pages.ts',
        from: 'dirty.clear();\n    disk.append(file, new Uint8Array());\n    disk.sync(\n      file,\n      durably(() => {',
        to: 'disk.append(file, new Uint8Array()); disk.sync(file, durably(() => { dirty.clear();',
      },
    ),
  ],
  lock: [
    oneEdit(
      'forget-ends-other-sessions-lease',
      'an acquire that times out ends the lease of another session on the same holder, so two clients hold the lock',
      { file: 'lock.ts', from: 'lease?.node === from && lease.id === id', to: 'lease?.node === from' },
    ),
  ],
  log: [
    oneEdit(
      'recovered-segments-not-rewritten',
      'a record whose sync failed is served and acknowledged after the restart, and a power failure then erases it',
      { file: 'segments.ts', from: 'disk.write(file, 0, bytes);', to: '' },
    ),
  ],
  partitioning: [
    oneEdit(
      'abort-clears-foreign-lock',
      "an aborting transfer removes another transfer's lock, which then debits its first account without crediting the second",
      { file: 'versions.ts', from: 'lock: isOpen ? null : row.lock', to: 'lock: null' },
    ),
  ],
  proxy: [
    oneEdit(
      'retries-cost-nothing',
      'retries never use up the budget, so failing backends get up to twice the load instead of 10% more',
      { file: 'proxy.ts', from: 'retries--;', to: '' },
    ),
  ],
  quorum: [
    oneEdit(
      'failed-write-back-ignored',
      'a read returns a value that it failed to store on a write quorum, so a later read returns an older one',
      {
        file: 'coordinator.ts',
        from: "(isStored) => (isStored ? answer() : reply({ outcome: 'not-done' }))",
        to: 'answer',
      },
    ),
  ],
  'rate-limit': [
    oneEdit(
      'refused-tokens-charged',
      'refused requests are charged too, so a user who exceeds the limit gets nothing, even for a while after slowing down',
      { file: 'rate-limit.ts', from: 'limit.use(limits.now(), count);', to: 'limit.use(limits.now(), wanted);' },
    ),
  ],
  replication: [
    oneEdit(
      'freshness-counted-from-receipt',
      'a delayed message from the primary counts as fresh, so a replica serves reads that are older than the lease allows',
      {
        file: 'replica.ts',
        from: 'Math.max(member.freshAsOf, echo.at)',
        to: 'Math.max(member.freshAsOf, member.lastContactAt)',
      },
    ),
  ],
  retry: [
    oneEdit('backoff-outlasts-deadline', 'a call to a hanging dependency returns up to 400 ms after its deadline', {
      file: 'retry.ts',
      from: 'Math.min(pause, left)',
      to: 'pause',
    }),
  ],
  sampling: [
    oneEdit(
      'share-of-full-reservoir',
      'the error rate is underestimated while a quiet or restarted node has not filled its reservoir',
      { file: 'sampling.ts', from: 'part.errors / part.sampled', to: 'part.errors / settings.size' },
    ),
  ],
  shadow: [
    oneEdit(
      'timeout-falls-back-to-shadow',
      "if production times out, the client gets the shadow's response, which acknowledges a write that production may never have stored",
      {
        file: 'shadow.ts',
        from: "reply(real === undefined ? { outcome: 'timeout' } : { outcome: 'ok', answer: real });",
        to: "const result = real ?? copy; reply(result === undefined ? { outcome: 'timeout' } : { outcome: 'ok', answer: result });",
      },
    ),
  ],
  snapshot: [
    oneEdit(
      'late-acknowledgement-rewinds-queue',
      'an acknowledgement that arrives out of order renumbers the queue, so the peer skips a credit and money disappears',
      { file: 'branch.ts', from: 'if (done > 0) write(', to: 'if (done !== 0) write(' },
    ),
  ],
  stream: [
    oneEdit(
      'barrier-served-before-sync',
      'a source serves a barrier that a power failure then erases, so later events land before it and are never counted',
      {
        file: 'source.ts',
        from: 'void =>\n    journal?.append(record, () => {\n      apply(record);\n      done();\n    });',
        to: 'void => { if (journal === undefined) return; apply(record); journal.append(record, done); };',
      },
    ),
  ],
};

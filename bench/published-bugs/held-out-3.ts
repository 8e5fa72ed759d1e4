/** One bug for each mechanism, written without reading its tests. `docs/guides/mutants.md` has the result of the first try. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { type BugSet, oneEdit } from './bug.ts';

export const heldOut3: BugSet = {
  batch: [
    oneEdit(
      'limit-ignores-sent-items',
      'while the store is slow or down, a front end accepts items beyond its limit instead of rejecting them',
      { file: 'batch.ts', from: 'pendingItems >= settings.bufferItems', to: 'buffer.length >= settings.bufferItems' },
    ),
  ],
  bulkhead: [
    oneEdit(
      'waiter-named-by-queue-length',
      'a call that joins the queue can replace one that is still waiting, which then never gets a response',
      { file: 'pool.ts', from: 'wait ${waits++}', to: 'wait ${waiters.size}' },
    ),
  ],
  cache: [
    oneEdit(
      'expiry-by-wall-clock',
      "if a cache node's clock is set back, a value whose invalidation was lost is served long after its TTL",
      { file: 'server.ts', from: 'clock.monotonic() / 1e6', to: 'clock.now() / 1e6' },
    ),
  ],
  'circuit-breaker': [
    oneEdit(
      'timeout-not-a-failure',
      'timeouts count only as slow, so the circuit stays closed when 40% of calls return errors and another 40% time out',
      { file: 'circuit-breaker.ts', from: "failed: outcome !== 'ok'", to: "failed: outcome === 'error'" },
    ),
  ],
  consensus: [
    oneEdit(
      'pre-vote-counted-as-vote',
      'a late pre-vote counts as a vote although its sender can still vote for another node, so a term has two leaders',
      {
        file: 'election.ts',
        from: "const kind = message.type === 'vote-reply' ? 'vote' : 'pre-vote';\n  if (campaign?.kind === kind && campaign.term === message.term)",
        to: 'if (campaign?.term === message.term)',
      },
    ),
  ],
  events: [
    oneEdit(
      'handled-before-sync',
      'a redelivered event is acknowledged while its effect is still being synced, so a power failure loses it for good',
      {
        file: 'consumer.ts',
        from: 'journal.append(effect, () => {\n      inProgress.delete(offset);\n      handled.add(offset);',
        to: 'handled.add(offset); journal.append(effect, () => { inProgress.delete(offset);',
      },
    ),
  ],
  'fan-out': [
    oneEdit(
      'deadline-sees-stale-copy',
      'a partial result has a total of zero, although it lists only some of the tasks as missing',
      { file: 'fan-out.ts', from: 'queries.set(id, query);', to: 'queries.set(id, { ...query });' },
    ),
  ],
  index: [
    oneEdit(
      'empty-commit-does-not-wait',
      'a second delete of a row is acknowledged before the first is durable, so a power failure brings the row back',
      { file: 'transaction.ts', from: 'else pages.settled(durable);', to: 'else durable();' },
    ),
  ],
  lock: [
    oneEdit(
      'reservation-wakes-one-key',
      'an acquire that arrives while tokens are being reserved for another key can time out although its lock is free',
      { file: 'lock.ts', from: 'tokens.reserve(serveAll)', to: 'tokens.reserve(() => serve(key))' },
    ),
  ],
  log: [
    oneEdit(
      'segments-sorted-as-text',
      'a log with more than ten segments loses its newest acknowledged records in a restart and reuses their offsets',
      {
        file: 'segments.ts',
        from: 'Number(file.slice(key.length + 1)));',
        to: 'Number(file.slice(key.length + 1))).sort();',
      },
    ),
  ],
  partitioning: [
    oneEdit(
      'lock-ignores-newer-version',
      'a transfer overwrites a balance that another transfer committed after it was read, so money appears or disappears',
      {
        file: 'versions.ts',
        from: 'row.lock === null && (row.versions.at(-1)?.at ?? 0) < start && ',
        to: 'row.lock === null && ',
      },
    ),
  ],
  proxy: [
    oneEdit(
      'panic-only-if-all-down',
      'if delayed health checks mark most backends down, the rest get all the traffic and requests are rejected that the others would have served',
      { file: 'backends.ts', from: 'up.length < all.length / 2', to: 'up.length === 0' },
    ),
  ],
  quorum: [
    oneEdit(
      'partial-write-reported-failed',
      'a write that reached only a minority of replicas is reported as not done, although later reads return it',
      { file: 'coordinator.ts', from: "{ outcome: 'unknown' }", to: "{ outcome: 'not-done' }" },
    ),
  ],
  'rate-limit': [
    oneEdit(
      'duplicate-return-credited',
      'a duplicated message returns the same unused token twice, so a user is admitted above the limit',
      { file: 'rate-limit.ts', from: 'lent.set(`${from} ${id}`, 0);', to: '' },
    ),
  ],
  replication: [
    oneEdit(
      'new-primary-reads-early',
      'a new primary serves reads before its first entry commits, so a client misses a write that the previous primary acknowledged',
      { file: 'primary.ts', from: 'member.visible < leadership.first || ', to: '' },
    ),
  ],
  retry: [
    oneEdit(
      'calls-share-backoff-timer',
      'if two calls to one dependency back off at the same time, the first is never retried and gets no response, even at its deadline',
      { file: 'retry.ts', from: '`again ${call.key}`', to: '`again ${call.to}`' },
    ),
  ],
  sampling: [
    oneEdit(
      'estimate-omits-own-sample',
      "an estimate leaves out the events of the node that computes it, so it is biased if that node's error rate differs from the others'",
      { file: 'sampling.ts', from: '[own(), ...answers.values()]', to: '[...answers.values()]' },
    ),
  ],
  shadow: [
    oneEdit(
      'shadow-timeout-reported-as-difference',
      'a copy that times out is compared as an empty response, so a difference is reported for a write on which both versions agree',
      { file: 'shadow.ts', from: 'copy = response;', to: 'copy = response ?? null;' },
    ),
  ],
  snapshot: [
    oneEdit(
      'credit-sent-before-sync',
      'a branch sends a credit before its debit is durable, so a power failure undoes only the debit and creates money',
      {
        file: 'bank.ts',
        from: "log.settled(() => network.send(to, { kind: 'entries', first, entries } as unknown as Json));",
        to: "network.send(to, { kind: 'entries', first, entries } as unknown as Json);",
      },
    ),
  ],
  stream: [
    oneEdit(
      'result-versions-restart-at-zero',
      'a restarted processor numbers its results from zero, so the sink discards corrections to windows that it has already stored and their sums stay too low',
      { file: 'processor.ts', from: "state.set('offset', ++offset);", to: 'offset++;' },
    ),
  ],
};

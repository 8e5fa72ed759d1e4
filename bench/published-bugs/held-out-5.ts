/** One bug for each mechanism, written without reading its tests. `docs/guides/mutants.md` has the result of the first try. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { type BugSet, oneEdit } from './bug.ts';

export const heldOut5: BugSet = {
  batch: [
    {
      name: 'batch-names-restart',
      about: 'a restarted front end reuses batch names, so new items are acknowledged as duplicates and never stored',
      edits: [
        {
          file: 'batch.ts',
          from: 'const nameOf = (): string => `${self} ${random.int(0, 2 ** 40)}`;',
          to: 'let batches = 0;\n  const nameOf = (): string => `${self} ${++batches}`;',
        },
        { file: 'batch.ts', from: 'timers, random, metrics }', to: 'timers, metrics }' },
      ],
    },
  ],
  bulkhead: [
    oneEdit(
      'queue-limit-across-pools',
      'the queue limit is applied to all pools together, so one hanging service gets calls to healthy services rejected',
      {
        file: 'bulkhead.ts',
        from: '      const { callTimeoutMs } = settings;',
        to: "      const { callTimeoutMs } = settings;\n      if (settings.isBounded && sum((each) => each.waiting()) >= settings.queueLength) {\n        metrics.add('bulkhead_rejected_total');\n        return reply({ outcome: 'rejected' });\n      }",
      },
    ),
  ],
  cache: [
    oneEdit(
      'uncached-key-keeps-lease',
      'a write to an uncached key does not revoke its lease, so a load in flight caches the old value for a whole ttl',
      {
        file: 'server.ts',
        from: '      lru.remove(key);',
        to: '      if (lru.get(key) === undefined) return {};\n      lru.remove(key);',
      },
    ),
  ],
  'circuit-breaker': [
    oneEdit(
      'caller-error-keeps-trial-slot',
      'a trial call that ends in a caller error keeps its slot, so the circuit stays half-open and rejects every call',
      {
        file: 'breaker.ts',
        from: "        // Free the trial slot. Otherwise the breaker would wait forever for a result.\n        if (outcome === 'ignored') trials--;\n        else if (outcome.failed",
        to: "        if (outcome === 'ignored') return;\n        if (outcome.failed",
      },
    ),
  ],
  consensus: [
    oneEdit(
      'commit-past-matched-entries',
      'a follower commits entries beyond those matched with the leader, so it applies writes that were never committed',
      { file: 'follower.ts', from: 'Math.min(message.commit, lastNew)', to: 'Math.min(message.commit, log.last)' },
    ),
  ],
  events: [
    oneEdit(
      'relay-before-sync',
      'an event is relayed before it is durable, so after a power failure its number is reused and a later event is lost',
      {
        file: 'producer.ts',
        from: '      journal.append(event, () => {\n        const isIdle = sent === outbox.length;\n        outbox.push(event);\n        reply(null);\n        if (isIdle) relay();\n      });',
        to: '      journal.append(event, () => reply(null));\n      const isIdle = sent === outbox.length;\n      outbox.push(event);\n      if (isIdle) relay();',
      },
    ),
  ],
  'fan-out': [
    oneEdit(
      'retry-on-same-worker',
      'every retry goes to the same worker, so one dead worker makes all queries late and partial',
      { file: 'fan-out.ts', from: 'dispatch(id, query, attempt + 1)', to: 'dispatch(id, query, attempt++)' },
    ),
  ],
  index: [
    oneEdit(
      'replayed-pages-not-written',
      'pages replayed from the log are left out of the next checkpoint, so a second restart loses acknowledged writes',
      {
        file: 'pages.ts',
        from: '      pages.set(page, content);\n      dirty.add(page);\n',
        to: '      pages.set(page, content);\n',
      },
    ),
  ],
  lock: [
    oneEdit(
      'release-matches-node',
      'a release is matched by node instead of token, so a late release ends a newer lease and two clients hold the lock',
      { file: 'lock.ts', from: 'leases.get(key)?.token === given', to: 'leases.get(key)?.node === from' },
    ),
  ],
  log: [
    oneEdit(
      'saves-only-last-commit',
      'only the offsets of the latest commit are saved, so a restart loses the committed offsets of all other keys',
      {
        file: 'log.ts',
        from: 'commits.save(committed, respond);',
        to: 'commits.save(request.offsets as Offsets, respond);',
      },
    ),
  ],
  partitioning: [
    oneEdit(
      'move-confirmed-before-sync',
      'a shard confirms a moved slot before it is durable, so a power failure leaves the slot and its rows without an owner',
      {
        file: 'shard.ts',
        from: "else service.submit(settings.copyMs * 1e6, () => log({ do: 'own', slot, epoch, rows }, taken));",
        to: "else\n          service.submit(settings.copyMs * 1e6, () => {\n            log({ do: 'own', slot, epoch, rows }, () => {});\n            taken();\n          });",
      },
    ),
  ],
  proxy: [
    oneEdit(
      'check-streak-not-reset',
      'check results add up even if they are not consecutive, so occasional failures take healthy backends out of service',
      {
        file: 'backends.ts',
        from: 'backend.contraryChecks = isWell === backend.isUp ? 0 : backend.contraryChecks + 1;',
        to: 'if (isWell !== backend.isUp) backend.contraryChecks++;',
      },
    ),
  ],
  quorum: [
    oneEdit(
      'dot-covers-earlier-writes',
      'a write supersedes all earlier writes through its coordinator, so concurrent acknowledged writes are lost',
      { file: 'versions.ts', from: '[0, version.dot[1]]', to: '[version.dot[1]]' },
    ),
  ],
  'rate-limit': [
    oneEdit(
      'returned-tokens-still-usable',
      'a limiter keeps the tokens that it has returned, so they are spent twice and a user exceeds the limit',
      { file: 'rate-limit.ts', from: '(other) => other !== share', to: '(other) => other.count > 0' },
    ),
  ],
  replication: [
    oneEdit(
      'longer-log-wins-vote',
      'a longer log from an older epoch wins votes, so a former primary can return and overwrite acknowledged writes',
      {
        file: 'election.ts',
        from: 'lastEpoch > own || (lastEpoch === own && length >= log.length)',
        to: 'lastEpoch > own || length >= log.length',
      },
    ),
  ],
  retry: [
    oneEdit(
      'empty-budget-reports-rejection',
      'a call that runs out of retry budget is reported as rejected although an attempt may have taken effect',
      {
        file: 'retry.ts',
        from: "attempts === 0 ? 'rejected' : 'timeout'",
        to: "attempts === 0 || (settings.hasBudget && budget < 1) ? 'rejected' : 'timeout'",
      },
    ),
  ],
  sampling: [
    oneEdit(
      'majority-counts-as-whole',
      'an estimate from a majority of nodes is reported as complete, so errors on an unreachable node are left out',
      { file: 'sampling.ts', from: 'answers.size === peers.length', to: 'answers.size + 1 > nodes.length / 2' },
    ),
  ],
  shadow: [
    oneEdit(
      'early-copy-not-compared',
      'responses are not compared if the shadow answers before production, so real divergences go unreported',
      {
        file: 'shadow.ts',
        from: '        real = response;\n        compareIfComplete();\n',
        to: '        real = response;\n',
      },
    ),
  ],
  snapshot: [
    oneEdit(
      'records-credits-after-marker',
      'credits that arrive after the marker of their sender are recorded too, so a global snapshot counts money twice',
      {
        file: 'branch.ts',
        from: 'if (recording?.waiting.includes(from) !== true) continue;',
        to: 'if (recording === undefined) continue;',
      },
    ),
  ],
  stream: [
    oneEdit(
      'old-ack-clears-timer',
      'an acknowledgement of an older result clears the timer of a window, so the sink never gets the corrected sum',
      {
        file: 'processor.ts',
        from: '({ start, offset: version }: Stored): void => {\n    if (windows.get(start)?.offset !== version) return;',
        to: '({ start }: Stored): void => {\n    if (!due.has(start)) return;',
      },
    ),
  ],
};

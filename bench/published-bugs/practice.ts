/** Bugs that were written like those of `held-out.ts`, and then used to find general weaknesses of the suite. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { type BugSet, oneEdit } from './bug.ts';

export const practice: BugSet = {
  batch: [
    oneEdit(
      'halves-share-name',
      'the parts of a bisected batch share one name, so all but the first are acknowledged without being stored',
      {
        file: 'batch.ts',
        from: 'send(part, nameOf(), settings.attempts)',
        to: 'send(part, name, settings.attempts)',
      },
    ),
    oneEdit(
      'error-counts-as-stored',
      'items are acknowledged although the store answered with an error and stored nothing',
      {
        file: 'batch.ts',
        from: "answer === undefined || field(answer, 'outcome') !== 'ok'",
        to: 'answer === undefined',
      },
    ),
  ],
  bulkhead: [
    oneEdit(
      'rejected-waiter-stays',
      'a call that was rejected after waiting keeps its place in the queue and is sent to the dependency later',
      {
        file: 'pool.ts',
        from: 'waiters.delete(timerName);\n          refuse();',
        to: 'refuse();',
      },
    ),
    oneEdit(
      'wait-timer-not-cancelled',
      'a queued call that got a permit is reported as rejected while the dependency executes it',
      {
        file: 'pool.ts',
        from: 'timers.cancel(timerName);',
        to: '',
      },
    ),
  ],
  cache: [
    oneEdit(
      'failed-lookup-stays-shared',
      'after one lookup times out, every later read of that key at that frontend hangs',
      {
        file: 'front.ts',
        from: 'readers.delete(key);',
        to: 'if (found !== undefined) readers.delete(key);',
      },
    ),
    oneEdit(
      'lease-never-expires',
      'if a frontend never fills a key that it has the lease for, reads of that key hang until the next write',
      {
        file: 'server.ts',
        from: 'lease !== undefined && now < lease.until',
        to: 'lease !== undefined',
      },
    ),
  ],
  'circuit-breaker': [
    oneEdit(
      'bucket-keeps-failures',
      'old failures stay in reused buckets, so the circuit opens on a healthy dependency',
      {
        file: 'breaker.ts',
        from: 'failed[slot] = 0;',
        to: '',
      },
    ),
    oneEdit(
      'ramp-in-wrong-unit',
      'the ramp lasts a millisecond, so a dependency that has just recovered gets the full load at once',
      {
        file: 'breaker.ts',
        from: 'const rampTime = settings.rampMs * 1e6;',
        to: 'const rampTime = settings.rampMs * 1e3;',
      },
    ),
  ],
  consensus: [
    oneEdit(
      'deposed-write-reported-failed',
      'a write that was pending when its leader stepped down can be reported as failed and still be committed',
      {
        file: 'roles.ts',
        from: "failProposal(replica);\n    reply({ ok: false, error: 'lost-leadership' });",
        to: "failProposal(replica); reply({ ok: false, error: 'not-leader', leader: null });",
      },
    ),
    oneEdit(
      'read-before-first-commit',
      'a new leader serves reads that miss writes which its predecessor acknowledged',
      {
        file: 'reads.ts',
        from: 'leadership === undefined || replica.applied < leadership.firstIndex',
        to: 'leadership === undefined',
      },
    ),
  ],
  events: [
    oneEdit('commits-read-position', 'events that were unacknowledged when the broker restarted are never delivered', {
      file: 'broker.ts',
      from: '[cursor.consumer, cursor.subscription, committedOf(cursor)]',
      to: '[cursor.consumer, cursor.subscription, cursor.next]',
    }),
    oneEdit('relay-not-resumed', 'a restarted producer accepts events but never publishes them', {
      file: 'producer.ts',
      from: 'outbox = [...(opened.records as readonly Event[])];\n        relay();',
      to: 'outbox = [...(opened.records as readonly Event[])];',
    }),
  ],
  'fan-out': [
    oneEdit(
      'error-counts-as-result',
      "a worker's error counts as a result of zero, so a wrong total is reported as complete",
      {
        file: 'fan-out.ts',
        from: "query === undefined || field(body, 'outcome') !== 'ok'",
        to: 'query === undefined',
      },
    ),
    oneEdit(
      'retries-use-one-worker',
      'all retries of a task go to the same worker, so with two neighbouring workers down every result is partial',
      {
        file: 'fan-out.ts',
        from: 'dispatch(id, query, attempt + 1)',
        to: 'dispatch(id, query, 1)',
      },
    ),
  ],
  index: [
    oneEdit('range-excludes-upper-bound', 'a search misses the rows whose number equals its upper bound', {
      file: 'indexed-table.ts',
      from: 'numberKey(to + 1)',
      to: 'numberKey(to)',
    }),
    oneEdit(
      'replayed-pages-not-written',
      'recovery removes the log without writing the replayed pages, so a second restart loses acknowledged writes',
      {
        file: 'pages.ts',
        from: 'pages.set(page, content);\n      dirty.add(page);',
        to: 'pages.set(page, content);',
      },
    ),
  ],
  lock: [
    oneEdit(
      'restart-wait-in-wrong-unit',
      'a restarted lock service grants a lease while one from before the restart is still valid',
      {
        file: 'lock.ts',
        from: 'time() + settings.maximumTtlMs * 1e6',
        to: 'time() + settings.maximumTtlMs * 1e3',
      },
    ),
    oneEdit('duplicate-write-applied', 'a duplicated message appends the same write to the resource twice', {
      file: 'resource.ts',
      from: 'if (taken.has(JSON.stringify([key, token, value]))) return;',
      to: '',
    }),
  ],
  log: [
    oneEdit('producers-not-recovered', 'a send that is retried across a restart is appended twice', {
      file: 'segments.ts',
      from: 'for (const [offset, message] of recovered) remember(offset, message);',
      to: '',
    }),
    oneEdit('commit-acknowledged-before-sync', 'an acknowledged offset commit goes back after a power failure', {
      file: 'log.ts',
      from: 'commits.save(committed, respond);',
      to: 'commits.save(committed, () => {}); respond();',
    }),
  ],
  partitioning: [
    oneEdit(
      'timeout-reported-failed',
      'a write that timed out at the router is reported as failed although it took effect',
      {
        file: 'router.ts',
        from: "reply({ lost: 'the shard did not answer' })",
        to: "reply({ error: 'the shard did not answer' })",
      },
    ),
    oneEdit(
      'late-forget-clears-slot',
      'a late message from an earlier move erases the rows of a slot that has since moved back',
      {
        file: 'shard.ts',
        from: 'else if (slotAt(slot).epoch === epoch) slotAt(slot).rows.clear();',
        to: 'else slotAt(slot).rows.clear();',
      },
    ),
  ],
  proxy: [
    oneEdit(
      'check-streak-not-reset',
      'isolated failed checks add up, so a healthy backend on a slightly lossy link is taken out of service',
      {
        file: 'backends.ts',
        from: 'isWell === backend.isUp ? 0 : backend.contraryChecks + 1',
        to: 'backend.contraryChecks + (isWell === backend.isUp ? 0 : 1)',
      },
    ),
    oneEdit(
      'retry-on-same-backend',
      'a retry goes back to the backend that just failed, so requests fail that another backend would have served',
      {
        file: 'proxy.ts',
        from: 'backends.pick(session, backend)',
        to: 'backends.pick(session, undefined)',
      },
    ),
  ],
  quorum: [
    oneEdit(
      'dots-reused-after-restart',
      'a restarted coordinator reuses version numbers, so replicas discard its acknowledged writes as already seen',
      {
        file: 'coordinator.ts',
        from: '`${self}.${random.int(0, 2 ** 40)}`',
        to: 'self',
      },
    ),
    oneEdit('write-supersedes-unseen', 'a write erases concurrent writes that went through the same coordinator', {
      file: 'versions.ts',
      from: '[0, version.dot[1]]',
      to: '[version.dot[1]]',
    }),
  ],
  'rate-limit': [
    oneEdit('fails-open', 'while the quota node is unreachable, every request is admitted', {
      file: 'rate-limit.ts',
      from: "return decide(user, reply, 'unavailable');",
      to: "return decide(user, reply, 'ok');",
    }),
  ],
  'replicated-lock': [
    oneEdit(
      'grant-after-failed-commit',
      'a deposed server grants a token that was never committed, and the next leader grants the same token again',
      {
        file: 'server.ts',
        from: 'if ((body as Answer).ok) durable();\n            else resign();',
        to: 'durable();',
      },
    ),
    oneEdit(
      'session-without-term',
      'a server that becomes leader for the second time has its token writes rejected as stale, and grants nothing',
      {
        file: 'server.ts',
        from: 'const session = `${self} ${term}`;',
        to: 'const session = self;',
      },
    ),
    oneEdit(
      'lease-counted-from-grant',
      "a leader that learns late of its token's commit grants a full lease that overlaps one from its successor",
      {
        file: '../lock/tokens.ts',
        from: '(store.isShared === true ? reservedAt : clock.monotonic())',
        to: 'clock.monotonic()',
      },
    ),
  ],
  replication: [
    oneEdit(
      'session-check-uses-log-length',
      "a replica that has received a client's write but not applied it serves that client an older value",
      {
        file: 'replica.ts',
        from: 'seen > visible',
        to: 'seen > log.length',
      },
    ),
    oneEdit(
      'heartbeat-acknowledges-unsynced',
      'a reply to a heartbeat acknowledges entries that are not synced, so a power failure can lose an acknowledged write',
      {
        file: 'replica.ts',
        from: 'Math.min(end, log.durable)',
        to: 'end',
      },
    ),
  ],
  retry: [
    oneEdit(
      'keys-restart-at-zero',
      'a restarted caller reuses idempotency keys, so new calls succeed without being performed',
      {
        file: 'retry.ts',
        from: 'let keys = random.int(0, 2 ** 40);',
        to: 'let keys = 0;',
      },
    ),
    oneEdit(
      'attempt-during-write-repeats',
      'an attempt that arrives while the previous one is being synced takes effect a second time',
      {
        file: 'service.ts',
        from: 'journal === undefined || (honoursKeys && inFlight.has(key))',
        to: 'journal === undefined',
      },
    ),
  ],
  sampling: [
    oneEdit(
      'reservoir-favours-recent',
      'nearly every new event replaces an old one, so the estimate reflects only recent events',
      {
        file: 'samples.ts',
        from: 'random.int(0, seen - 1)',
        to: 'random.int(0, size)',
      },
    ),
    oneEdit('empty-sample-divides-by-zero', 'while a restarted node has no events, the estimate is not a number', {
      file: 'sampling.ts',
      from: 'parts.filter(({ sampled }) => sampled > 0)',
      to: 'parts.filter(({ sampled }) => sampled >= 0)',
    }),
  ],
  shadow: [
    oneEdit('timeout-keeps-slot', 'after an outage of the shadow, no request is ever mirrored again', {
      file: 'shadow.ts',
      from: 'underWay--;',
      to: 'if (response !== undefined) underWay--;',
    }),
    oneEdit(
      'duplicate-write-applied',
      'a duplicated request is applied again in production and overwrites a later write',
      {
        file: 'shadow.ts',
        from: 'if (written.has(name)) return;',
        to: '',
      },
    ),
  ],
  snapshot: [
    oneEdit(
      'credit-acknowledged-before-sync',
      'a power failure loses a credit that the sender no longer resends, and the queue between the two branches stalls',
      {
        file: 'bank.ts',
        from: "log.settled(() => network.send(from, { kind: 'heard', number }));",
        to: "network.send(from, { kind: 'heard', number });",
      },
    ),
    oneEdit(
      'credit-after-marker-recorded',
      "a credit that follows its sender's marker is counted twice in a global snapshot",
      {
        file: 'branch.ts',
        from: 'recording?.waiting.includes(from) !== true',
        to: 'recording === undefined',
      },
    ),
  ],
  stream: [
    oneEdit('older-result-overwrites', "a late copy of an older result replaces a window's corrected sum in the sink", {
      file: 'sink.ts',
      from: 'if (known !== undefined && known.offset > result.offset) return;',
      to: '',
    }),
    oneEdit('boundary-event-in-two-windows', 'an event exactly on a window boundary is counted in both windows', {
      file: 'windowing.ts',
      from: 'start + windowMs > event.at',
      to: 'start + windowMs >= event.at',
    }),
  ],
};

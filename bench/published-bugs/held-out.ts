/** One bug for each mechanism, written without reading its tests. `docs/guides/mutants.md` has the result of the first try. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { type BugSet, oneEdit } from './bug.ts';

export const heldOut: BugSet = {
  batch: [
    oneEdit(
      'unknown-reported-refused',
      'items are reported as refused although the store wrote them and only its responses were lost',
      {
        file: 'batch.ts',
        from: "replyToAll({ lost: 'the store did not answer' })",
        to: "replyToAll({ error: 'the store did not answer' })",
      },
    ),
  ],
  bulkhead: [
    oneEdit(
      'error-keeps-permit',
      'each error response leaks a permit, so after ten errors every call to that dependency is rejected for good',
      {
        file: 'bulkhead.ts',
        from: 'if (answer !== undefined || settings.returnsPermits) pool.release();',
        to: "if (answer === undefined ? settings.returnsPermits : field(answer, 'outcome') === 'ok') pool.release();",
      },
    ),
  ],
  cache: [
    oneEdit('save-acknowledged-before-sync', 'a power failure of the store loses acknowledged writes', {
      file: 'store.ts',
      from: 'journal?.append(record, () => {\n        keep(record);\n        answer({});\n      });',
      to: 'journal?.append(record, () => {}); keep(record); answer({});',
    }),
  ],
  'circuit-breaker': [
    oneEdit(
      'slow-trial-passes',
      'slow trial calls close the circuit, so clients wait for a dependency that has not recovered',
      {
        file: 'breaker.ts',
        from: 'outcome.failed || outcome.slow',
        to: 'outcome.failed',
      },
    ),
  ],
  consensus: [
    oneEdit(
      'install-leaves-saving-set',
      'after installing one snapshot, a follower never compacts its log and never catches up by snapshot again',
      {
        file: 'snapshot.ts',
        from: 'replica.saving = false;\n    keep(replica, image);\n    if (image.index',
        to: 'keep(replica, image); if (image.index',
      },
    ),
  ],
  events: [
    oneEdit(
      'redelivery-while-in-progress',
      'an event that is redelivered while it is being handled takes effect twice',
      {
        file: 'consumer.ts',
        from: 'if (inProgress.has(offset)) return;',
        to: '',
      },
    ),
  ],
  'fan-out': [
    oneEdit(
      'retries-outlive-query',
      'the missing tasks of a partial query are resent forever, which permanently takes capacity from the workers',
      {
        file: 'fan-out.ts',
        from: 'timers.cancel(`again ${id}`);',
        to: '',
      },
    ),
  ],
  index: [
    oneEdit('zero-not-indexed', 'a search never finds a row whose number is zero', {
      file: 'indexed-table.ts',
      from: 'if (number !== null) index = put',
      to: 'if (number) index = put',
    }),
  ],
  lock: [
    oneEdit(
      'ttl-not-capped',
      'a lease above the maximum outlasts the wait after a restart, so two clients hold the lock',
      {
        file: 'lock.ts',
        from: 'Math.min(message.ttlMs, settings.maximumTtlMs)',
        to: 'message.ttlMs',
      },
    ),
  ],
  log: [
    oneEdit('poll-before-sync', 'a consumer reads a record that a power failure then erases', {
      file: 'segments.ts',
      from: 'Math.min(durable, start + pollRecords)',
      to: 'start + pollRecords',
    }),
  ],
  partitioning: [
    oneEdit(
      'aborted-commit-goes-on',
      'a transfer that a reader has aborted is acknowledged and credits its second account without debiting the first',
      {
        file: 'transactions.ts',
        from: 'if (!isDone(committed)) return retry();',
        to: '',
      },
    ),
  ],
  proxy: [
    oneEdit(
      'timeout-keeps-connection',
      'each timeout leaks a connection, so a backend that has recovered gets little or no traffic',
      {
        file: 'proxy.ts',
        from: 'backend.requests--;',
        to: 'if (answer !== undefined) backend.requests--;',
      },
    ),
  ],
  quorum: [
    oneEdit(
      'put-acknowledged-before-sync',
      'a write is acknowledged before replicas have synced or applied it, so a read can miss it and a power failure can lose it',
      {
        file: 'store.ts',
        from: 'apply(key, cell);\n        durable();\n      });',
        to: 'apply(key, cell); }); durable();',
      },
    ),
  ],
  'rate-limit': [
    oneEdit(
      'returned-share-stays-usable',
      'a limiter still spends tokens that it has returned, so a user is admitted above the limit',
      {
        file: 'rate-limit.ts',
        from: 'filter((other) => other !== share)',
        to: 'filter((other) => other.count > 0)',
      },
    ),
  ],
  replication: [
    oneEdit(
      'truncation-not-journaled',
      'discarded entries return after a restart and shift the later ones, so reads return writes that were lost or miss acknowledged ones',
      {
        file: 'log.ts',
        from: 'write({ cut: length }, () => {});',
        to: '',
      },
    ),
  ],
  retry: [
    oneEdit('budget-has-no-cap', 'the budget grows during healthy periods, so the next outage starts a retry storm', {
      file: 'retry.ts',
      from: 'Math.min(settings.budgetBurst, budget + settings.budgetShare)',
      to: 'budget + settings.budgetShare',
    }),
  ],
  sampling: [
    oneEdit(
      'partial-estimate-reported-ok',
      "an estimate that lacks an unreachable node's events is reported as complete",
      {
        file: 'sampling.ts',
        from: 'answers.size === peers.length',
        to: 'answers.size > 0',
      },
    ),
  ],
  shadow: [
    oneEdit(
      'faster-shadow-not-compared',
      'a difference goes unreported whenever the shadow responds before production',
      {
        file: 'shadow.ts',
        from: 'real = response;\n        compareIfComplete();',
        to: 'real = response;',
      },
    ),
  ],
  snapshot: [
    oneEdit(
      'first-log-skipped',
      'recovery skips the log that follows the snapshot, so a restart loses acknowledged transfers',
      {
        file: 'saved-state.ts',
        from: 'number >= (restored?.number ?? 0)',
        to: 'number > (restored?.number ?? 0)',
      },
    ),
  ],
  stream: [
    oneEdit(
      'old-barrier-accepted',
      'a late response for an earlier barrier counts its events twice and skips those of the current one',
      {
        file: 'processor.ts',
        from: 'message.barrier !== barrier',
        to: 'message.barrier > barrier',
      },
    ),
  ],
};

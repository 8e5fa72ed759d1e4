/** The short chapters on what keeps and orders data: log, quorum, events, lock, snapshot, index, stream. */

import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import { notesOf } from '../../targets/mechanisms/parts/notes.ts';
import { atMost, compared, grows, ratio, shrinks, stops, varying } from '../comparisons.ts';
import { remarked, rowsOf, untried } from '../evidence.ts';
import { failures, greatest, latency, peak, servedInFault, total } from '../gauges.ts';
import { claimed, keeps, shows } from '../patterns.ts';
import { changed, fault, loaded, onlyWrites, type Setup, weighed } from '../setups.ts';

export const logKeepsOrder = keeps('log ack-before-sync', 'kafka');
export const eventsKeepOrder = shows('events all-at-once');
export const lockExcludes = keeps('lock all-faults', 'mutual-exclusion');
export const streamIsTimely = keeps('stream drops-late-events', 'watermarks');
export const streamRestores = keeps('stream all-faults', 'windows');

const publishing = ['with consumers that take 2 ms', loaded('events', { workload: 'publish' })] as const;
const publishersDoNotWait = varying(
  latency(50),
  publishing,
  ['with 200 ms', { settings: { handleMs: 200 } }],
  ratio(0.8, 1.2),
);
const quorumWithout = (count: number): Setup =>
  loaded('quorum', {
    rate: 30,
    workloadOptions: onlyWrites,
    settings: { conflicts: 'latest' },
    faults: [fault('kill', { count })],
  });
const table = (rows: number): Setup =>
  loaded('index', { workload: 'rows', workloadOptions: { rows, removeShare: 0 }, rate: 400 });

export const storageRows = [
  rowsOf('log/', {
    'provides-durability provides-ordering provides-replayability': logKeepsOrder,
    'retention-configurable': claimed('log silent-expiry', 'log/retention-configurable'),
    'failure-corruption': shows('log no-checksum'),
    'recovery-replay': keeps('events goes-on-where-it-was', 'effects'),
    'requires-offset-management': shows('log gives-offsets-again'),
  }),
  rowsOf('quorum/', {
    'overlap-formula': remarked(
      shows('quorum no-overlap'),
      'That is of strict quorums. Where hinted handoff counts towards W, reads miss writes although W + R > N (quorum/sloppy-quorum).',
    ),
    'provides-tunable-consistency consistency-by-w-and-r read-overlap': shows('quorum no-overlap'),
    'provides-high-availability write-three-of-five failure-too-few-replicas': compared(
      servedInFault,
      { 'of writes with W=3 and 2 of 5 nodes dead': quorumWithout(2), 'with 3': quorumWithout(3) },
      stops,
    ),
    'recovery-hinted-handoff': keeps('quorum hints-alone', 'same-sums'),

    'requires-read-repair': shows('quorum no-write-back'),
  }),
  rowsOf('events/', {
    'provides-decoupling': compared(
      failures(),
      {
        'while all consumers are dead': changed(publishing[1], {
          faults: [fault('kill', { role: 'consumer', target: 'all' })],
        }),
      },
      atMost(0),
    ),
    'provides-async-processing': publishersDoNotWait,
    'consistency-eventual': keeps('events all-faults', 'effects'),
    'failure-loss': shows('events no-outbox'),
    'failure-duplication requires-idempotency': shows('events forgets-what-it-did'),
    'recovery-replay': shows('events no-replay'),
  }),
  rowsOf('lock/', {
    'provides-mutual-exclusion': remarked(
      lockExcludes,
      'It takes fencing tokens, which the document does not name (lock/double-grant, no-fencing).',
    ),
    'provides-ordering': keeps('lock latest-first', 'overtaking'),
    'failure-deadlock': shows('lock no-detection'),
    'failure-starvation': shows('lock latest-first'),
    'recovery-ttl-expiry': varying(
      total('lock_grants_total'),
      [
        'where holders deadlock under leases of a minute',
        loaded('lock', {
          workload: 'lock-pairs',
          duration: seconds(1.9),
          workloadOptions: { ttlMs: 60_000 },
          settings: { detectsDeadlocks: false, maximumTtlMs: 60_000 },
        }),
      ],
      ['of 200 ms', { settings: { maximumTtlMs: 200 } }],
      grows(1.5),
    ),
  }),
  rowsOf('snapshot/', {
    'provides-point-in-time': untried(
      'The reference always restores its newest state, and has no command for an earlier one.',
    ),
    'provides-fast-restart': varying(
      {
        what: 'events that a restarted stream processor has to read again',
        of(history) {
          const restart = notesOf<{ offset: number }>(history, 'restored').at(-1);
          const before = history.observations.filter(({ at }) => at < (restart?.at ?? 0));
          return Math.max(
            0,
            greatest(before.map(({ metrics }) => metrics.stream_offset ?? 0)) - (restart?.offset ?? Number.NaN),
          );
        },
      },
      [
        'without snapshots',
        loaded('stream', {
          workload: 'measurements',
          observeEvery: milliseconds(20),
          settings: { checkpointEvery: 100_000 },
          faults: [fault('kill', { role: 'processor' }, 2.5, 0.1)],
        }),
      ],
      ['with them', { settings: { checkpointEvery: 10 } }],
      shrinks(5),
    ),
    'storage-state-size': varying(
      peak('disk_bytes'),
      [
        'of the snapshots of a stream with 15 windows',
        weighed(
          'snapshot-',
          loaded('recoverable-stream', {
            workload: 'measurements',
            rate: 250,
            settings: { wholeEvery: 1, windowMs: 200, slideMs: 200 },
          }),
        ),
      ],
      ['with 150', { settings: { windowMs: 20, slideMs: 20 } }],
      ratio(7, 13),
    ),
    'failure-corrupted': shows('snapshot no-checksum'),
    'recovery-previous': keeps('snapshot previous-snapshot', 'conservation'),
    'restore-needs-chain': shows('snapshot changes-on-the-wrong-base'),
    'requires-consistent-state': shows('snapshot forgets-what-is-under-way'),
  }),
  rowsOf('index/', {
    'provides-fast-lookup query-time-log-n': compared(
      peak('index_height'),
      { '(pages read for a lookup) with 20 rows': table(20), 'with up to 400, the square of that': table(400) },
      ratio(1, 2),
    ),
    'provides-range-queries': keeps('index tall-tree', 'rows'),
    'failure-corruption': shows('index no-write-ahead-log'),
    'recovery-rebuild': keeps('index damaged-page', 'rows'),
    'requires-maintenance': shows('index keeps-old-entries'),
  }),
  rowsOf('stream/', {
    'provides-real-time provides-continuous': streamIsTimely,
    'failure-state-loss requires-state-management': shows('stream state-not-saved'),
    'recovery-checkpoint': streamRestores,
  }),
].flat();

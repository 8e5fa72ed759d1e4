/** The tables "Mechanism Selection": whether a choice does what it is chosen for. Which of two is the first choice is not measured. */

import { seconds } from '../../harness/core/model/define.ts';
import { compared, grows, ratio, shrinks, varying } from '../comparisons.ts';
import { counterexample, remarked, rowsOf, untried } from '../evidence.ts';
import { latency, throughput, untilWell } from '../gauges.ts';
import { keeps, onContainers, shows } from '../patterns.ts';
import { changed, fault, flatOut, loaded, onlyReads, onlyWrites, type Setup } from '../setups.ts';
import { cacheIsFaster, cacheScales, missesShow, staleShows } from './cache.ts';
import { commitLatency, electionsShow, raft, raftIsLinearizable } from './consensus.ts';
import { crossShardCost, shardBalance, shardsScale } from './partitioning.ts';
import { deadBackendIsLeft } from './proxy.ts';
import { standbyTakesOver } from './recovery-times.ts';
import { asyncLoses, lagShows, primaryDies, redundancy, replicasScale } from './replication.ts';
import { eventsKeepOrder, lockExcludes, logKeepsOrder, streamRestores } from './storage.ts';
import { batchesSave, breakerProtects, bulkheadIsolates, samplesSave } from './traffic.ts';

const writers = (mode: string): Setup =>
  loaded('replication', {
    ...flatOut(1),
    duration: seconds(1.6),
    workloadOptions: onlyWrites,
    settings: { mode },
    faults: [fault('slow', { target: 'all', meanMs: 10, jitterMs: 1 }, 0.1)],
  });
const asyncIsFaster = remarked(
  compared(
    throughput,
    { 'for one writer that waits for replicas 10 ms away': writers('sync'), 'for one that does not': writers('async') },
    grows(),
  ),
  'That is the gain of each client; all writes still pass one primary.',
);

const deciding = (nodes: number): Setup => raft({ nodes, ...flatOut(8), settings: { requestMs: 10 } });
export const moreVoters = { 'with 3 nodes at 10 ms a request': deciding(3), 'with 9': deciding(9) };
export const leaderLimits = compared(throughput, moreVoters, ratio(0, 1.2));

export const selectionRows = rowsOf('selection/', {
  'tree-monitor-consensus-latency': commitLatency,
  'tree-monitor-leader-elections': electionsShow,
  'tree-monitor-shard-balance': shardBalance,
  'tree-monitor-cross-shard': crossShardCost,
  'tree-monitor-replication-lag': lagShows,
  'tree-monitor-failover-time': varying(
    untilWell(150),
    [
      'with a lease of 300 ms',
      changed(primaryDies, { rate: 20, duration: seconds(9), faults: [fault('kill', { target: 'primary' }, 4)] }),
    ],
    ['of 1500 ms', { settings: { leaseMs: 1500 } }],
    grows(),
  ),
  'tree-monitor-hit-rate': missesShow,
  'tree-monitor-invalidation': staleShows,

  'matrix-writes-first usecase-writes-first': shardsScale,
  'matrix-writes-alternative matrix-writes-avoid usecase-writes-second': asyncIsFaster,
  'usecase-writes-avoid usecase-writes-reason': leaderLimits,
  'matrix-reads-first usecase-reads-first usecase-reads-reason': cacheScales,
  'matrix-reads-alternative matrix-reads-avoid usecase-reads-second usecase-reads-avoid': replicasScale,
  'matrix-consistency-first usecase-consistency-first': raftIsLinearizable,
  'matrix-consistency-alternative usecase-consistency-second': lockExcludes,
  'matrix-consistency-avoid': shows('quorum no-overlap'),
  'usecase-consistency-avoid': asyncLoses,
  'usecase-consistency-reason': remarked(
    counterexample(keeps('quorum one-register', 'linearizable')),
    'Quorums that write back what they read need no consensus for reads and writes (Attiya, Bar-Noy and Dolev); compare-and-set does.',
  ),
  'matrix-availability-first matrix-availability-avoid usecase-availability-first usecase-availability-avoid usecase-availability-reason':
    redundancy,
  'matrix-availability-alternative': standbyTakesOver,
  'usecase-availability-second': deadBackendIsLeft,
  'matrix-isolation-first matrix-isolation-avoid usecase-isolation-first usecase-isolation-avoid usecase-isolation-reason':
    bulkheadIsolates,
  'matrix-isolation-alternative usecase-isolation-second': breakerProtects,
  'matrix-latency-first usecase-latency-first': cacheIsFaster,
  'matrix-latency-alternative usecase-latency-second': varying(
    latency(50),
    [
      'where cache and store are 30 ms behind the front',
      loaded('cache', {
        workloadOptions: onlyReads,
        faults: [fault('slow', { target: 'all', meanMs: 30, jitterMs: 1 }, 0.1)],
      }),
    ],
    ['where the front keeps answers, as a CDN does', { settings: { edgeMs: 5000 } }],
    shrinks(),
  ),
  'matrix-latency-avoid usecase-latency-avoid': compared(
    latency(50),
    { 'for a write that waits for replicas 10 ms away': writers('sync'), 'for one that does not': writers('async') },
    shrinks(),
  ),
  'usecase-latency-reason': onContainers('cache three-tiers', 'cache/latency-by-tier'),
  'matrix-order-first': logKeepsOrder,
  'matrix-order-alternative matrix-order-avoid': eventsKeepOrder,
  'usecase-events-first': streamRestores,
  'usecase-events-second': shows('events no-replay'),
  'usecase-events-avoid usecase-events-reason': untried(
    'It takes the same work done by direct calls and by events, and the reference does it only by events. That publishers do not wait was measured (events/provides-async-processing).',
  ),
  'matrix-cost-first matrix-cost-avoid usecase-cost-first usecase-cost-avoid usecase-cost-reason': samplesSave,
  'matrix-cost-alternative usecase-cost-second': batchesSave,
});

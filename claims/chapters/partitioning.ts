/** M1: Partitioning. */

import { metricsOf } from '../../harness/core/measure/series.ts';
import { compared, grows, onlyTold, ratio, shrinks, varying } from '../comparisons.ts';
import { advice, beyond, type Evidence, needs, remarked, rowsOf, untried } from '../evidence.ts';
import { failures, type Gauge, greatest, latency, messagesPerCall, peak, throughput } from '../gauges.ts';
import { claimed, detects, keeps, resolves, shows } from '../patterns.ts';
import { fault, fixed, flatOut, flawed, loaded, onlyWrites, type Setup } from '../setups.ts';

const shards = (count: number): Setup =>
  loaded('partitioning', {
    // A placement, two routers and a spare shard.
    nodes: count + 4,
    ...flatOut(12 * count),
    workloadOptions: { ...onlyWrites, keys: 1000 },
    settings: { requestMs: 40, slots: 1024, virtualNodes: 128, pool: 100 },
  });

export const shardsScale = compared(
  throughput,
  { 'with 2 shards at 40 ms a write': shards(2), 'with 8': shards(8) },
  ratio(3.2, 4.8),
);

const scans = loaded('partitioning', {
  workload: 'bank',
  workloadOptions: { accounts: 8 },
  rate: 40,
  settings: { pool: 64 },
});
const lookups = loaded('partitioning', { rate: 40 });
export const crossShardCost = compared(
  latency(50, 'read'),
  { 'of one row': lookups, 'of eight rows on three shards': scans },
  grows(),
);
export const noOtherModel = untried(
  'It takes the same data in a second layout that is kept up to date, and the reference has one layout.',
);

const celebrity = flawed('partitioning shares-its-shard');
const rate = 'partition_request_rate_per_second';
const imbalance: Gauge = {
  what: 'requests of the busiest shard over the average of those in use',
  of(history) {
    const sums = [...(metricsOf(history).get(rate)?.values() ?? [])]
      .map((points) => points.reduce((sum, [, value]) => sum + value, 0))
      .filter((sum) => sum > 0);
    return (greatest(sums) * sums.length) / sums.reduce((all, sum) => all + sum, 0);
  },
};
export const shardBalance = compared(
  imbalance,
  {
    'with evenly used keys': loaded('partitioning', { workloadOptions: { keys: 400 } }),
    'where one key has 55 % of the load': celebrity,
  },
  grows(1.4),
);

const otherScale = (what: string): Evidence =>
  untried(`The figure is ${what}; the reference moves 64 slots, which cost time and have no size.`);

export const partitioningRows = rowsOf('partitioning/', {
  'provides-horizontal-scaling scaling-horizontal-primary throughput-linear': shardsScale,
  'provides-isolated-failure': keeps('partitioning one-pool-for-all', 'isolated-failure'),
  'per-partition-strong': keeps('partitioning moves-under-faults', 'linearizable'),
  'failure-partition-unavailable daily-failed-queries metric-availability': varying(
    failures(),
    ['with all shards', loaded('partitioning', { workloadOptions: { keys: 40 }, concurrency: 80 })],
    ['with one of three dead', { faults: [fault('kill', { target: 's1' })] }],
    grows(),
  ),
  'failure-hot-partition': shows('partitioning shares-its-shard'),
  'recovery-rebalance recovery-split-hot scaling-split-hot hot-separate-big-users': remarked(
    shows('partitioning shares-its-shard'),
    'There the placement notices the hot shard, leaves it to the celebrity, and moves its other slots away.',
  ),
  'hot-cause-power-law deploy-key-strategy deploy-partition-metrics daily-distribution metric-request-rate':
    shardBalance,
  'hot-detect-cpu metric-cpu': detects('partitioning shares-its-shard'),
  'hot-detect-qps': compared(
    imbalance,
    { 'where a celebrity overloads one of three shards': celebrity },
    { text: 'Asked for: more than 10, which no cluster of up to ten shards can show.', holds: (times) => times > 10 },
  ),
  'hot-detect-memory metric-memory metric-storage daily-size-growth': untried(
    'The shards of the reference export neither their memory nor their size.',
  ),
  'hot-celebrity-writes hot-async-fan-out': untried(
    'It takes a workload of posts and followers; here a celebrity is one hot key.',
  ),
  'vitess-horizontal-sharding vitess-automatic-rebalancing vitess-range-sharding vitess-hash-sharding': needs('Vitess'),
  'pinterest-consistent-hashing': beyond(
    'It says what one company runs. The code that the document prints for it is a modulo (partitioning/pinterest-mapper-code).',
  ),
  'pinterest-mapper-code pinterest-mapper-virtual-nodes': claimed(
    'partitioning all-at-once',
    'partitioning/pinterest-mapper-code',
  ),
  'ringpop-consistent-hashing ringpop-swim-gossip': needs('the library Ringpop'),
  'ringpop-gossip-rate-limit ringpop-gossip-batching': remarked(
    shows('partitioning tells-everybody'),
    'The reference limits and batches at once; neither was tried alone.',
  ),
  'rebalance-symptom-latency': compared(
    latency(99),
    {
      'with one move at a time': fixed('partitioning all-at-once'),
      'with all at once': flawed('partitioning all-at-once'),
    },
    onlyTold('The figures of the document are those of a far larger cluster.'),
  ),
  'rebalance-symptom-drops': otherScale('that of a Kafka cluster with a saturated network'),
  'rebalance-cause-aggressive rebalance-cause-no-limit': shows('partitioning all-at-once'),
  'rebalance-detect-reassignments': otherScale('for thousands of partitions'),
  'rebalance-prevent-100gb-hour rebalance-emergency-throttle': otherScale('in bytes'),
  'rebalance-detect-network': untried('Moves cost the shards of the reference time, and take no bandwidth.'),
  'rebalance-prevent-cruise-control': needs('Cruise Control'),
  'rebalance-prevent-off-peak': untried(
    "It takes Kafka's preferred leaders under a load that changes with the time of day.",
  ),
  'daily-rebalancing-queues metric-rebalancing': detects('partitioning all-at-once'),
  'cross-shard-symptom': crossShardCost,
  'daily-cross-shard metric-cross-shard-latency': varying(
    peak('cross_shard_query_latency_seconds'),
    ['with all shards well', scans],
    ['with a slow one', { faults: [fault('slow', { target: 's1', meanMs: 200 })] }],
    grows(),
  ),
  'cross-shard-detection': compared(
    messagesPerCall,
    { 'where calls touch one row': lookups, 'where they touch several shards': scans },
    grows(),
  ),
  'cross-shard-cause-modelling': shows('partitioning scattered-keys'),
  'cross-shard-denormalize': remarked(
    resolves('partitioning scattered-keys'),
    'The rows of a query are put side by side; none is kept twice.',
  ),
  'cross-shard-cause-denormalization cross-shard-other-replicas cross-shard-materialized-views': noOtherModel,
  'deploy-automatic-rebalancing deploy-test-split-merge': advice,
  'scaling-vertical-limited': untried(
    'A simulated shard is as fast as it is told to be; the limit would be one of real hardware.',
  ),
  'scaling-merge-cold': varying(
    messagesPerCall,
    ['with 8 nearly idle shards', loaded('partitioning', { nodes: 12, rate: 3 })],
    ['with 2', { nodes: 6 }],
    shrinks(1.5),
  ),
});

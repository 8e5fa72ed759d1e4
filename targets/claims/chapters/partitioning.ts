/** M1: Partitioning. */

import { sum, sumBy } from 'es-toolkit';
import { metricsOf } from '#harness/core/measure/series';
import { compared, grows, ratio, shrinks, swept, varying } from '../comparisons.ts';
import {
  type Evidence,
  illustrated,
  inconclusive,
  needs,
  notTried,
  outOfReach,
  ranking,
  rowsOf,
  withFinding,
  withNote,
} from '../evidence.ts';
import { failures, type Gauge, maxOf, messagesPerCall, throughput } from '../gauges.ts';
import { claimed, detects, keeps, onSystem, shows } from '../patterns.ts';
import { closedLoop, fault, flawed, loaded, onlyWrites, type Setup } from '../setups.ts';

const onVitess = (name: string): Evidence => onSystem('vitess/specification-example', `partitioning/${name}`);

/** @param hotShare the share of requests that go to a single key */
const shards = (count: number, requestMs = 40, hotShare = 0): Setup =>
  loaded('partitioning', {
    // The other nodes are the placement service, two routers and a spare shard.
    nodes: count + 4,
    ...closedLoop(12 * count),
    workloadOptions: { ...onlyWrites, keys: 1000, ...(hotShare > 0 ? { distribution: 'hot', hotShare } : {}) },
    settings: { requestMs, slots: 1024, virtualNodes: 128, pool: 100 },
  });

export const shardsScale = illustrated(
  compared(throughput, { 'with 2 shards, at 40 ms per write': shards(2), 'with 8 shards': shards(8) }, grows()),
  'Each simulated shard has its own processor and nothing shared has a cost, so capacity must add up.',
);
export const linearWithShards = swept(
  throughput,
  'with 2 → 8 shards',
  { requestMs: [10, 40], hotShare: [0, 0.1, 0.3] },
  ({ requestMs, hotShare }) => [shards(2, requestMs, hotShare), shards(8, requestMs, hotShare)],
  ratio(3.2, 4.8),
);
export const singleLayoutOnly = notTried(
  'This requires a second, up-to-date copy of the data in another layout. Our implementation has one layout.',
);

const celebrity = flawed('partitioning shares-its-shard');
const imbalance: Gauge = {
  what: "the busiest shard's requests as a multiple of the average",
  of(history) {
    const sums = [...(metricsOf(history).get('partition_request_rate_per_second')?.values() ?? [])]
      .map((points) => sumBy(points, ([, value]) => value))
      .filter((sum) => sum > 0);
    return (maxOf(sums) * sums.length) / sum(sums);
  },
};

const otherScale = (what: string): Evidence =>
  notTried(`This figure is ${what}. Our implementation moves 64 slots, which take time but have no size.`);

export const partitioningRows = rowsOf('partitioning/', {
  'provides-horizontal-scaling': shardsScale,
  'throughput-linear': linearWithShards,
  'scaling-horizontal-primary': ranking,
  'provides-isolated-failure': keeps('partitioning one-pool-for-all', 'isolated-failure'),
  'per-partition-strong': keeps('partitioning moves-under-faults', 'linearizable'),
  'failure-partition-unavailable': illustrated(
    varying(
      failures(),
      ['with all shards up', loaded('partitioning', { workloadOptions: { keys: 40 }, concurrency: 80 })],
      ['with one of three down', { faults: [fault('kill', { target: 's1' })] }],
      grows(),
    ),
    'The run kills the only copy of a shard.',
  ),
  'failure-hot-partition': shows('partitioning shares-its-shard'),
  'recovery-rebalance recovery-split-hot scaling-split-hot hot-separate-big-users': withNote(
    shows('partitioning shares-its-shard'),
    'The fixed variant splits the hot shard: the celebrity keeps it, and its other slots move to other shards.',
  ),
  'hot-cause-power-law': illustrated(
    compared(
      imbalance,
      {
        'with uniform keys': loaded('partitioning', { workloadOptions: { keys: 400 } }),
        'when one key gets 55% of the load': celebrity,
      },
      grows(1.4),
    ),
    'We chose this skew. The run says nothing about real traffic.',
  ),
  'hot-detect-cpu': illustrated(
    detects('partitioning shares-its-shard'),
    'Simulated CPU use is the request rate times a configured cost.',
  ),
  'hot-detect-qps': inconclusive(
    compared(
      imbalance,
      { 'when a celebrity overloads one of three shards': celebrity },
      { expected: 'more than 10', holds: (multiple) => multiple > 10 },
    ),
    'With three shards, 3 is the maximum. The threshold is meant for far larger clusters.',
  ),
  'hot-detect-memory': notTried('Our shards do not export their memory use.'),
  'hot-celebrity-writes hot-async-fan-out': notTried(
    'This requires a workload of posts and followers. Our celebrity is a single hot key.',
  ),
  'vitess-vschema': onVitess('vitess-vschema'),
  'vitess-horizontal-sharding vitess-hash-sharding vitess-users-by-hash': onVitess('vitess-users-by-hash'),
  'vitess-lookup-vindex': withFinding(
    onVitess('vitess-lookup-vindex'),
    'The VSchema declares a lookup vindex, but no table uses it, so Vitess does not fill `user_lookup`.',
  ),
  'split-command': withFinding(
    onVitess('split-command'),
    'The version of Vitess that ran has no command `SplitShard`. It splits a shard with a `Reshard` workflow.',
  ),
  'vitess-automatic-rebalancing': needs('a Vitess cluster with a hot or large shard'),
  'vitess-range-sharding': needs('a Vitess keyspace with a vindex that keeps the order of keys'),
  'pinterest-consistent-hashing': outOfReach(
    'This describes what one company runs. The code printed for it uses a modulo (partitioning/pinterest-mapper-code).',
  ),
  'pinterest-mapper-code pinterest-mapper-virtual-nodes': withFinding(
    claimed('partitioning all-at-once', 'partitioning/pinterest-mapper-code'),
    'The ShardMapper code is not the consistent hashing that the text describes. It places shards by a modulo, so adding a node moves nearly all of them. It never uses `virtual_nodes`, and never sets `physical_nodes`.',
  ),
  'ringpop-consistent-hashing ringpop-swim-gossip': needs('the Ringpop library'),
  'ringpop-gossip-rate-limit ringpop-gossip-batching': inconclusive(
    shows('partitioning tells-everybody'),
    'The fixed variant both limits and batches. Neither was tried alone, so the effect of each is unknown.',
  ),
  'rebalance-symptom-latency rebalance-symptom-drops': otherScale('for a Kafka cluster with a saturated network'),
  'rebalance-cause-aggressive rebalance-cause-no-limit': shows('partitioning all-at-once'),
  'rebalance-detect-reassignments': otherScale('for thousands of partitions'),
  'rebalance-prevent-100gb-hour rebalance-emergency-throttle': otherScale('in bytes'),
  'rebalance-detect-network': notTried('Our slot moves take time on the shards, but use no bandwidth.'),
  'rebalance-prevent-cruise-control': needs('Cruise Control'),
  'rebalance-prevent-off-peak': needs("Kafka's preferred leader election under a load that varies by time of day"),
  'cross-shard-symptom': shows('partitioning scattered-keys'),
  'cross-shard-cause-modelling': illustrated(
    shows('partitioning scattered-keys'),
    'The flaw is written to put the keys of a query on different shards.',
  ),
  'cross-shard-detection': notTried('This requires a query analyzer, which our implementation does not have.'),
  'cross-shard-cause-denormalization cross-shard-denormalize cross-shard-other-replicas cross-shard-materialized-views':
    singleLayoutOnly,
  'scaling-vertical-limited': notTried(
    'This is a limit of real hardware. The speed of a simulated shard is a setting.',
  ),
  'scaling-merge-cold': illustrated(
    varying(
      messagesPerCall,
      ['with 8 nearly idle shards', loaded('partitioning', { nodes: 12, rate: 3 })],
      ['with 2 shards', { nodes: 6 }],
      shrinks(1.5),
    ),
    'Each of our shards exchanges periodic messages, so fewer shards exchange fewer.',
  ),
});

/** The names and descriptions of the patterns. The built-in mechanism shares them. */

/** From the specification's table "Failure Recovery Times". */
const recovery = { detectionTime: '30-60s', recoveryTime: '5-30 min' };

export const cards = {
  lostOwnership: {
    id: 'partitioning/lost-ownership',
    title: 'Two owners for one key',
    card: {
      section: 'Mechanism Specifications, M1: Partitioning (P1), Core Specification',
      symptoms: 'During rebalancing, acknowledged writes disappear and the affected keys return older values.',
      causes:
        'The old shard keeps accepting writes to a slot after it has copied the slot, so the new shard never receives them.',
      detection:
        "Alert if a shard accepts a write for a slot that it is handing over, and compare the slot's contents on both shards before deleting the old copy.",
      prevention:
        'Stop serving a slot before copying it, and number its owners with epochs so that outdated routes are rejected.',
      ...recovery,
    },
  },
  rebalancingStorm: {
    id: 'partitioning/rebalancing-storm',
    title: 'Rebalancing Storms',
    card: {
      section: 'Mechanism Specifications, M1: Partitioning (P1), Common Failure Patterns, 2',
      symptoms: 'Latency rises across the cluster and requests time out right after a shard is added or removed.',
      causes:
        'All affected slots move at once and compete with client requests. With modulo placement, almost every slot is affected.',
      detection: 'Watch the number of slot moves in progress, and the share of all slots that a resize moves.',
      prevention:
        'Use consistent hashing so that few slots move, and limit the number or bandwidth of concurrent moves.',
      resolution: 'Throttle the rebalancing to one slot at a time.',
      ...recovery,
    },
  },
  hotPartition: {
    id: 'partitioning/hot-partition',
    title: 'Hot partition',
    card: {
      section: 'Mechanism Specifications, M1: Partitioning (P1), Common Failure Patterns, 1',
      symptoms:
        'One shard is saturated while the others have spare capacity, and unrelated keys on that shard are slow too.',
      causes:
        'One very popular key shares its shard with other keys, or a hash ring without virtual nodes gives one shard most of the keys.',
      detection:
        'Compare utilisation across shards and alert above 80%. Then check whether one key or many account for the load.',
      prevention: 'Use virtual nodes for an even spread, and give a persistently hot key a dedicated shard.',
      resolution:
        "Move the other keys off the hot shard in parallel, because each move waits in its queue. They recover, but the hot key itself is still limited to one shard's capacity.",
      ...recovery,
    },
  },
  partitionUnavailable: {
    id: 'partitioning/partition-unavailable',
    title: 'Partition unavailable',
    card: {
      section: 'Mechanism Specifications, M1: Partitioning (P1), Core Specification',
      symptoms: 'One shard is down, but requests for keys on healthy shards fail too.',
      causes: 'The router uses one request pool for all shards, and requests that wait for the dead shard fill it.',
      detection:
        "Break down the router's errors and pool usage by shard. Only the failed shard's keys should be affected.",
      prevention: 'Give each shard its own pool and timeout in the router.',
      ...recovery,
    },
  },
  crossShardQuery: {
    id: 'partitioning/cross-shard-query',
    title: 'Cross-Shard Queries',
    card: {
      section: 'Mechanism Specifications, M1: Partitioning (P1), Common Failure Patterns, 3',
      symptoms: 'Queries that span shards are as slow as the slowest shard, or return totals that never existed.',
      causes:
        'Related keys are scattered by their hashes, and each shard is read at a different moment, so a query can see half of a transfer.',
      detection:
        'Track the number of shards per query together with its latency, and check invariants such as a constant total.',
      prevention: 'Place keys that are queried together on one shard, and read all shards at one snapshot timestamp.',
      resolution:
        'Move the keys of the frequent queries to one shard. This fixes their latency, but other cross-shard queries still need a snapshot.',
      ...recovery,
    },
  },
  gossipStorm: {
    id: 'partitioning/gossip-storm',
    title: 'Gossip storm',
    card: {
      section: "Mechanism Specifications, M1: Partitioning (P1), Uber's Ringpop",
      symptoms: 'When several nodes fail, membership traffic surges among all remaining nodes.',
      causes:
        'Each node broadcasts its whole member list whenever it learns of a change, so traffic grows with the square of the cluster size.',
      detection: 'Track membership messages per node per second. The rate should stay nearly constant when nodes fail.',
      prevention:
        'Attach batches of updates to the periodic probes, so that each node sends a bounded number of messages per period.',
    },
  },
};

/** The names and descriptions of the patterns. The built-in mechanism shares them. */

/** From the specification's table "Failure Recovery Times", row Consensus. */
const recoveryTimes = { detectionTime: '5-15s', recoveryTime: '10-30s' } as const;

export const cards = {
  splitBrain: {
    id: 'consensus/split-brain',
    title: 'Split-Brain During Network Partitions',
    card: {
      section: 'Mechanism Specifications, M5: Consensus (P5), Common Failure Patterns, 1',
      symptoms:
        'Two nodes act as leader during a partition. Clients on one side read old values or see acknowledged writes disappear.',
      causes:
        'A Raft safety rule is missing: votes are not persisted, quorums do not overlap, old-term entries are committed by counting replicas, or a deposed leader still serves reads.',
      detection:
        "Collect each node's role and term. Alert on two leaders in one term, or on a former leader that does not step down within about an election timeout.",
      prevention:
        'Require a strict majority, persist the term and vote before replying, change one member at a time, and confirm leadership before each read.',
      resolution:
        'Heal the partition so that the older leader steps down. Writes that only it acknowledged are not recovered.',
      ...recoveryTimes,
    },
  },
  electionStorm: {
    id: 'consensus/election-storm',
    title: 'Leader Election Storms',
    card: {
      section: 'Mechanism Specifications, M5: Consensus (P5), Common Failure Patterns, 2',
      symptoms:
        'The term number climbs quickly, leadership keeps changing or no node wins, and requests stall during each election.',
      causes:
        "Identical election timeouts split the vote, a rejoining node deposes the leader with a higher term, or the timeout is shorter than the network's jitter.",
      detection: 'Alert on the number of elections within a few seconds. A single failover needs only one or two.',
      prevention:
        'Randomize election timeouts, enable pre-vote, and set the timeout well above the slowest heartbeat round trip.',
      resolution: 'Raise and randomize the election timeout on all nodes.',
      ...recoveryTimes,
    },
  },
  logCompaction: {
    id: 'consensus/log-compaction',
    title: 'Log Compaction Issues',
    card: {
      section: 'Mechanism Specifications, M5: Consensus (P5), Common Failure Patterns, 3',
      symptoms:
        'The Raft log grows until the disk fills, or after a restart nodes crash, apply a write twice or revert to an old membership.',
      causes:
        'Snapshots are never taken, the log is truncated before the snapshot is durable, or the snapshot omits client sessions or the membership.',
      detection:
        'Track log size and the index of the last snapshot. After a restart, check that the log starts right after the snapshot and that sessions and members are unchanged.',
      prevention:
        'Take snapshots at a log size threshold, include sessions and membership in them, and sync the snapshot before truncating the log.',
      resolution:
        'If the log is merely too large, enable snapshots or take them more often. That does not repair an incomplete snapshot.',
      ...recoveryTimes,
    },
  },
  quorumLoss: {
    id: 'consensus/quorum-loss',
    title: 'Loss of quorum',
    card: {
      section: 'Mechanism Specifications, M5: Consensus (P5), Core Specification and Daily Operations',
      symptoms:
        'The cluster keeps accepting writes while most nodes are down, and those writes are gone once the other nodes return.',
      causes:
        'The leader counts a majority of the nodes that it can reach instead of all members, so it commits entries that only it has.',
      detection: 'Alert if the commit index advances while fewer than a majority of members respond.',
      prevention: 'Always compute the quorum from the configured membership. Without a majority, writes must fail.',
      resolution:
        'Bring a majority of the members back. Forcing a smaller membership restores service but can discard committed writes.',
      ...recoveryTimes,
    },
  },
  unsyncedLog: {
    id: 'consensus/unsynced-log',
    title: 'Acknowledgement before sync',
    card: {
      section:
        'Mechanism Specifications, M5: Consensus (P5), Core Specification, Monitoring Metrics, Disaster Recovery 2',
      symptoms:
        'After a power failure of the whole cluster, it elects a leader and looks healthy, but the latest committed writes are missing.',
      causes:
        'Replicas acknowledge log entries that are still in the page cache, so a majority can lose the same entries at once.',
      detection: "Compare the new leader's last log index with the highest commit index recorded before the outage.",
      prevention:
        'Sync each entry to disk before acknowledging it. Test with power failures, because killing a process leaves the page cache intact.',
      resolution: "The lost entries are on no replica's disk, so they must be written again from their source.",
      ...recoveryTimes,
    },
  },
  overload: {
    id: 'consensus/overload',
    title: 'Overload',
    card: {
      section: 'Mechanism Specifications, M5: Consensus (P5), Common Failure Patterns, 2',
      symptoms:
        'During a traffic surge the cluster holds repeated elections, although no node has failed and the network is healthy.',
      causes:
        "The leader's request queue is unbounded and heartbeats wait behind it, so followers time out and start elections.",
      detection: "Watch the leader's queue length. It rises before the elections begin.",
      prevention:
        'Limit the request queue and reject the excess, so that the queueing delay stays far below the election timeout.',
      ...recoveryTimes,
    },
  },
} as const;

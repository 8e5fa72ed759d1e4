/** The names and descriptions of the patterns. The built-in mechanism shares them. */

/** From the specification's table "Failure Recovery Times". */
const recoveryTimes = { detectionTime: '10-30s', recoveryTime: '30-60s' } as const;

export const cards = {
  asyncLoss: {
    id: 'replication/async-loss',
    title: 'Writes lost with the primary',
    card: {
      section: 'Mechanism Specifications, M2: Replication (P2), Core Specification and Failure Recovery Times',
      symptoms: 'After a failover, the last writes that the old primary acknowledged are missing.',
      causes:
        'The primary acknowledges a write before any replica has it. If it is isolated, it keeps doing so until its lease expires.',
      detection:
        'Track how many acknowledged entries no replica has yet. That is what a failover would lose at this moment.',
      prevention:
        'Wait for at least one replica before acknowledging, and promote the replica with the most recent log.',
      resolution: "Save the old primary's log before it rejoins, because it holds the only copy of the missing writes.",
      ...recoveryTimes,
    },
  },
  lagSpike: {
    id: 'replication/lag-spike',
    title: 'Replication Lag Spikes',
    card: {
      section: 'Mechanism Specifications, M2: Replication (P2), Common Failure Patterns, 1',
      symptoms: 'Reads from a replica return data that is seconds old, and users do not see their own writes.',
      causes: 'The replica has fallen behind, here because it is cut off from the primary, but it keeps serving reads.',
      detection:
        'Alert on replica lag. Measure it with a heartbeat from the primary, because a disconnected replica does not know what it is missing.',
      prevention:
        'Let a replica refuse reads when it lags too far, or has not reached the position that the client has already seen.',
      resolution: 'Take the lagging replica out of rotation and send its reads to the primary.',
      ...recoveryTimes,
    },
  },
  replicaDrift: {
    id: 'replication/replica-drift',
    title: 'Replica Drift',
    card: {
      section: 'Mechanism Specifications, M2: Replication (P2), Common Failure Patterns, 3',
      symptoms: "A replica reports no lag, but some of its rows differ from the primary's.",
      causes:
        'The replica skipped entries after a restart, or parallel workers applied dependent entries out of order.',
      detection: 'Compare table checksums between nodes at the same log position.',
      prevention:
        "Store the applied position atomically with the data, apply each key's entries in order, and compare checksums regularly.",
      resolution: "Rebuild the replica's data from the log or from a fresh copy of the primary.",
      ...recoveryTimes,
    },
  },
  splitBrain: {
    id: 'replication/split-brain',
    title: 'Split-Brain Scenarios',
    card: {
      section: 'Mechanism Specifications, M2: Replication (P2), Common Failure Patterns, 2',
      symptoms: "Two nodes accept writes as primary, and one node's writes vanish when the partition heals.",
      causes:
        'The isolated primary is not fenced, or a replica promotes itself after a timeout without a majority vote.',
      detection: 'Ask every node for its role, and alert if more than one is writable.',
      prevention:
        'Promote a replica only by majority vote, and make a primary stop accepting writes when its lease expires.',
      resolution: 'Demote all primaries except the newest, and reconcile the writes that only they accepted.',
      ...recoveryTimes,
    },
  },
};

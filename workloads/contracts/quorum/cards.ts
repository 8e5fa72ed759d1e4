/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  insufficientReplicas: {
    id: 'quorum/insufficient-replicas',
    title: 'Insufficient replicas',
    card: {
      section: 'Mechanism Specifications, M6: Quorum (P6)',
      symptoms: 'A read misses an acknowledged write, or returns an older value than the previous read.',
      causes:
        'Read and write quorums do not overlap (R + W <= N), a read returns a partial write without completing it, or skewed clocks order the versions.',
      detection:
        'Check the configured N, R and W, monitor clock offsets, and run a probe that writes a key and reads it through another node.',
      prevention:
        'Choose R + W > N, write a value back to W replicas before returning it, and order versions by counters instead of wall clocks.',
    },
  },
  sloppyQuorum: {
    id: 'quorum/sloppy-quorum',
    title: 'Sloppy quorum mistaken for a strict one',
    card: {
      section: 'Mechanism Specifications, M6: Quorum (P6)',
      symptoms: 'During a partition, reads miss acknowledged writes although R + W > N.',
      causes:
        'Stand-in nodes that only hold a hint count towards the write quorum, so it need not overlap with the replicas that a read asks.',
      detection:
        'Count writes that were acknowledged with the help of hints. Reads of those keys can be stale until the hints are delivered.',
      prevention:
        "If reads must see the latest write, count only the key's own replicas, and accept that writes fail when too few are reachable.",
    },
  },
  lostUpdate: {
    id: 'quorum/lost-update',
    title: 'Lost concurrent writes',
    card: {
      section: 'Mechanism Specifications, M6: Quorum (P6)',
      symptoms: 'Two clients update the same key concurrently and both succeed, but only one of the updates survives.',
      causes:
        'Replicas resolve conflicts by keeping the latest write, so they discard concurrent writes, such as those from the other side of a partition.',
      detection:
        'Count the conflicts that replicas resolve, and check after a partition that every acknowledged update is still present.',
      prevention: 'Track causality with version vectors, keep concurrent versions, and merge them on read.',
    },
  },
  divergence: {
    id: 'quorum/divergence',
    title: 'Replicas that never catch up',
    card: {
      section: 'Mechanism Specifications, M6: Quorum (P6)',
      symptoms: 'Long after an outage has ended, the value of a key depends on which replica answers.',
      causes:
        'The hints for an unreachable replica were lost in a restart, and no background process repairs keys that are never written again.',
      detection:
        'Compare Merkle tree roots or checksums between replicas, and alert on a difference that outlasts the outage.',
      prevention: 'Store hints on disk, and run anti-entropy repair regularly.',
      resolution: 'Run anti-entropy repair. Hinted handoff cannot help, because the hints are gone.',
    },
  },
} as const;

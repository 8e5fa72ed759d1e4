/** The names and descriptions of the patterns. The built-in mechanism shares them. */

const recovery = { detectionTime: '1-5s', recoveryTime: '1-10s' };

export const cards = {
  stampede: {
    id: 'cache/stampede',
    title: 'Cache Stampedes',
    card: {
      section: 'Mechanism Specifications, M11: Cache (P11), Common Failure Patterns, 1',
      symptoms:
        'Database load spikes when popular cache entries expire, and the database runs many identical queries at once.',
      causes:
        'Every client that misses loads the value itself, or many entries expire together because they have the same TTL. A refresh lock does not help if waiting clients give up before the query finishes.',
      detection: "Watch the store's queue length together with the miss rate, and count concurrent queries per key.",
      prevention:
        'Let one client load each key under a lease while the others wait or use the expired value, and add jitter to TTLs.',
      resolution:
        "The specification's refresh lock does not end the stampede in these runs. Its waiters query the store after 0.1 s, and it does nothing for different keys that expire together.",
      ...recovery,
    },
  },
  staleData: {
    id: 'cache/stale-data',
    title: 'Stale data',
    card: {
      section: 'Mechanism Specifications, M11: Cache (P11), Core Specification',
      symptoms: 'Reads keep returning a value that was overwritten in the store seconds ago or longer.',
      causes:
        'A slow cache fill stores an old value after the write has invalidated the key, or the invalidation is lost and the entry has no TTL.',
      detection: 'Track the age of served entries, and compare a sample of cached values with the store.',
      prevention:
        'Reject a fill if the key was written since the miss (leases), and give every entry a TTL so that a lost invalidation expires.',
      resolution:
        'Warming the cache does not reliably help. It replaces the current entries once, but the next late fill or lost invalidation makes them stale again, so remove the cause first.',
      ...recovery,
    },
  },
  eviction: {
    id: 'cache/eviction',
    title: 'Memory Pressure and Evictions',
    card: {
      section: 'Mechanism Specifications, M11: Cache (P11), Common Failure Patterns, 2',
      symptoms: 'The hit rate drops and database load rises while a crawler or batch job is running.',
      causes:
        'The cache is full, and plain LRU admits every value. Keys that are read only once evict the popular ones.',
      detection: 'Compare evictions with misses. If nearly every miss evicts an entry, the cache is thrashing.',
      prevention:
        'Admit a new value only if it is requested more often than the entry that it would evict, or let scans bypass the cache.',
      resolution: 'Add capacity until the working set fits.',
      ...recovery,
    },
  },
  hotKey: {
    id: 'cache/hot-key',
    title: 'Hot Key Problems',
    card: {
      section: 'Mechanism Specifications, M11: Cache (P11), Common Failure Patterns, 3',
      symptoms: 'One cache node is saturated and its lookups are slow, while the other nodes are nearly idle.',
      causes:
        'Each key lives on one node, and frontends send every read of a popular key there, even when an identical lookup is in flight.',
      detection:
        'Compare queue length and request rate across cache nodes, then list the most requested keys of the busiest one.',
      prevention:
        'Coalesce concurrent lookups of a key in each frontend. Virtual nodes do not help, because they cannot split a single key.',
      resolution: 'Cache the hot values in the frontends for a short time, such as one second.',
      ...recovery,
    },
  },
} as const;

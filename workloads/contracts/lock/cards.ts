/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  doubleGrant: {
    id: 'lock/double-grant',
    title: 'Two holders at once',
    card: {
      section: 'Mechanism Specifications, M13: Lock (P13)',
      symptoms:
        "Two clients work in the same critical section, and a former holder overwrites the current holder's data.",
      causes:
        "A lease expires while its holder still relies on it, because the lock service's wall clock jumped forward or the holder was paused.",
      detection:
        'Log the fencing token of every write at the resource, and alert when a token is lower than an earlier one.',
      prevention:
        'Time leases with a monotonic clock, and make the resource reject writes whose fencing token is below the highest that it has seen.',
    },
  },
  starvation: {
    id: 'lock/starvation',
    title: 'Starvation',
    card: {
      section: 'Mechanism Specifications, M13: Lock (P13)',
      symptoms:
        'Under contention, a few clients wait until they time out, while clients that asked later get the lock.',
      causes:
        'The lock is granted to the most recent request, so an old request is passed over as long as new ones arrive.',
      detection: 'Track the age of the oldest waiting request and the maximum waiting time. The median looks healthy.',
      prevention: 'Grant the lock in the order of arrival.',
    },
  },
  deadlock: {
    id: 'lock/deadlock',
    title: 'Deadlock',
    card: {
      section: 'Mechanism Specifications, M13: Lock (P13)',
      symptoms: 'Clients that need several locks stall until a lease expires, then continue and soon stall again.',
      causes:
        'Two clients each hold a lock that the other is waiting for, and the lock service does not detect the cycle.',
      detection: 'Look for cycles in the wait-for graph, and for waiting times that cluster around the lease duration.',
      prevention: 'Acquire locks in one global order, or detect cycles and reject one of the requests.',
      resolution: 'Release one of the locks in the cycle, or wait for its lease to expire.',
    },
  },
  staleRequests: {
    id: 'lock/stale-requests',
    title: 'Stale requests take effect',
    card: {
      section: 'Mechanism Specifications, M13: Lock (P13)',
      symptoms:
        'A lock is held for a client that has stopped waiting, or a write that was rejected appears in the data.',
      causes: 'A cancellation does not free the lock, or a late copy of a request is treated as a new request.',
      detection:
        'Look for leases that expire unused, and compare the stored writes with the responses that clients got.',
      prevention: 'Remember cancelled and completed requests, and reject a write only once the newer token is durable.',
    },
  },
} as const;

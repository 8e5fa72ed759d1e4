/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  divergence: {
    id: 'shadow/shadow-divergence',
    title: 'Shadow divergence',
    card: {
      section: 'Mechanism Specifications, M20: Shadow Traffic (P20)',
      symptoms:
        "Production slows down or its data changes when mirroring is on. Or the comparison flags every response, or misses the shadow's failures.",
      causes:
        'The mirror waits for the shadow, or the shadow writes to the production store. The comparison may include timestamps or skip failed requests.',
      detection:
        "Correlate production latency with the shadow's, audit who writes to the production store, and check that every mirrored request is compared.",
      prevention:
        'Mirror asynchronously to a shadow with its own store, normalize responses before comparing them, and count shadow errors as differences.',
      resolution: 'Turn mirroring off. Data that the shadow has already overwritten must be repaired separately.',
    },
  },
} as const;

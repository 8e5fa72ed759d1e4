/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  biasedSample: {
    id: 'sampling/biased-sample',
    title: 'Biased samples',
    card: {
      section: 'Mechanism Specifications, M17: Sampling (P17)',
      symptoms:
        'An error rate estimated from samples differs from the exact counters by far more than sampling noise explains.',
      causes:
        'Selection correlates with the outcome (every fifth ID, only the first events, or no errors), or samples from busy and quiet nodes get the same weight.',
      detection: 'Keep exact counters for a few totals, and compare the estimates with them.',
      prevention:
        "Sample at random or by a hash of the ID, regardless of the outcome, and weight each node's sample by its traffic.",
      resolution:
        'A different sampling rate can break a correlation with the IDs. It does not help if errors are left out of the sample.',
    },
  },
} as const;

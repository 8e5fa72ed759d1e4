/** The name and description of the pattern. The built-in mechanism shares them. */

export const cards = {
  falsePositives: {
    id: 'circuit-breaker/false-positive',
    title: 'Circuits that open or close at the wrong time',
    card: {
      section: 'Mechanism Specifications, M9: Circuit Breaker (P9)',
      symptoms:
        'Calls to a healthy dependency are rejected, a circuit stays open after recovery, or a recovering dependency is flooded with trial calls.',
      causes:
        'The breaker opens on a single failure, counts 4xx responses, or covers several instances with one circuit. Or it never half-opens, or admits unlimited trials.',
      detection:
        "Compare the breaker's state with the dependency's own error rate. Alert if a circuit stays open without a trial for twice the reset timeout.",
      prevention:
        'Use one circuit per instance, open on a failure rate with a minimum call volume, and ignore client errors. Allow only a few trial calls after the reset timeout.',
      resolution: 'Close the circuit and increase the share of admitted calls step by step.',
    },
  },
} as const;

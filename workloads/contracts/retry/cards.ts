/** The name and description of the pattern. The built-in mechanism shares them. */

export const cards = {
  retryStorm: {
    id: 'retry/retry-storm',
    title: 'Retry storm',
    card: {
      section: 'Mechanism Specifications, M8: Timeout/Retry (P8)',
      symptoms:
        'A dependency stays overloaded after a brief slowdown has ended, and receives several attempts per call. Some calls may take effect twice.',
      causes:
        'Retries without backoff or a budget, or at several layers, multiply the load. Without idempotency keys, a retry repeats work that had succeeded.',
      detection: 'Track attempts per call, and alert when the ratio stays above two.',
      prevention:
        'Retry at one layer only, with jittered backoff and a retry budget. Send a deadline and an idempotency key with each attempt.',
      resolution:
        'A circuit breaker ends the storm if retries back off. It does not after immediate retries without deadlines, because the dependency still has to work through its queue of abandoned attempts.',
    },
  },
} as const;

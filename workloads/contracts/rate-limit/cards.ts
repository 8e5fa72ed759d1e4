/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  falseLimiting: {
    id: 'rate-limit/false-limiting',
    title: 'False limiting',
    card: {
      section: 'Mechanism Specifications, M15: Rate Limiting (P15)',
      symptoms: 'Users who are below their limit get rejected.',
      causes:
        'The limiter stops refilling after the wall clock is set back, all users share one limit, each limiter has a fixed share of it, or a sliding counter overestimates recent usage.',
      detection: 'For rejected users, compare the request count across all limiters with their limit.',
      prevention: 'Keep one token bucket per user on a monotonic clock, and let the limiters draw from it as needed.',
      resolution:
        'Resetting the quotas helps after a clock change. It does not help if users share a limit, because the heavy user exhausts it again.',
    },
  },
  overAdmission: {
    id: 'rate-limit/over-admission',
    title: 'Over-admission',
    card: {
      section: 'Mechanism Specifications, M15: Rate Limiting (P15)',
      symptoms: 'A user gets more requests through than the limit allows, up to twice as many in a short burst.',
      causes:
        "A fixed window resets its counter at each boundary, or limiters overwrite each other's updates to a shared counter.",
      detection:
        "Sum each user's admitted requests over all limiters in a sliding window, and compare that with the rate plus the burst.",
      prevention: 'Use a token bucket or a sliding log, and update shared counters atomically.',
      resolution: 'Resetting the quotas does not help, because it only hands out more tokens.',
    },
  },
} as const;

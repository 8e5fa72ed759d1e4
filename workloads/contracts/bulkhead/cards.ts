/** The name and description of the pattern. The built-in mechanism shares them. */

export const cards = {
  exhaustion: {
    id: 'bulkhead/pool-exhaustion',
    title: 'Pool exhaustion',
    card: {
      section: 'Mechanism Specifications, M10: Bulkhead (P10)',
      symptoms:
        'One dependency hangs, and calls to healthy dependencies start to queue or fail too. A pool may stay full after the dependency has recovered.',
      causes:
        'Hanging calls hold all permits of a shared pool, callers wait in an unbounded queue, or calls that time out never return their permits.',
      detection:
        'Track permits in use and queue length per pool. More permits in use than calls in flight means a leak.',
      prevention:
        "Give each dependency its own pool, limit the queue's length and waiting time, and release the permit on every exit path.",
      resolution: 'Separate the pools and reject calls when a short queue is full.',
    },
  },
} as const;

/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  stateLoss: {
    id: 'stream/state-loss',
    title: 'State loss',
    card: {
      section: 'Mechanism Specifications, M19: Stream Processing (P19)',
      symptoms: 'Window totals are too low, too high or never emitted, usually after the processor has restarted.',
      causes:
        "A checkpoint's offsets, windows and timers do not describe the same moment. The sink may also add re-emitted results, or late events may be dropped.",
      detection:
        'Reconcile window totals with the input, and count late events and windows that stay open past the watermark.',
      prevention:
        'Save offsets, windows and timers together at aligned barriers, make the sink replace results by window, and emit corrections for late events.',
      resolution: 'Restart from a consistent checkpoint and reprocess the input from its offsets.',
      detectionTime: '10-60s',
      recoveryTime: '1-10 min',
    },
  },
} as const;

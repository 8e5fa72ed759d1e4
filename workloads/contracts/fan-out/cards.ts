/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  partialResults: {
    id: 'fan-out/partial-results',
    title: 'Partial results',
    card: {
      section: 'Mechanism Specifications, M4: Fan-out/Fan-in (P4)',
      symptoms:
        'Aggregates are too low or too high although they are reported as complete, or every query is as slow as the slowest worker.',
      causes:
        'The coordinator returns what it has at the deadline without saying so, counts a retried task twice, or waits for all workers without a deadline.',
      detection:
        'For each query, compare the tasks sent with the distinct tasks in the result, and track latency per worker.',
      prevention:
        'Set a deadline, retry slow tasks on another worker, count each task once, and list missing tasks in the response.',
      resolution: 'Run the missing tasks again on healthy workers.',
    },
  },
  dispatch: {
    id: 'fan-out/dispatch',
    title: 'Tasks that are sent too often, too late or to the wrong worker',
    card: {
      section: 'Mechanism Specifications, M4: Fan-out/Fan-in (P4)',
      symptoms:
        'Results are partial although healthy workers had time, or workers are busy with tasks that no query needs any more.',
      causes:
        "The coordinator's retry timer fires at the wrong time, outlives its query, or resends tasks that have finished.",
      detection: "Compare the attempts of each task in the workers' request logs with the query's response.",
      prevention:
        'Give each query its own timers, cancel them with the response, and pass the deadline on to the workers.',
    },
  },
} as const;

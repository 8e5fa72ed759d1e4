/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  affectsAll: {
    id: 'batch/batch-failure-affects-all',
    title: 'One failure affects the whole batch',
    card: {
      section: 'Mechanism Specifications, M16: Batch (P16)',
      symptoms:
        'Valid items are rejected together with one bad item, or acknowledged items are missing or stored twice after a crash or timeout.',
      causes:
        'A batch succeeds or fails as a unit. Items are lost if they are acknowledged while still buffered, and duplicated if a retried batch gets a new ID.',
      detection:
        'Look for failures that arrive in groups of the batch size, and reconcile acknowledged items with stored ones.',
      prevention:
        'Acknowledge items only after their batch is stored, keep the batch ID across retries, and split a rejected batch until the bad item is isolated.',
      resolution: 'Resubmit the items of a rejected batch one at a time.',
    },
  },
  delivery: {
    id: 'batch/delivery',
    title: 'Batches that are flushed, retried or split wrongly',
    card: {
      section: 'Mechanism Specifications, M16: Batch (P16)',
      symptoms:
        'Items wait longer than the batch window, or fail after a brief store error although retries were left.',
      causes:
        'The front end flushes at the wrong size or time, miscounts its attempts, or treats an error differently from a timeout.',
      detection: "Follow each item through the store's request log, and compare its attempts with its response.",
      prevention:
        'Flush on size and on age, and give every batch its full number of attempts, including the parts of a split batch.',
    },
  },
} as const;

/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  corruption: {
    id: 'index/corruption',
    title: 'Index corruption',
    card: {
      section: 'Mechanism Specifications, M18: Index (P18)',
      symptoms:
        'A lookup through the index misses a row, returns it twice or finds it under an old value, while a lookup by primary key is correct.',
      causes:
        'The index and the table are not updated atomically: pages are written without a log, the index is updated in a later transaction, or old entries are not removed.',
      detection:
        'Compare the number of index entries with the number of rows, and check a sample of index lookups against the table, especially after a crash.',
      prevention: 'Change the row and its index entries in one transaction, protected by a write-ahead log.',
      resolution: 'Drop the index and build it again from the table.',
    },
  },
} as const;

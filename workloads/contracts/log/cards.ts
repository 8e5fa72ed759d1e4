/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  corruption: {
    id: 'log/corruption',
    title: 'Log Corruption',
    card: {
      section: 'Mechanism Specifications, M3: Durable Log (P3)',
      symptoms:
        'After a power failure or disk damage, consumers miss acknowledged records, read garbage, or find a different record at a known offset.',
      causes:
        'Records are acknowledged before they are synced or served without a checksum. Recovery may also discard intact records after a damaged one, or reuse their offsets.',
      detection: 'Alert on checksum errors, and check after each restart that the end offset has not moved backwards.',
      prevention:
        'Sync before acknowledging, verify a checksum on every record, skip only the damaged records during recovery, and never reuse an offset.',
      resolution: 'Restore the damaged range from another copy, and let consumers replay from their last checkpoint.',
    },
  },
  duplicates: {
    id: 'log/duplicates',
    title: 'Duplicate messages',
    card: {
      section: 'Mechanism Specifications, M3: Durable Log (P3)',
      symptoms: 'The same message appears in the log at two offsets, typically after the log was slow or paused.',
      causes:
        'The producer timed out and retried a message that had already been appended, and the log treated the retry as new.',
      detection: 'Search the log for repeated message IDs, and correlate them with producer timeouts.',
      prevention:
        'Give each message a producer ID and sequence number, and answer a retry with the offset of the first copy. This state must survive restarts and retention.',
    },
  },
  retention: {
    id: 'log/retention',
    title: 'Messages that expire unread',
    card: {
      section: 'Mechanism Specifications, M3: Durable Log (P3)',
      symptoms: 'A slow consumer misses a range of messages without seeing any error.',
      causes:
        "Retention deleted the consumer's next message, and the log silently continued with the oldest one that it still had.",
      detection:
        "Alert when a consumer's offset approaches the oldest retained offset, and on gaps in the offsets that it receives.",
      prevention:
        'Return an error for an expired offset, and retain messages for longer than the longest expected consumer outage.',
    },
  },
} as const;

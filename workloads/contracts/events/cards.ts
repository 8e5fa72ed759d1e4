/** The names and descriptions of the patterns. The built-in mechanism shares them. */

export const cards = {
  eventLoss: {
    id: 'events/event-loss',
    title: 'Event loss',
    card: {
      section: 'Mechanism Specifications, M7: Event-driven (P7)',
      symptoms: 'A change is committed at the producer, but a consumer never applies its event.',
      causes:
        'The event is sent only once, or acknowledged before it is handled. A consumer may also resume at its old offset after losing its data, or be blocked by a poison event.',
      detection:
        "Reconcile the producers' changes with the consumers' effects, and alert on the age of the oldest unacknowledged event.",
      prevention:
        "Publish through a transactional outbox, acknowledge after handling, store the offset with the consumer's state, and move poison events to a dead-letter queue.",
      resolution:
        "Replay the broker's log into the consumer. Events that never reached the broker must be published again.",
    },
  },
  duplication: {
    id: 'events/event-duplication',
    title: 'Event duplication',
    card: {
      section: 'Mechanism Specifications, M7: Event-driven (P7)',
      symptoms:
        'One event takes effect twice, for example as a double charge, typically after message loss or a restart.',
      causes:
        "The consumer's acknowledgement was lost, so the broker redelivered the event, and the consumer did not recognize it.",
      detection: 'Count effects per event ID, and check whether duplicates coincide with redeliveries at the broker.',
      prevention:
        "Record each handled event's ID in the same transaction as its effect, and skip IDs that are already recorded.",
    },
  },
  reordering: {
    id: 'events/reordering',
    title: 'Events out of order',
    card: {
      section: 'Mechanism Specifications, M7: Event-driven (P7)',
      symptoms: 'A consumer applies an older event of a key after a newer one, and ends up with outdated state.',
      causes:
        'The broker delivers several events of one key at once. If the first is lost, its redelivery arrives after the later ones.',
      detection: 'Number the events of each key, and alert when a consumer sees a number decrease or skip.',
      prevention: 'Deliver the next event of a key only after the previous one has been acknowledged.',
    },
  },
} as const;

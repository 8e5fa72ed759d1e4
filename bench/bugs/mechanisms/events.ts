import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'replay-reads-one-batch',
    set: 'closed-gaps',
    about: 'a replay stops after one batch, unless further events are published',
    edits: [
      { file: 'broker.ts', from: 'read.length > 0; read = log.read(cursor.next))', to: 'read.length > 0; read = [])' },
    ],
  },
  {
    name: 'old-subscription-accepted',
    set: 'closed-gaps',
    about: 'a consumer that has lost its disk handles a delivery for its old subscription, ahead of the replay',
    edits: [{ file: 'consumer.ts', from: '!isOpen || message.subscription !== subscription', to: '!isOpen' }],
  },
  {
    name: 'next-event-waits-for-timer',
    set: 'closed-gaps',
    about: 'the next event of a key waits for the retry timer, so consumers fall behind',
    edits: [{ file: 'broker.ts', from: 'if (next !== undefined) deliver(cursor, ...next);', to: '' }],
  },
  {
    name: 'event-relayed-before-sync',
    set: 'closed-gaps',
    about:
      'an event is relayed before it is synced, so after a power failure its number is reused and the new event is dropped',
    edits: [
      {
        file: 'producer.ts',
        from: 'journal.append(event, () => {\n        const isIdle = sent === outbox.length;\n        outbox.push(event);',
        to: 'const isIdle = sent === outbox.length; outbox.push(event); journal.append(event, () => {',
      },
    ],
  },
  {
    name: 'commits-what-was-read',
    set: 'subtle',
    about: 'the broker commits the offset that it has read instead of the one that was processed',
    edits: [{ file: 'broker.ts', from: 'waiting.keys().next().value ?? next', to: 'next' }],
  },
  {
    name: 'newest-taken-for-safe',
    set: 'subtle',
    about: 'an unsynced event is reported as stored to a restarted producer',
    edits: [{ file: 'broker.ts', from: 'acknowledge(newest - 1)', to: 'acknowledge(newest)' }],
  },
  {
    name: 'commits-read-position',
    set: 'practice',
    about: 'events that were unacknowledged when the broker restarted are never delivered',
    edits: [
      {
        file: 'broker.ts',
        from: '[cursor.consumer, cursor.subscription, committedOf(cursor)]',
        to: '[cursor.consumer, cursor.subscription, cursor.next]',
      },
    ],
  },
  {
    name: 'relay-not-resumed',
    set: 'practice',
    about: 'a restarted producer accepts events but never publishes them',
    edits: [
      {
        file: 'producer.ts',
        from: 'outbox = [...(opened.records as readonly Event[])];\n        relay();',
        to: 'outbox = [...(opened.records as readonly Event[])];',
      },
    ],
  },
  {
    name: 'redelivery-while-in-progress',
    set: 'practice',
    about: 'an event that is redelivered while it is being handled takes effect twice',
    edits: [{ file: 'consumer.ts', from: 'if (inProgress.has(offset)) return;', to: '' }],
  },
  {
    name: 'redelivery-ignores-key-order',
    set: 'practice',
    about:
      'redelivery sends all waiting events of a key at once, so they take effect out of order if one is lost or delayed',
    edits: [
      {
        file: 'broker.ts',
        from: 'of cursor.waiting) offer(cursor, offset, event);',
        to: 'of cursor.waiting) deliver(cursor, offset, event);',
      },
    ],
  },
  {
    name: 'handled-before-sync',
    set: 'practice',
    about:
      'a redelivered event is acknowledged while its effect is still being synced, so a power failure loses it for good',
    edits: [
      {
        file: 'consumer.ts',
        from: 'journal.append(effect, () => {\n      inProgress.delete(offset);\n      handled.add(offset);',
        to: 'handled.add(offset); journal.append(effect, () => { inProgress.delete(offset);',
      },
    ],
  },
  {
    name: 'cumulative-acknowledgement',
    set: 'held-out',
    about:
      'an acknowledgement also clears earlier offsets, so an event of another key whose delivery was dropped is lost',
    edits: [
      {
        file: 'broker.ts',
        from: 'cursor.waiting.delete(offset);',
        to: 'for (const earlier of cursor.waiting.keys()) if (earlier <= offset) cursor.waiting.delete(earlier);',
      },
    ],
  },
  {
    name: 'relay-idle-check-before-sync',
    set: 'held-out',
    about:
      'the relay is checked for idleness before a slow sync, so it is never woken and accepted events are not published',
    edits: [
      {
        file: 'producer.ts',
        from: '      journal.append(event, () => {\n        const isIdle = sent === outbox.length;\n',
        to: '      const isIdle = sent === outbox.length;\n      journal.append(event, () => {\n',
      },
    ],
  },
];

/** Bugs in event-driven services that were once missed, or found only by white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const events: readonly Bug[] = [
  oneEdit('replay-reads-one-batch', 'a replay stops after one batch, unless further events are published', {
    file: 'broker.ts',
    from: 'read.length > 0; read = log.read(cursor.next))',
    to: 'read.length > 0; read = [])',
  }),
  oneEdit(
    'old-subscription-accepted',
    'a consumer that has lost its disk handles a delivery for its old subscription, ahead of the replay',
    { file: 'consumer.ts', from: '!isOpen || message.subscription !== subscription', to: '!isOpen' },
  ),
  oneEdit('next-event-waits-for-timer', 'the next event of a key waits for the retry timer, so consumers fall behind', {
    file: 'broker.ts',
    from: 'if (next !== undefined) deliver(cursor, ...next);',
    to: '',
  }),
  oneEdit(
    'event-relayed-before-sync',
    'an event is relayed before it is synced, so after a power failure its number is reused and the new event is dropped',
    {
      file: 'producer.ts',
      from: 'journal.append(event, () => {\n        const isIdle = sent === outbox.length;\n        outbox.push(event);',
      to: 'const isIdle = sent === outbox.length; outbox.push(event); journal.append(event, () => {',
    },
  ),
];

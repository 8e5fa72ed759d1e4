/**
 * A producer with a transactional outbox (Richardson, "Microservices Patterns", 2018): the event is written together with the change that it
 * tells of, and a relay hands it to the broker, in order, for as long as it takes.
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { field } from '../parts/fields.ts';
import { type Journal, openJournal } from '../parts/journal.ts';
import type { Event, Publish, Published } from './messages.ts';
import type { Settings } from './settings.ts';

export function createProducer(
  { disk, network, timers, metrics }: Environment,
  broker: NodeId,
  settings: Settings,
): Node {
  /** What is on the disk, by number from 0 on; the broker has all before `sent`. */
  let outbox: Event[] = [];
  let sent = 0;
  let journal: Journal | undefined;

  /** One at a time, so that the broker gets them in order. */
  const relay = (): void => {
    const event = outbox[sent];
    metrics.set('events_waiting', outbox.length - sent);
    if (event === undefined) return;
    network.send(broker, { kind: 'publish', number: sent, event } satisfies Publish);
    if (settings.outbox) timers.set('relay', settings.againMs * 1e6, relay);
    // Without an outbox what was written counts as sent.
    else sent = outbox.length;
  };

  return {
    start() {
      const opened = openJournal(disk, 'outbox', () => {
        journal = opened.journal;
        outbox = [...(opened.records as readonly Event[])];
        relay();
      });
    },
    onMessage(_, body) {
      const { number } = body as Published;
      if (number < sent) return;
      sent = number + 1;
      relay();
    },
    onRequest(body, reply) {
      if (journal === undefined) return reply({ error: 'starting' });
      const event = { key: String(field(body, 'key')), id: Number(field(body, 'input')) };
      journal.append(event, () => {
        const isIdle = sent === outbox.length;
        outbox.push(event);
        reply(null);
        if (isIdle) relay();
      });
    },
    inspect: () => ({ role: 'producer', waiting: outbox.length - sent }),
  };
}

/** The source: a log of events that can be read again from any offset. */
import type { Environment, Node } from '../../../harness/core/node.ts';
import { field } from '../parts/fields.ts';
import { type Journal, openJournal } from '../parts/journal.ts';
import type { Event, Events, Fetch } from './messages.ts';
import type { Settings } from './settings.ts';

export function createSource({ disk, network }: Environment, { fetch }: Settings): Node {
  const events: Event[] = [];
  let journal: Journal | undefined;
  return {
    start() {
      const opened = openJournal(disk, 'events', () => {
        events.push(...(opened.records as readonly Event[]));
        journal = opened.journal;
      });
    },
    onMessage(from, body) {
      const message = body as Fetch;
      const found = events.slice(message.from, message.from + fetch);
      network.send(from, { kind: 'events', from: message.from, events: found } satisfies Events);
    },
    onRequest(body, reply) {
      const event = field(body, 'input');
      // What is not on the disk is not in the log: an offset must mean the same event for ever.
      journal?.append(event, () => {
        events.push(event as Event);
        reply(null);
      });
    },
    inspect: () => ({ role: 'source', events: events.length }),
  };
}

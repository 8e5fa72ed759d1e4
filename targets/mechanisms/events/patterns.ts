/** Event-driven services as a target, and their patterns: events that are lost, handled twice, or out of order. */

import { backlog } from '../../../checkers/availability/backlog.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { served } from '../../../checkers/availability/served.ts';
import { defineFlaw, definePattern, defineTarget, seconds } from '../../../harness/core/model/define.ts';
import type { FaultRule, Scenario } from '../../../harness/core/model/target.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { deadLetters } from './checkers/dead-letters.ts';
import { eventsNode } from './events.ts';
import { reference } from './settings.ts';

const scenario = (...faults: readonly FaultRule[]): Scenario => ({
  ...usual,
  workload: 'publish',
  rate: 120,
  // What waits at the broker when all faults are over is still to be handled.
  settle: seconds(3),
  faults,
  checkers: [crashes(), deadLetters],
});
const lossy = often('loss', { target: 'all', share: 0.3 });
/** What is lost has to be said again, and then comes late or twice. */
const saidAgain = scenario(lossy);

/** Without a fault no event waits for a timer. */
const flowing: Scenario = {
  ...scenario(),
  duration: seconds(3),
  checkers: [crashes(), deadLetters, served({ medianMs: 20 }), backlog({ events_waiting: 12 })],
};

const card = {
  section: 'M7: Event-driven (P7), Specification',
  symptoms: 'Failure Mode: Event loss/duplication',
  prevention: 'Requires: EventBus, Idempotency',
  resolution: 'Recovery: Event sourcing replay',
};

const eventLoss = definePattern({
  id: 'events/event-loss',
  title: 'Event loss',
  card,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-outbox',
      about: 'the change is written, and the event sent after it: what is lost on the way nobody sends again',
      switches: { outbox: false },
      expect: ['lost-event'],
      scenario: scenario(lossy, often('kill', { role: 'producer' })),
      // TCP makes up for lost packets: there a message is lost where its receiver is down.
      inDocker: { faults: [often('kill', { role: 'broker' })] },
    }),
    defineFlaw({
      name: 'ack-before-handling',
      about: 'a consumer acknowledges an event when it gets it, and dies before it has done anything',
      switches: { handlesBeforeAck: false },
      expect: ['lost-event'],
      scenario: { ...scenario(often('kill', { role: 'consumer' })), settings: { handleMs: 12 } },
    }),
    defineFlaw({
      name: 'no-replay',
      about: 'a consumer that has lost its disk goes on where it was: what it had done before is gone',
      switches: { replays: false },
      expect: ['lost-event'],
      scenario: {
        ...scenario({
          nemesis: 'wipe',
          options: { role: 'consumer' },
          first: within(800, 1500),
          lasts: within(100, 300),
        }),
        duration: seconds(3),
      },
    }),
    defineFlaw({
      name: 'no-dead-letters',
      about: 'an event that cannot be handled is tried for ever, and those of its key never have their turn',
      switches: { deadLetters: false },
      expect: ['lost-event'],
      scenario: { ...flowing, settings: { poisonEvery: 5 } },
    }),
  ],
  controls: [
    {
      name: 'goes-on-where-it-was',
      about: 'a broker that was restarted delivers the last few events again, and not its whole log',
      scenario: {
        ...scenario({
          nemesis: 'power',
          options: { role: 'broker' },
          first: within(3500, 3600),
          lasts: within(50, 100),
        }),
        checkers: [crashes(), backlog({ events_redelivered_total: 120 })],
      },
    },
    {
      name: 'all-faults',
      about: 'producers, the broker and consumers killed, without power and cut off, on a bad network',
      scenario: {
        ...scenario(
          lossy,
          often('crash-loop', { role: 'broker', everyMs: 120 }),
          often('kill'),
          often('power'),
          often('partition', { shape: 'random' }),
          often('duplicate', { target: 'all' }),
        ),
        duration: seconds(7),
      },
    },
  ],
});

const duplication = definePattern({
  id: 'events/event-duplication',
  title: 'Event duplication',
  card,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'forgets-what-it-did',
      about: 'an event whose acknowledgement was lost comes again, and is handled again',
      switches: { knowsHandled: false },
      expect: ['duplicate-effect'],
      scenario: saidAgain,
    }),
  ],
});

const reordering = definePattern({
  id: 'events/reordering',
  title: 'Events out of order',
  card,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'all-at-once',
      about: 'the next event of a key does not wait for the one before: one that has to be sent again comes too late',
      switches: { keepsOrder: false },
      expect: ['reordered-events'],
      scenario: saidAgain,
      inDocker: { faults: [often('kill', { role: 'consumer' })] },
    }),
  ],
});

export const events = defineTarget({
  name: 'events',
  kind: 'mechanism',
  label: 'P7',
  worlds: ['sim', 'docker'],
  roles: () => ({ p1: 'producer', p2: 'producer', b1: 'broker', c1: 'consumer', c2: 'consumer' }),
  defaultNodes: 5,
  reference,
  node: eventsNode,
  clients: {
    publish: askOnce({
      completion(body, { action }) {
        const error = field(body, 'error');
        if (error !== null) return { type: 'fail', error: String(error) };
        return { type: 'ok', output: action === 'effects' ? field(body, 'effects') : null };
      },
    }),
  },
  patterns: [eventLoss, duplication, reordering],
});

/** The `events` target and its failure patterns: events that are lost, duplicated or reordered. */

import { backlog } from '#checkers/availability/backlog';
import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { needsSync } from '#checkers/coordination/needs';
import { seconds } from '#harness/core/model/define';
import type { FaultPlan, Scenario } from '#harness/core/model/target';
import { cards } from '#workloads/contracts/events/cards';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import { workInState } from '../parts/background-work.ts';
import { askOnce } from '../parts/clients.ts';
import { field } from '../parts/fields.ts';
import { crashLoop, killThenPower, slowDisks } from '../parts/restarts/crash-plans.ts';
import { despiteFaults, slowLinks } from '../parts/restarts/slow-links.ts';
import { often, usual, within } from '../parts/scenario.ts';
import { deadLetters } from './checkers/dead-letters.ts';
import { consumerLag, durableEffects } from './checkers/progress.ts';
import { eventsNode } from './events.ts';
import { reference } from './settings.ts';

const scenario = (...faults: readonly FaultPlan[]): Scenario => ({
  ...usual,
  workload: 'publish',
  rate: 120,
  // Leaves time to drain the broker's backlog after the faults end.
  settle: seconds(3),
  faults,
  checkers: [crashes(), deadLetters, needsSync('publish')],
});

/** Clients also read the consumers during the load. */
const withReads = (...faults: readonly FaultPlan[]): Scenario => ({
  ...scenario(...faults),
  workloadOptions: { readShare: 0.2 },
  checkers: [...scenario().checkers, durableEffects],
});

/** A consumer keeps up only if it gets each key's next event at once, and different keys in parallel. */
const distantNodes = [slowLinks(8, 'producer'), slowLinks(25, 'consumer')];

const wipe = (target: string) => ({ nemesis: 'wipe', options: { target, unbounded: 'yes' } });

const lossy = often('loss', { target: 'all', share: 0.3 });
/** Message loss causes retries, which arrive late or twice. */
const withRetries = scenario(lossy);

/** Without faults, no event should have to wait for a retry timer. */
const faultFree: Scenario = {
  ...scenario(),
  duration: seconds(3),
  checkers: [crashes(), deadLetters, served({ medianMs: 20 }), backlog({ events_waiting: 12 })],
};

const eventLoss = definePattern({
  ...cards.eventLoss,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'no-outbox',
      about: 'an event is sent once after its change is written, so a lost message is never retried',
      switches: { outbox: false },
      expect: ['lost-event'],
      scenario: scenario(lossy, often('kill', { role: 'producer' })),
      // TCP retransmits lost packets, so in containers a message is lost only if its receiver is down.
      inDocker: { faults: [often('kill', { role: 'broker' })] },
    }),
    defineFlaw({
      name: 'ack-before-handling',
      about: 'a consumer acknowledges an event on receipt and can crash before handling it',
      switches: { handlesBeforeAck: false },
      expect: ['lost-event'],
      scenario: { ...scenario(often('kill', { role: 'consumer' })), settings: { handleMs: 12 } },
    }),
    defineFlaw({
      name: 'no-replay',
      about: 'a consumer that has lost its disk resumes at its old offset, so its earlier effects are lost',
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
      about: 'a poison event is retried forever and blocks the later events of its key',
      switches: { deadLetters: false },
      expect: ['lost-event'],
      scenario: { ...faultFree, settings: { poisonEvery: 5 } },
    }),
  ],
  controls: [
    {
      name: 'goes-on-where-it-was',
      about:
        'a restarted broker and restarted producers resend only the last few events, so consumers keep up over slow links',
      scenario: {
        ...withReads(
          ...distantNodes,
          { nemesis: 'power', options: { role: 'broker' }, first: within(3500, 3600), lasts: within(50, 100) },
          {
            nemesis: 'kill',
            options: { role: 'producer', target: 'all' },
            first: within(3500, 3600),
            lasts: within(20, 50),
          },
        ),
        duration: seconds(6),
        // On 500 seeds, retries over the slow links redeliver 85 to 125 events. A broker that forgets its position redelivers about 320.
        checkers: [crashes(), despiteFaults(distantNodes, consumerLag), backlog({ events_redelivered_total: 160 })],
      },
    },
    {
      name: 'crashes-during-syncs',
      about: 'every node crashes repeatedly on a slow disk, from the first event to the last',
      scenario: {
        ...withReads(
          // The broker restarts before it can deliver its very first event.
          { nemesis: 'loss', options: { role: 'broker', share: 1 }, lasts: within(150, 150) },
          { nemesis: 'kill', options: { role: 'broker' }, first: within(120, 140), lasts: within(10, 20) },
          slowDisks(10),
          crashLoop(200, { role: 'producer' }),
          crashLoop(400, { role: 'broker' }),
          crashLoop(60, { role: 'consumer' }),
          crashLoop(150, { role: 'consumer', by: 'kill' }),
        ),
        rate: 70,
        duration: seconds(3),
        settle: seconds(1),
        settings: { againMs: 15, poisonEvery: 3 },
        workloadOptions: { readShare: 0.2, keys: 12 },
      },
    },
    {
      name: 'crashes-during-recovery',
      about:
        'producers and consumers on slow disks lose power, also while they sync the records that they recovered after a kill',
      scenario: {
        ...withReads(
          slowDisks(40, { role: 'producer' }),
          slowDisks(40, { role: 'consumer' }),
          killThenPower('p1', 'c2'),
          crashLoop(150, { target: 'p2' }),
          crashLoop(150, { target: 'c1' }),
        ),
        concurrency: 10,
        duration: seconds(3),
        settle: seconds(1),
        settings: { againMs: 30 },
        workloadOptions: { readShare: 0.5, keys: 12 },
      },
    },
    {
      name: 'old-subscriptions',
      about:
        'a consumer loses its disk repeatedly while old messages arrive again, and the other loses it after the last event',
      scenario: {
        ...scenario(
          { nemesis: 'redeliver', options: { share: 0.5, withinMs: 400 }, lasts: seconds(60) },
          { ...wipe('c1'), first: within(500, 700), lasts: within(10, 30), gap: within(150, 300), times: 3 },
          { ...wipe('c2'), first: within(1900, 1950), lasts: seconds(60) },
        ),
        rate: 60,
        duration: seconds(2),
        settle: seconds(1),
      },
    },
    {
      name: 'all-faults',
      about: 'producers, broker and consumers are killed, lose power and are partitioned on an unreliable network',
      scenario: {
        ...scenario(
          lossy,
          often('crash-loop', { role: 'broker', everyMs: 120 }),
          often('kill'),
          often('power'),
          often('partition', { shape: 'random' }),
          often('duplicate', { target: 'all' }),
        ),
        duration: seconds(4),
      },
    },
  ],
});

const duplication = definePattern({
  ...cards.duplication,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'forgets-what-it-did',
      about: 'an event whose acknowledgement was lost is redelivered and handled again',
      switches: { knowsHandled: false },
      expect: ['duplicate-effect'],
      scenario: withRetries,
    }),
  ],
});

const reordering = definePattern({
  ...cards.reordering,
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'all-at-once',
      about:
        'an event is delivered without waiting for the previous event of its key, so a redelivery arrives out of order',
      switches: { keepsOrder: false },
      expect: ['reordered-events'],
      scenario: withRetries,
      // TCP keeps the order, so an event overtakes another only between a consumer's restart and the next redelivery.
      // That interval must be long, and on a busy host neither a second kill nor the end of the load may come before it.
      inDocker: {
        duration: seconds(8),
        settings: { againMs: 500 },
        faults: [{ nemesis: 'kill', options: { role: 'consumer' }, first: within(300, 500), lasts: within(400, 600) }],
      },
    }),
  ],
});

export const events = defineTarget({
  name: 'events',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P7',
  worlds: ['sim', 'docker'],
  roles: () => ({ p1: 'producer', p2: 'producer', b1: 'broker', c1: 'consumer', c2: 'consumer' }),
  defaultNodes: 5,
  reference,
  node: eventsNode,
  backgroundWork: [workInState('event handling', 'handled')],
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

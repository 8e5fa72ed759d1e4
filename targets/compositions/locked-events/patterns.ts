/** The `locked-events` target. Its pattern: events are handled in a different order than the lock was granted. */

import { crashes } from '#checkers/availability/crashes';
import { served } from '#checkers/availability/served';
import { breaches, type Case } from '#checkers/lib/breaches';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/pattern';
import type { ClientFactory } from '#harness/core/model/target';
import type { History, Json, Operation } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import type { Claim } from '../../catalogue/flaws.ts';
import { askOnce } from '../../mechanisms/parts/clients.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';
import { usual, within } from '../../mechanisms/parts/scenario.ts';
import { isOk } from '../checkers/figures.ts';
import { allAs } from '../parts/host.ts';
import { lockedEventsNode, reference } from './locked-events.ts';

const producers = ['p1', 'p2'];

const ask = askOnce({
  completion(body, { action }) {
    const [error, token] = [field(body, 'error'), field(body, 'token')];
    if (action === 'effects') return { type: 'ok', output: field(body, 'effects') };
    if (error !== null) return { type: 'fail', error: String(error) };
    return token === null ? { type: 'info', error: 'the lease ran out' } : { type: 'ok', output: { token } };
  },
});

/** Publishes through a random producer, so that producers compete for the lock on each key. */
const publishClient: ClientFactory = (connection, variant) => {
  const client = ask(connection, variant);
  return {
    ...client,
    invoke: (invocation, done) =>
      client.invoke(
        invocation.action === 'publish' ? { ...invocation, node: connection.random.pick(producers) } : invocation,
        done,
      ),
  };
};

/**
 * Returns the acknowledged events in the order of handling, each compared with the highest earlier token of its key.
 */
function handledOf({ operations }: History): readonly Case[] {
  const outputOf = (call: Operation | undefined): Json =>
    call?.completion.type === 'ok' ? call.completion.output : null;
  const tokenOf = (call: Operation): number => numberField(outputOf(call), 'token', 0);
  const published = new Map(operations.filter(isOk).map((call) => [call.input, call]));
  const effects = outputOf(operations.findLast((call) => call.action === 'effects' && isOk(call))) ?? [];
  const highest = new Map<string, Operation>();
  return (effects as readonly (readonly [key: string, id: number])[]).flatMap(([key, id]) => {
    const call = published.get(id);
    if (call === undefined) return [];
    const before = highest.get(key) ?? call;
    const isLate = tokenOf(call) < tokenOf(before);
    if (!isLate) highest.set(key, call);
    const breach = `Reordered events: event ${id} of ${key} (token ${tokenOf(call)}) was handled after event ${before.input} (token ${tokenOf(before)}).`;
    return [{ at: call.calledAt, operations: [call.index, before.index], breach: isLate ? breach : undefined }];
  });
}

const scenario: Scenario = {
  ...usual,
  workload: 'publish',
  workloadOptions: { keys: 2 },
  rate: 40,
  settle: seconds(2),
  faults: [{ nemesis: 'kill', options: { role: 'broker' }, first: within(1000, 1500), lasts: within(500, 1400) }],
  checkers: [
    crashes(),
    breaches({ name: 'lock-order', anomaly: 'reordered-events', what: 'events', cases: handledOf }),
    served({ medianMs: 60 }),
  ],
};

const noOrder: Claim = {
  id: 'compositions/invalid-lock-events',
  quote: 'A lock does not order asynchronous events',
  measure({ flawed, fixed }) {
    if (flawed === undefined || fixed === undefined) return undefined;
    const late = (run: History): number => handledOf(run).filter(({ breach }) => breach !== undefined).length;
    // A run without reordering neither confirms nor refutes the claim.
    if (late(flawed) === 0) return undefined;
    return {
      measured: `${late(flawed)} of ${handledOf(flawed).length} events were handled out of lock order, and ${late(fixed)} of ${handledOf(fixed).length} when the lock is held until the broker has the event, which is no longer asynchronous`,
      holds: true,
    };
  },
};

const lostOrder = definePattern({
  id: 'locked-events/lost-order',
  title: 'Strong Lock + Event-driven',
  card: {
    section: 'Mechanism Specifications, Invalid Compositions, P13 + P7',
    symptoms: 'Consumers handle the events of one key in a different order than their producers held the lock.',
    causes:
      "A producer releases the lock as soon as its event is in its own outbox. The next holder's event can then reach the broker first, for example after a broker restart.",
    detection:
      "Put the lock's fencing token into each event, and alert when a consumer sees the token of a key decrease.",
    prevention:
      'Hold the lock until the broker has acknowledged the event. Publishing is then synchronous, which is the price of the ordering.',
  },
  claims: [noOrder],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'asynchronous',
      about:
        "the lock is released once the event is in the outbox, so the next holder's event can reach the broker first",
      switches: { waitsForBroker: false },
      expect: ['reordered-events'],
      scenario,
    }),
  ],
});

export const lockedEvents = defineTarget({
  name: 'locked-events',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P13 + P7',
  worlds: ['sim', 'docker'],
  roles: () => ({ l1: 'lock', ...allAs('producer', producers), b1: 'broker', c1: 'consumer' }),
  defaultNodes: 5,
  reference,
  node: lockedEventsNode,
  clients: { publish: publishClient },
  patterns: [lostOrder],
});

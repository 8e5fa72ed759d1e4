/** Situations that last: an event that keeps failing, silence after a crash, and a long outage of the broker. */

import { formatDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import type { InjectedFault } from '#harness/core/model/steps';
import type { Nanos } from '#harness/core/model/types';
import { needsPromise } from '../../parts/definition.ts';
import { type Dependency, degrade } from '../../parts/dependency/dependency.ts';
import { backendsOf } from '../../parts/pipeline.ts';
import { survivesKill } from '../../parts/promises.ts';
import { nodesNamed } from '../../parts/validation.ts';
import type { Promises } from '../options.ts';
import { amidEvents, killWithEvents } from './faults.ts';
import { scenario } from './scenario.ts';

const needsRedelivery = needsPromise<Promises>('delivery', 'at-least-once', 'exactly-once');

/** More than the usual limits of 3, 5 and 10 attempts. */
const maxFailures = 11;

const handlerKeepsFailing = scenario({
  name: 'handler-keeps-failing',
  about: `The stub fails one event up to ${maxFailures} times in a row, for at most three times \`deliversWithin\`. It must still take effect, or be in \`deadLetters\`.`,
  needs: [needsPromise('dependency'), needsRedelivery],
  rounds: 3,
  async steps(bus) {
    const { dependency, deliversWithin } = bus.promises;
    const id = bus.newId();
    const status = bus.vary(503, 500, 502);
    const failures = (): number => bus.requestsWith(id).filter(({ outcome }) => outcome === status).length;
    const fault = await degrade(bus, dependency as Dependency, { status, contains: id, times: maxFailures });
    await bus.publish('k1', id);
    await bus.publishToAll();
    await bus.until(bus.patience, `${id} did not reach the stub`, () => failures() > 0);
    await bus.within(3 * deliversWithin, () => failures() >= maxFailures);
    await fault.heal();
    await bus.catchUp();
    await bus.drain();
    return `the stub answered HTTP ${status} to ${failures()} of the attempts for ${id}`;
  },
});

const silenceAfterKill = scenario({
  name: 'silence-after-kill',
  about:
    'The consumers are killed with one event in hand, and then with many. No other event follows until those have taken effect.',
  needs: [needsRedelivery],
  rounds: 2,
  async steps(bus) {
    const owed: number[] = [];
    for (const count of [1, bus.vary(12, 20, 30)]) {
      const down = await killWithEvents(bus, count);
      owed.push((await bus.look()).missing.length);
      await down.heal();
      await bus.catchUp();
    }
    return `the consumers were killed before ${owed.join(' and then ')} events were seen to take effect, and no other followed`;
  },
});

const backendKilled = scenario({
  name: 'backend-killed',
  about:
    'Each broker or database is killed alone, first briefly and then for at least 10 s more than `deliversWithin`, with busy and with idle consumers. The other nodes must go on by themselves, or have a restart policy.',
  needs: [
    survivesKill,
    {
      text: 'a broker or a database in `nodes` that is not one of the `consumers`',
      isMet: ({ service, promises }) =>
        nodesNamed(service, 'consumers', promises.consumers ?? []).length < service.nodes.length,
    },
  ],
  rounds: 5,
  async steps(bus) {
    const backends = backendsOf(bus, bus.consumers);
    // Periodic work comes due, and clients run out of attempts to connect.
    const long = seconds(bus.vary(10, 12, 15)) + bus.promises.deliversWithin;
    async function keepDown(fault: InjectedFault, length: Nanos): Promise<void> {
      await bus.sleep(length);
      await fault.heal();
      await bus.catchUp();
      await bus.drain();
    }
    for (const target of backends) {
      const kill = () => bus.inject('kill', { target });
      await keepDown(await amidEvents(bus, kill), 0);
      await keepDown(await amidEvents(bus, kill), long);
      // An idle consumer waits in another call than a busy one.
      await bus.sleep(seconds(1));
      await keepDown(await kill(), long);
    }
    await bus.drainRepeats();
    return `${backends.join(', then ')} went down alone while events were published, briefly and for ${formatDuration(long)}, and as long again in a silence`;
  },
});

export const outages = [handlerKeepsFailing, silenceAfterKill, backendKilled];

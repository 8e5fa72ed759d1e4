import { milliseconds } from '#harness/core/model/define';
import type { InjectedFault } from '#harness/core/model/steps';
import { type Dependency, degrade, requestsTo } from '../../parts/dependency/dependency.ts';
import { isOk } from '../../parts/history.ts';
import { takeDown } from '../../parts/pipeline.ts';
import { type Bus, keys } from './scenario.ts';

/** Resolves when a consumer waits for the stub with the event. @param start makes a consumer get the event */
export async function hold(
  bus: Bus,
  failure: 'hang' | 'hang-reply',
  id = bus.newId(),
  start = (): unknown => bus.publish('k1', id),
) {
  const { promises, patience, requestsWith, until, giveUp } = bus;
  const fault = await degrade(bus, promises.dependency as Dependency, { failure, contains: id });
  const open = () => requestsWith(id, fault.since).filter(({ outcome }) => outcome === undefined);
  await start();
  const { from } = await until(patience, `${id} did not reach the stub`, () => open()[0]);
  /** Takes the consumer down, and only then lets the stub answer. Resolves when the consumer is back. */
  async function interrupt(nemesis = 'kill'): Promise<void> {
    const holder = open()[0]?.from ?? giveUp(`${from} stopped waiting for the stub too soon: raise its timeout`);
    const down = await takeDown(bus, nemesis, [holder]);
    await until(patience, 'the held request was not closed', () => open().every((one) => one.from !== holder));
    await fault.heal();
    await down.heal();
  }
  return { id, from, interrupt, release: () => fault.heal() };
}

/** Publishes events of all keys from before the fault until it is in place. */
export async function amidEvents(bus: Bus, inject: () => Promise<InjectedFault>): Promise<InjectedFault> {
  const { publish, publishToAll, sleep, giveUp } = bus;
  const first = [...(await publishToAll()), ...(await publishToAll())];
  if (!first.some(isOk)) giveUp('no event was acknowledged just before the fault');
  let isInPlace = false;
  const producing = keys.map(async (key) => {
    // The pauses grow, so that a slow injection leaves no long backlog.
    for (let sent = 0; !isInPlace; sent++) {
      await publish(key);
      await sleep(milliseconds(sent ** 2 / 4));
    }
  });
  await sleep(milliseconds(bus.random.int(5, bus.vary(25, 15, 60))));
  const fault = await inject().finally(() => {
    isInPlace = true;
  });
  await Promise.all(producing);
  return fault;
}

/** Kills the consumers with new events in hand, which the stub holds if there is one. */
export async function killWithEvents(bus: Bus, count: number): Promise<InjectedFault> {
  const { dependency } = bus.promises;
  const hang = dependency && (await degrade(bus, dependency, { failure: 'hang' }));
  const sent = await Promise.all(Array.from({ length: count }, (_, number) => bus.publish(keys[number % keys.length])));
  if (!sent.some(isOk)) bus.giveUp('no event was acknowledged just before the fault');
  if (dependency === undefined || hang === undefined) return takeDown(bus, 'kill', bus.consumers);
  const isHolding = (): boolean =>
    requestsTo(bus.soFar(), dependency, hang.since).some(({ outcome }) => outcome === undefined);
  await bus.until(bus.patience, 'no event reached the stub', isHolding);
  // Time to take as many events as the consumers can handle at once.
  await bus.sleep(milliseconds(bus.vary(300, 500, 800)));
  const down = await takeDown(bus, 'kill', bus.consumers);
  await bus.until(bus.patience, 'the held requests were not closed', () => !isHolding());
  await hang.heal();
  return down;
}

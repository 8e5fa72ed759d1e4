/** What all event scenarios share: producers, a way to hold an event at the stub, and the wait for the effects. */

import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault, StepControls } from '../../../harness/core/model/steps.ts';
import type { Json, NodeId, Operation } from '../../../harness/core/model/types.ts';
import { Refusal } from '../../../harness/core/util/errors.ts';
import type { Given, ScenarioDefinition } from '../parts/definition.ts';
import { type Dependency, degrade, nameOf, requestsTo } from '../parts/dependency.ts';
import { isOk } from '../parts/history.ts';
import { createNames, withKey } from '../parts/keys.ts';
import { accepting202, takeDown } from '../parts/pipeline.ts';
import { recoveryTime } from '../parts/restarts.ts';
import { tryOut } from '../parts/try-out.ts';
import { nodesNamed } from '../parts/validation.ts';
import { deliversInTime, keepsDelivery } from './checkers.ts';
import { idsIn, ledgerOf, type Setup, warmUpKey } from './ledger.ts';
import type { Promises } from './options.ts';

export type Bus = ReturnType<typeof busOf>;

interface EventsScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** About how often it waits for a redelivery. */
  readonly rounds: number;
  nemeses?(promises: Promises): readonly string[];
  steps(bus: Bus): Promise<string>;
}

export const scenario = ({ rounds, nemeses, steps, ...rest }: EventsScenario): ScenarioDefinition<Promises> => ({
  ...rest,
  plan: (given) => ({
    duration: seconds(1) + rounds * (seconds(2) + given.promises.deliversWithin),
    nemeses: ['kill', ...(given.promises.dependency ? ['dependency'] : []), ...(nemeses?.(given.promises) ?? [])],
    adapt: accepting202('publish', 'poison', 'replay'),
    checkers: [keepsDelivery(setupOf(given)), deliversInTime(setupOf(given))],
    async steps(controls) {
      const bus = busOf(controls, given);
      await warmUp(bus);
      return steps(bus);
    },
  }),
});

const setupOf = (given: Given<Promises>): Setup => ({ ...given, recovery: recoveryTime(given.service) });

const keys = ['k1', 'k2', 'k3', 'k4'];

function busOf(controls: StepControls, given: Given<Promises>) {
  const { send, sleep, soFar, now, until, within, giveUp, clientNodes } = controls;
  const { promises, service, has } = given;
  const consumers = nodesNamed(service, 'consumers', promises.consumers);
  const reads = ['effects', 'deadLetters', 'committed'].filter(has);
  const patience = seconds(20) + promises.deliversWithin;
  const newId = createNames('event');
  const ledger = () => ledgerOf(soFar(), setupOf(given), now());
  const requestsWith = (id: Json, since = 0) =>
    promises.dependency ? withKey(requestsTo(soFar(), promises.dependency, since), String(id)) : [];
  /** A key keeps its producer, because two outboxes have no common order. */
  const publish = (key = 'k1', input = newId(), action = 'publish'): Promise<Operation> =>
    send({ action, key, input, node: clientNodes[Number(key.slice(1)) % clientNodes.length] as NodeId });
  const publishToAll = (): Promise<Operation[]> => Promise.all(keys.map((key) => publish(key)));
  async function look(): Promise<ReturnType<typeof ledger>> {
    await sleep(milliseconds(150));
    for (const action of reads) await send({ action, input: null });
    return ledger();
  }
  /** Waits until the consumers handle new events, and no old one is owed. */
  async function drain(): Promise<void> {
    const mayLose = promises.delivery === 'at-most-once';
    const fresh: Operation[] = [];
    const isWorking = async (): Promise<boolean> => {
      const { arrivals } = await look();
      return fresh.some(({ input }) => arrivals.has(input));
    };
    await until(patience, 'no new event got through', async () => {
      fresh.push(...(await publishToAll()));
      return (!mayLose && fresh.some(isOk)) || within(seconds(1), isWorking);
    });
    await until(recoveryTime(service) + 4 * patience, 'the consumers did not catch up', async () => {
      const { missing, phantoms, hasSettled } = await look();
      return (
        mayLose ||
        missing.length + phantoms.length === 0 ||
        (hasSettled(seconds(1)) && giveUp('events stayed unhandled'))
      );
    });
    if (!(await isWorking())) giveUp('every new event became a dead letter');
  }
  return {
    ...controls,
    promises,
    has,
    consumers,
    reads,
    patience,
    newId,
    requestsWith,
    publish,
    publishToAll,
    look,
    drain,
    /** Also waits for repeats, which no missing effect announces. */
    async drainRepeats(): Promise<void> {
      await drain();
      await sleep(promises.deliversWithin);
      await drain();
    },
    /** Resolves when a consumer waits for the stub with the event. @param start makes a consumer get the event */
    async hold(failure: 'hang' | 'hang-reply', id = newId(), start = (): unknown => publish('k1', id)) {
      const fault = await degrade(controls, promises.dependency as Dependency, { failure, contains: id });
      const open = () => requestsWith(id, fault.since).filter(({ outcome }) => outcome === undefined);
      await start();
      const { from } = await until(patience, `${id} did not reach the stub`, () => open()[0]);
      /** Takes the consumer down, and only then lets the stub answer. Resolves when the consumer is back. */
      async function interrupt(nemesis = 'kill'): Promise<void> {
        const holder = open()[0]?.from ?? giveUp(`${from} stopped waiting for the stub too soon: raise its timeout`);
        const down = await takeDown(controls, nemesis, [holder]);
        await until(patience, 'the held request was not closed', () => open().every((one) => one.from !== holder));
        await fault.heal();
        await down.heal();
      }
      return { id, from, interrupt, release: () => fault.heal() };
    },
    /** Publishes events of all keys from before the fault until it is in place. */
    async amidEvents(inject: () => Promise<InjectedFault>): Promise<InjectedFault> {
      const first = [...(await publishToAll()), ...(await publishToAll())];
      if (!first.some(isOk)) giveUp('no event was acknowledged just before the fault');
      let isInPlace = false;
      const producing = keys.map(async (key) => {
        // The pauses grow, so that a slow injection leaves no long backlog.
        for (let sent = 0; !isInPlace; await sleep(milliseconds((sent++) ** 2 / 4))) await publish(key);
      });
      await sleep(milliseconds(controls.random.int(5, 25)));
      const fault = await inject().finally(() => {
        isInPlace = true;
      });
      await Promise.all(producing);
      return fault;
    },
  };
}

/** Sees an event get through, and refuses a config with which the checkers would misread the later ones. */
async function warmUp(bus: Bus): Promise<void> {
  const { reads, patience, newId, look, within, requestsWith, consumers, promises, has } = bus;
  for (const action of reads) await tryOut(bus, () => ({ action, input: null }));
  const { dependency } = promises;
  const place =
    dependency === undefined || has('effects') ? 'the result of `effects`' : `a request to \`${nameOf(dependency)}\``;
  const id = await bus.until(patience, `no ID of a published event was in ${place}`, async () => {
    await tryOut(bus, () => ({ action: 'publish', key: warmUpKey, input: newId() }));
    return within(seconds(1), async () => (await look()).effects[0]);
  });
  if (has('committed')) {
    await bus.until(seconds(5), `\`committed\` did not return ${id}`, async () =>
      idsIn(await tryOut(bus, () => ({ action: 'committed', input: null }))).includes(id),
    );
  }
  if (dependency === undefined) return;
  const { from } = await bus.until(
    patience,
    `no request to \`${nameOf(dependency)}\` had ${id}`,
    () => requestsWith(id)[0],
  );
  if (!consumers.includes(from))
    throw new Refusal(`${from} sent ${id} to \`${nameOf(dependency)}\`, but is not in \`consumers\`.`, 'Add it there.');
  await look();
  if (
    new Set(requestsWith(id).map(({ method, path }) => `${method} ${path.split('?')[0]}`)).size > 1 &&
    !has('effects')
  )
    throw new Refusal(
      `${id} was sent to several paths of \`${nameOf(dependency)}\`.`,
      'Name the route of its effect in `dependency`.',
    );
}

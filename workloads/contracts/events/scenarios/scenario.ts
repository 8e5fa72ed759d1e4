/** What all event scenarios share: producers, the wait for the effects, and the recovery. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { RecoveryControls, StepControls } from '#harness/core/model/steps';
import type { Json, NodeId, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { maxOf } from '#harness/core/util/sorted';
import type { Given, Need, ScenarioDefinition } from '../../parts/definition.ts';
import { nameOf, requestsTo } from '../../parts/dependency/dependency.ts';
import { countUpTo, createNames, withKey } from '../../parts/dependency/keys.ts';
import { isOk, successesOf } from '../../parts/history.ts';
import { callsOf, hasSucceeded } from '../../parts/hooks.ts';
import { accepting202, mustResume, requireRunning, sparesProducer } from '../../parts/pipeline.ts';
import { hasWorked, recoveryTime } from '../../parts/restarts.ts';
import { tryOut } from '../../parts/try-out.ts';
import { nodesNamed } from '../../parts/validation.ts';
import { keepsDelivery } from '../model.ts';
import type { Promises } from '../options.ts';
import { idsIn, ledgerOf, setupOf, warmUpKey } from '../rules/ledger.ts';

export type Bus = ReturnType<typeof busOf>;

interface EventsScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** About how often it waits for a redelivery. */
  readonly rounds: number;
  nemeses?(promises: Promises): readonly string[];
  steps(bus: Bus): Promise<string>;
}

const needsConsumers: Need<Promises> = {
  text: '`consumers`',
  isMet: ({ promises }) => promises.consumers !== undefined,
};

/** A plain queue gets one reason for all that it skips. */
const onlyWithConsumers = (need: Need<Promises>): Need<Promises> => ({
  ...need,
  isMet: (given) => !needsConsumers.isMet(given) || need.isMet(given),
});

export const scenario = ({
  rounds,
  nemeses,
  steps,
  needs = [],
  ...rest
}: EventsScenario): ScenarioDefinition<Promises> => ({
  ...rest,
  needs: [needsConsumers, ...needs.map(onlyWithConsumers)],
  plan: (given) => ({
    duration: seconds(1) + rounds * (seconds(2) + given.promises.deliversWithin),
    nemeses: ['kill', ...(given.promises.dependency ? ['dependency'] : []), ...(nemeses?.(given.promises) ?? [])],
    adapt: accepting202('publish', 'poison', 'replay'),
    shows: ['delivery', 'deliversWithin'],
    needsAnswer: (request, fault) => request.action === 'publish' && sparesProducer(fault, request, consumersOf(given)),
    async steps(controls) {
      const bus = busOf(controls, given);
      await warmUp(bus);
      return steps(bus);
    },
  }),
});

export async function recover(controls: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { soFar, mustServe } = controls;
  const { promises, service } = given;
  const bus = busOf(controls, given);
  const beforeResets = ledgerOf({ ...soFar(), faults: [] }, setupOf(given));
  if (beforeResets.arrivals.size === 0 || !bus.reads.every((action) => hasWorked(soFar(), action))) return;
  if (keepsDelivery(setupOf(given)).check(soFar()).valid === 'invalid') bus.giveUp('the effects were already wrong');
  for (const action of bus.reads) await mustServe(() => ({ action, input: null }));
  // After a replay that did not succeed, nothing tells which effects are owed.
  if (callsOf(soFar(), 'replay').map(hasSucceeded).at(-1) === false) return;
  await bus.catchUp();
  const fresh: Operation[] = [];
  const limit = recoveryTime(service) + promises.deliversWithin;
  await mustResume(controls, { work: 'the handling of events', nodes: bus.consumers, limit }, async () => {
    for (const key of keys) {
      const node = bus.producerOf(key);
      const hasPublished = successesOf(soFar(), 'publish').some((one) => one.node === node);
      if (hasPublished) fresh.push(await mustServe(() => ({ action: 'publish', key, input: bus.newId(), node })));
    }
    await bus.catchUp();
    if (fresh.length === 0) return true;
    return bus.within(seconds(1), () => bus.handlesAny(fresh));
  });
}

export const keys = ['k1', 'k2', 'k3', 'k4'];

const consumersOf = ({ service, promises }: Given<Promises>): readonly NodeId[] =>
  nodesNamed(service, 'consumers', promises.consumers ?? []);

/** Returns a function that gives IDs that the history does not have yet. */
export function createIds({ soFar }: StepControls): () => string {
  const used = soFar().operations.flatMap(({ input }) => (typeof input === 'string' ? countUpTo(input) : []));
  return createNames('event', maxOf([0, ...used]));
}

function busOf(controls: StepControls, given: Given<Promises>) {
  const { send, sleep, soFar, now, until, within, giveUp, clientNodes } = controls;
  const { promises, service, has } = given;
  const consumers = consumersOf(given);
  const reads = ['effects', 'deadLetters', 'committed'].filter(has);
  const patience = seconds(20) + promises.deliversWithin;
  const newId = createIds(controls);
  const mayLose = promises.delivery === 'at-most-once';
  const ledger = () => ledgerOf(soFar(), setupOf(given), now());
  const requestsWith = (id: Json, since = 0) =>
    promises.dependency ? withKey(requestsTo(soFar(), promises.dependency, since), String(id)) : [];
  /** A key keeps its producer, because two outboxes have no common order. */
  const producerOf = (key: string): NodeId => clientNodes[Number(key.slice(1)) % clientNodes.length] as NodeId;
  const publish = (key = 'k1', input = newId(), action = 'publish'): Promise<Operation> =>
    send({ action, key, input, node: producerOf(key) });
  const publishToAll = (): Promise<Operation[]> => Promise.all(keys.map((key) => publish(key)));
  async function look(): Promise<ReturnType<typeof ledger>> {
    await sleep(milliseconds(150));
    for (const action of reads) await send({ action, input: null });
    return ledger();
  }
  async function handlesAny(events: readonly Operation[]): Promise<boolean> {
    const { arrivals } = await look();
    return events.some(({ input }) => arrivals.has(input));
  }
  /** Waits until no event is owed, for as long as the backlog shrinks. It publishes nothing. */
  async function catchUp(): Promise<void> {
    const startedAt = now();
    for (let backlog = Number.POSITIVE_INFINITY; backlog > 0;) {
      const before = backlog;
      const isDone = await within(recoveryTime(service) + 4 * patience, async () => {
        const { missing, phantoms, hasSettled } = await look();
        backlog = mayLose ? 0 : missing.length + phantoms.length;
        if (backlog === 0) return true;
        if (hasSettled(seconds(1))) giveUp('events stayed unhandled');
        requireRunning(controls, consumers);
        // Each read has all effects, so a long wait must not make many.
        await sleep(Math.min(seconds(1), (now() - startedAt) / 8));
        return false;
      });
      if (!isDone && backlog >= before) giveUp('the consumers did not catch up');
    }
  }
  /** Waits until the consumers handle new events, and no old one is owed. */
  async function drain(): Promise<void> {
    const fresh: Operation[] = [];
    await until(Math.max(patience, recoveryTime(service)), 'no new event got through', async () => {
      requireRunning(controls, clientNodes);
      fresh.push(...(await publishToAll()));
      if (!mayLose && fresh.some(isOk)) return true;
      return within(seconds(1), () => handlesAny(fresh));
    });
    await catchUp();
    const isHandled = await handlesAny(fresh);
    if (!isHandled) giveUp('every new event became a dead letter');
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
    producerOf,
    look,
    handlesAny,
    catchUp,
    drain,
    /** Also waits for repeats, which no missing effect announces. */
    async drainRepeats(): Promise<void> {
      await drain();
      await sleep(promises.deliversWithin);
      await drain();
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

/** Situations in which a batcher may delay, lose or repeat items. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import type { Call, ScenarioDefinition } from '../parts/definition.ts';
import { degrade, requestsTo } from '../parts/dependency.ts';
import { createNames, keysOf, requireKey, withKey } from '../parts/keys.ts';
import { tryOut } from '../parts/try-out.ts';
import {
  deliversItems,
  flushesInTime,
  hasSettled,
  isolatesBadItems,
  keepsSize,
  neighborsOf,
  owedItems,
  storesOnce,
} from './checkers.ts';
import type { Promises } from './options.ts';

interface BatchScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  readonly checker: (promises: Promises) => Checker;
  steps(producer: Awaited<ReturnType<typeof openProducer>>, promises: Promises): Promise<string>;
}

const scenario = ({ checker, steps, ...texts }: BatchScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: ({ promises }) => ({
    duration: seconds(4) + 8 * promises.maxWait + (promises.redeliversWithin ?? 0),
    nemeses: promises.acknowledges === 'persisted' ? ['dependency', 'kill'] : ['dependency'],
    adapt: (call) => readingAcknowledgements(call, promises),
    checkers: [deliversItems(promises), keepsSize(promises), checker(promises)],
    steps: async (controls) => steps(await openProducer(controls, promises), promises),
  }),
});

/** Some designs collect items only while another batch is on its way. */
const slow = { latencyMs: 100 };

export const trickleAndBurst = scenario({
  name: 'trickle-and-burst',
  about:
    'One item comes alone, and others at short intervals. Then more come than fit in a batch, also while the sink works on one.',
  checker: flushesInTime,
  async steps(producer, { dependency, maxWait, maxSize = 10 }) {
    const { newKeys, submit, drain, batches, giveUp } = producer;
    const [alone] = await submit(newKeys(1));
    await drain();
    // A timer that each item resets never fires at this pace.
    await submit(newKeys(10), 0.7 * maxWait);
    await drain();
    const fault = await degrade(producer, dependency, slow);
    await submit(newKeys(2 * maxSize + 2));
    await submit(newKeys(maxSize + 10), milliseconds(25));
    await fault.heal();
    await drain();
    if (withKey(batches(), alone?.key).length === 0) giveUp('an item that came alone never reached the sink');
    if (batches().every((one) => keysOf(one).length < 2)) giveUp('no request to the sink had more than one item');
    return `${new Set(batches().flatMap(keysOf)).size} items reached the sink in ${batches().length} requests`;
  },
});

export const badItem = scenario({
  name: 'bad-item',
  about: 'The sink answers HTTP 400 to every batch that has a certain item.',
  checker: isolatesBadItems,
  async steps(producer, promises) {
    const { newKeys, submit, drain, batches, soFar, giveUp } = producer;
    const neighbors = () => neighborsOf(soFar(), promises);
    for (let attempt = 0; attempt < 3; attempt++) {
      const keys = newKeys(6);
      const bad = keys[2] as string;
      await degrade(producer, promises.dependency, { status: 400, contains: bad });
      const delay = await degrade(producer, promises.dependency, slow);
      await submit(keys);
      await producer.within(seconds(3) + promises.maxWait, () => withKey(batches(), bad)[0]?.outcome);
      await delay.heal();
      await drain(() => neighbors().every(({ taken }) => taken.length > 0));
      if (neighbors().length > 0)
        return `the sink refused ${bad} together with ${neighbors().length} of the valid items`;
    }
    return giveUp('the bad item never shared a batch with another');
  },
});

export const sinkFails = scenario({
  name: 'sink-fails',
  about:
    "The answer to one batch is lost, and another gets HTTP 503. With `'persisted'`, the nodes are then killed while the sink hangs.",
  checker: storesOnce,
  async steps(producer, { dependency, maxWait, acknowledges }) {
    const { newKeys, submit, drain, batches, until, within, inject, giveUp, clientNodes } = producer;
    for (const [failure, outcome] of [
      ['close-reply', 'closed'],
      ['error', 503],
    ] as const) {
      const fault = await degrade(producer, dependency, { failure, times: 1 });
      // A breaker may be open for a while.
      const failed = await until(seconds(30) + maxWait, 'no batch reached the failing sink', async () => {
        await submit(newKeys(3));
        return within(seconds(1) + maxWait, () => batches().find((one) => one.outcome === outcome));
      });
      await fault.heal();
      if (keysOf(failed).length === 0) giveUp('the fault hit a request without items: name the route in `dependency`');
      await drain(() => keysOf(failed).every((key) => withKey(batches(), key).length > 1));
    }
    const proof = 'one batch lost its answer, and one got HTTP 503';
    if (acknowledges !== 'persisted') return proof;
    const hang = await degrade(producer, dependency, { failure: 'hang' });
    const pending = (await submit(newKeys(3))).filter(({ completion }) => completion.type === 'ok');
    if (pending.length === 0) giveUp('no item was acknowledged while the sink hung');
    await within(seconds(1) + maxWait, () => batches().some(({ startedAt }) => startedAt >= hang.since));
    const kills = await Promise.all(clientNodes.map((target) => inject('kill', { target })));
    await until(seconds(5), 'the held batches were not closed', () =>
      batches().every(({ outcome }) => outcome !== undefined),
    );
    await hang.heal();
    await Promise.all(kills.map((kill) => kill.heal()));
    await drain();
    return `${proof}; then the nodes were killed with ${pending.length} of the acknowledged items undelivered`;
  },
});

async function openProducer(controls: StepControls, promises: Promises) {
  const { send, sleep, soFar, now } = controls;
  const newKey = createNames('key');
  const itemOf = (key: string) => ({ action: 'submit', key, input: null });
  const producer = {
    ...controls,
    newKeys: (length: number) => Array.from({ length }, newKey),
    batches: () => requestsTo(soFar(), promises.dependency),
    submit: (keys: readonly string[], interval = 0) =>
      Promise.all(keys.map((key, position) => sleep(position * interval).then(() => send(itemOf(key))))),
    /** Waits until no item is owed and `isDone` holds, or until nothing more can be expected. */
    async drain(isDone = () => true): Promise<void> {
      do await sleep(milliseconds(100));
      while (
        !(isDone() && owedItems(soFar(), promises).length === 0) &&
        !hasSettled(soFar(), promises, now() - seconds(1))
      );
    },
  };
  // The others fill the first batch, so that a missing timer is not taken for a mistake in the config.
  const [first] = await Promise.all([
    tryOut(controls, () => itemOf(newKey())),
    producer.submit(producer.newKeys((promises.maxSize ?? 1) - 1)),
  ]);
  await requireKey(controls, promises.dependency, first, promises.maxWait);
  await producer.drain();
  return producer;
}

/** HTTP 202 is the usual answer for an item that is not yet delivered. */
const readingAcknowledgements =
  (call: Call, { acknowledges }: Promises): Call =>
  async (invocation) => {
    const completion = await call(invocation);
    if (completion.type === 'ok')
      return completion.output === false ? { type: 'info', error: '`submit` returned false' } : completion;
    return acknowledges !== 'delivered' && completion.error.startsWith('HTTP 202')
      ? { type: 'ok', output: [] }
      : completion;
  };

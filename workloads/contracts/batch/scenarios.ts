/** Situations in which a batcher may delay, lose or repeat items. */
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { Call, ScenarioDefinition } from '../parts/definition.ts';
import { degrade, requestsTo } from '../parts/dependency.ts';
import { createNames, keysOf, requireKey, withKey } from '../parts/keys.ts';
import { tryOut } from '../parts/try-out.ts';
import { drain, neighborsOf } from './items.ts';
import type { Promises } from './options.ts';

interface BatchScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** The rule that it is about. */
  readonly shows: string;
  steps(producer: Awaited<ReturnType<typeof openProducer>>, promises: Promises): Promise<string>;
}

const scenario = ({ shows, steps, ...texts }: BatchScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: ({ promises }) => ({
    duration: seconds(4) + 8 * promises.maxWait + (promises.redeliversWithin ?? 0),
    nemeses: promises.acknowledges === 'persisted' ? ['dependency', 'kill'] : ['dependency'],
    adapt: (call) => readingAcknowledgements(call, promises),
    shows: ['maxSize', shows],
    steps: async (controls) => steps(await openProducer(controls, promises), promises),
  }),
});

/** Some designs collect items only while another batch is on its way. */
const slow = { latencyMs: 100 };

export const trickleAndBurst = scenario({
  name: 'trickle-and-burst',
  about:
    'One item comes alone, and others at short intervals. Then more come than fit in a batch, also while the sink works on one.',
  shows: 'maxWait',
  async steps(producer, { dependency, maxWait, maxSize = 10 }) {
    const { newKeys, submit, drain, batches, vary, giveUp } = producer;
    const [alone] = await submit(newKeys(1));
    await drain();
    // A timer that each item resets never fires at this pace.
    await submit(newKeys(vary(10, 11, 13)), vary(0.7, 0.75, 0.8) * maxWait);
    await drain();
    const fault = await degrade(producer, dependency, slow);
    await submit(newKeys(2 * maxSize + vary(2, 3, 5)));
    await submit(newKeys(maxSize + 10), milliseconds(vary(25, 15, 35)));
    await fault.heal();
    await drain();
    if (withKey(batches(), alone?.key).length === 0) giveUp('an item that came alone never reached the sink');
    if (batches().every((one) => keysOf(one).length < 2)) giveUp('no request to the sink had more than one item');
    return `${new Set(batches().flatMap(keysOf)).size} items reached the sink in ${batches().length} requests`;
  },
});

export const badItem = scenario({
  name: 'bad-item',
  about:
    'The sink answers HTTP 400 to every batch that has a certain item. With `isolatesBadItems`, such items come in several positions.',
  shows: 'isolatesBadItems',
  async steps(producer, promises) {
    const { newKeys, submit, drain, batches, soFar, vary, isVaried, giveUp } = producer;
    const neighbors = () => neighborsOf(soFar(), promises);
    const refuse = async (position: number): Promise<void> => {
      const keys = newKeys(vary(6, 7, 8));
      const bad = keys.at(position) as string;
      await degrade(producer, promises.dependency, { status: 400, contains: bad });
      const delay = await degrade(producer, promises.dependency, slow);
      await submit(keys);
      await producer.within(seconds(3) + promises.maxWait, () => withKey(batches(), bad)[0]?.outcome);
      await delay.heal();
      await drain(() => neighbors().every(({ taken }) => taken.length > 0));
    };
    for (let attempt = 0; attempt < 3 && neighbors().length === 0; attempt++) await refuse(2);
    if (neighbors().length === 0) giveUp('the bad item never shared a batch with another');
    // Without the promise, the first bad item may block all later ones.
    if (isVaried && promises.isolatesBadItems) for (const position of [vary(0, 1), -1]) await refuse(position);
    return `the sink refused ${neighbors().length} of the valid items together with a bad one`;
  },
});

export const sinkFails = scenario({
  name: 'sink-fails',
  about:
    "The answer to one batch is lost, and another gets HTTP 503. With `'persisted'`, the nodes are then killed while the sink hangs.",
  shows: 'atMostOnce',
  async steps(producer, { dependency, maxWait, acknowledges }) {
    const { newKeys, submit, drain, batches, until, within, inject, giveUp, clientNodes } = producer;
    const failures = [
      ['close-reply', 'closed'],
      ['error', 503],
    ] as const;
    const met: string[] = [];
    for (const [failure, outcome] of producer.vary([...failures], failures.toReversed())) {
      const fault = await degrade(producer, dependency, { failure, times: 1 });
      // A breaker may be open for a while.
      const failed = await until(seconds(30) + maxWait, 'no batch reached the failing sink', async () => {
        await submit(newKeys(producer.vary(3, 4, 5)));
        return within(seconds(1) + maxWait, () => batches().find((one) => one.outcome === outcome));
      });
      await fault.heal();
      if (keysOf(failed).length === 0) giveUp('the fault hit a request without items: name the route in `dependency`');
      met.push(
        `a batch with ${keysOf(failed).length} of the items ${outcome === 'closed' ? 'lost its answer' : `got HTTP ${outcome}`}`,
      );
      await drain(() => keysOf(failed).every((key) => withKey(batches(), key).length > 1));
    }
    const proof = met.join(', and ');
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
  const { send, sleep, soFar } = controls;
  const newKey = createNames('key');
  const itemOf = (key: string) => ({ action: 'submit', key, input: null });
  const producer = {
    ...controls,
    newKeys: (length: number) => Array.from({ length }, newKey),
    batches: () => requestsTo(soFar(), promises.dependency),
    submit: (keys: readonly string[], interval = 0) =>
      Promise.all(keys.map((key, position) => sleep(position * interval).then(() => send(itemOf(key))))),
    drain: (isDone?: () => boolean) => drain(controls, promises, isDone),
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

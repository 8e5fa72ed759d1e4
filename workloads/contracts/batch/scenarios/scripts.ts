/** Situations in which a batcher may delay, lose or repeat items. */

import { formatDuration } from '#harness/core/measure/format';
import { wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import type { ScenarioDefinition } from '../../parts/definition.ts';
import { needsOperation, needsPromise } from '../../parts/definition.ts';
import { degrade } from '../../parts/dependency/dependency.ts';
import { keysOf, withKey } from '../../parts/dependency/keys.ts';
import { successesOf } from '../../parts/history.ts';
import { noteOverload } from '../../parts/overload.ts';
import { tryOut } from '../../parts/try-out.ts';
import type { Promises } from '../options.ts';
import { harmlessLatencyMs, neighborsOf, owedItems, patienceOf } from '../rules/items.ts';
import {
  flushCall,
  fullSizeOf,
  hasLargeBatches,
  largestBurst,
  longestDelay,
  openProducer,
  type Producer,
  readingAcknowledgements,
} from './producer.ts';

interface BatchScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** The rule that it is about. */
  readonly shows: string;
  steps(producer: Producer, promises: Promises): Promise<string>;
}

const scenario = ({ shows, steps, ...texts }: BatchScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: ({ promises }) => ({
    duration: seconds(4) + 8 * promises.maxWait + (promises.redeliversWithin ?? 0),
    nemeses: promises.acknowledges === 'persisted' ? ['dependency', 'kill'] : ['dependency'],
    adapt: (call) => readingAcknowledgements(call, promises),
    shows: ['maxSize', shows],
    needsAnswer: (_, { nemesis }) => nemesis === 'dependency',
    steps: async (controls) => steps(await openProducer(controls, promises), promises),
  }),
});

/** Some designs collect items only while another batch is on its way. */
const slow = { latencyMs: harmlessLatencyMs };

/** Can be told from the time in transit. */
const clearDelay = milliseconds(400);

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
    noteOverload(producer, 'maxSize', maxSize + 1);
    await submit(newKeys(2 * maxSize + vary(2, 3, 5)));
    await submit(newKeys(Math.min(maxSize, largestBurst) + 10), milliseconds(vary(25, 15, 35)));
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
    'The sink answers HTTP 400 to every batch that has a certain item. If the others are delivered, such items come in several positions.',
  shows: 'isolatesBadItems',
  async steps(producer, promises) {
    const { newKeys, submit, drain, batches, soFar, vary, giveUp } = producer;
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
    const wasIsolated = neighbors().every(({ taken }) => taken.length > 0);
    if (promises.isolatesBadItems || wasIsolated) for (const position of [vary(0, 1), -1]) await refuse(position);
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

export const slowFlush = scenario({
  name: 'slow-flush',
  about:
    'The sink is slower than `maxWait` for one batch. Meanwhile one item comes, and then nothing more. That is repeated with a shorter delay, and with enough items for two batches.',
  shows: 'maxInFlight',
  async steps(producer, promises) {
    const { newKeys, submit, sleep } = producer;
    const wait = Math.min(promises.maxWait, longestDelay);
    const long = wait + clearDelay;
    await duringFlush(producer, promises, long, () => submit(newKeys(1)));
    await duringFlush(producer, promises, wait / 2, () => submit(newKeys(1)));
    await duringFlush(producer, promises, long, async () => {
      const fault = await degrade(producer, promises.dependency, { latencyMs: clearDelay / 1e6 });
      const batches = Math.max(2, promises.maxInFlight ?? 0);
      await Promise.all([submit(newKeys(batches * fullSizeOf(promises))), sleep(long).then(() => fault.heal())]);
    });
    const hasWaited = producer.batches().every(({ outcome }) => outcome !== 'abandoned');
    if (hasWaited && wait === promises.maxWait) noteOverload(producer, 'maxInFlight', 2);
    return `items came during three batches that the sink delayed by up to ${formatDuration(long)}`;
  },
});

export const failsWithBacklog = scenario({
  name: 'fails-with-backlog',
  about: 'A slow batch gets HTTP 503 after enough items for the next one have come.',
  needs: [needsPromise('redeliversWithin')],
  shows: 'atMostOnce',
  async steps(producer, promises) {
    const { newKeys, submit, batches, giveUp } = producer;
    const fault = await degrade(producer, promises.dependency, { failure: 'error', times: 1 });
    await duringFlush(producer, promises, clearDelay, async () => {
      await fault.heal();
      await submit(newKeys(fullSizeOf(promises)));
    });
    if (batches().every(wasServed)) giveUp('no batch failed');
    return `${fullSizeOf(promises)} items came during a batch that then failed`;
  },
});

/** The gap is a share of the timer's interval. With too few batches sent by the timer, `minInterval` is not checked. */
const slowStream = { items: 14, gap: 0.3 };

export const fullBatches = scenario({
  name: 'full-batches',
  about:
    'Exactly as many items come as fill a batch, then one more, one fewer and twice as many. A stream follows that is too slow to fill one.',
  needs: [
    {
      text: 'the promise `flushesAt`, `maxSize` or `minInterval`',
      isMet: ({ promises }) => (promises.flushesAt ?? promises.maxSize ?? promises.minInterval) !== undefined,
    },
  ],
  shows: 'flushesAt',
  async steps({ newKeys, submit, drain, batches, giveUp }, promises) {
    const size = fullSizeOf(promises);
    for (const length of [size, size, size + 1, size - 1, 2 * size]) {
      await submit(newKeys(length));
      await drain();
    }
    const interval = promises.minInterval ?? promises.maxWait;
    await submit(newKeys(slowStream.items), slowStream.gap * interval);
    await drain();
    const full = batches().filter((batch) => keysOf(batch).length >= size).length;
    if (full === 0 && hasLargeBatches(promises))
      giveUp(`no batch reached ${size} items: configure a longer \`maxWait\` or a smaller size for the test`);
    return `${full} of ${batches().length} batches had at least ${size} items`;
  },
});

export const explicitFlush = scenario({
  name: 'explicit-flush',
  about:
    '`flush` is called with no item, with one and with several batches, twice at once, and while the sink works on a batch. A last item must be sent without it.',
  needs: [needsOperation('flush')],
  shows: 'flush',
  async steps(producer, promises) {
    const { newKeys, submit, send, drain, soFar, giveUp } = producer;
    const first = await tryOut(producer, () => flushCall);
    const flushAfter = async (items: number, callers: number): Promise<void> => {
      await submit(newKeys(items));
      await Promise.all(Array.from({ length: callers }, () => send(flushCall)));
    };
    const fault = await degrade(producer, promises.dependency, slow);
    for (const callers of [1, 2]) {
      await flushAfter(1, callers);
      await flushAfter(2 * fullSizeOf(promises) + 1, callers);
    }
    await fault.heal();
    for (const items of [0, 1]) await duringFlush(producer, promises, clearDelay, () => flushAfter(items, 1));
    await submit(newKeys(1));
    await drain();
    const { length } = successesOf(soFar(), 'flush').filter(({ index }) => index > first.index);
    return length > 0 ? `\`flush\` succeeded ${length} times` : giveUp('`flush` never succeeded with items');
  },
});

/** Has the sink delay one batch, acts as soon as that has arrived, and waits for all items. */
async function duringFlush(
  producer: Producer,
  promises: Promises,
  delay: Nanos,
  act: () => Promise<unknown>,
): Promise<void> {
  const { newKeys, submit, batches, until, within, sleep, drain, soFar } = producer;
  // A new item could flush those that are stuck, and so hide them from the model.
  if (owedItems(soFar(), promises).length > 0) return;
  const fault = await degrade(producer, promises.dependency, { latencyMs: Math.ceil(delay / 1e6) });
  const submitted: Promise<unknown>[] = [];
  // A breaker may be open for a while.
  await until(seconds(30) + promises.maxWait, 'no batch reached the slow sink', () => {
    const keys = newKeys(1);
    submitted.push(submit(keys));
    return within(patienceOf(promises), () => withKey(batches(), keys[0])[0]);
  });
  await fault.heal();
  await Promise.all([...submitted, act(), sleep(delay)]);
  await drain();
}

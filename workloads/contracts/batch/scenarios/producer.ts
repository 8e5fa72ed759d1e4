/** What all batch scenarios share: a batcher that is known to work, and ways to give it items. */

import type { StubExchange } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Invocation, Nanos, Operation } from '#harness/core/model/types';
import { declined, hasStatus } from '../../parts/completions.ts';
import type { Call } from '../../parts/definition.ts';
import { requestsTo } from '../../parts/dependency/dependency.ts';
import { createNames, requireKey, withKey } from '../../parts/dependency/keys.ts';
import { tryOut } from '../../parts/try-out.ts';
import type { Promises } from '../options.ts';
import { drain } from './drain.ts';

export interface Producer extends StepControls {
  newKeys(length: number): string[];
  batches(): readonly StubExchange[];
  submit(keys: readonly string[], interval?: Nanos): Promise<Operation[]>;
  drain(isDone?: () => boolean): Promise<void>;
}

export const flushCall: Invocation = { action: 'flush', input: null };

/** Most services time out on a sink that is much slower. */
export const longestDelay = seconds(3);

/** The number of items that fill a batch, or a guess. */
export const fullSizeOf = ({ flushesAt, maxSize }: Promises): number => flushesAt ?? maxSize ?? 10;

/** The items for a larger batch come in waves. At once, they would wait in front of the service, which looks like a late flush. */
export const largestBurst = 100;
/** A wave follows when the last one is acknowledged, or after this time: that may need a full batch. */
const wave = { items: 25, longestPause: milliseconds(100) };

export const hasLargeBatches = ({ maxSize, flushesAt = 0 }: Promises): boolean => (maxSize ?? flushesAt) > largestBurst;

export async function openProducer(
  controls: StepControls,
  promises: Promises,
  newKey = createNames('key'),
): Promise<Producer> {
  const { send, sleep, soFar } = controls;
  const itemOf = (key: string) => ({ action: 'submit', key, input: null });
  const submitEvenly = (keys: readonly string[], interval: Nanos): Promise<Operation[]> =>
    Promise.all(keys.map((key, position) => sleep(position * interval).then(() => send(itemOf(key)))));
  async function submitInWaves(keys: readonly string[]): Promise<Operation[]> {
    const waves: Promise<Operation[]>[] = [];
    for (let sent = 0; sent < keys.length; sent += wave.items) {
      waves.push(submitEvenly(keys.slice(sent, sent + wave.items), 0));
      await Promise.race([waves.at(-1), sleep(wave.longestPause)]);
    }
    return (await Promise.all(waves)).flat();
  }
  const producer = {
    ...controls,
    newKeys: (length: number) => Array.from({ length }, newKey),
    batches: () => requestsTo(soFar(), promises.dependency),
    submit: (keys: readonly string[], interval = 0) =>
      interval === 0 && hasLargeBatches(promises) ? submitInWaves(keys) : submitEvenly(keys, interval),
    drain: (isDone?: () => boolean) => drain(controls, promises, isDone),
  };
  // The others fill the first batch, so that a missing timer is not taken for a mistake in the config.
  const [first] = await Promise.all([
    tryOut(controls, () => itemOf(newKey())),
    producer.submit(producer.newKeys((promises.maxSize ?? 1) - 1)),
  ]);
  await awaitFirstBatch(producer, promises, first);
  await producer.drain();
  return producer;
}

/** A timer that is far too long, or missing, is a bug of the service. The config is blamed only if more items and time do not help. */
async function awaitFirstBatch(producer: Producer, promises: Promises, first: Operation): Promise<void> {
  const { within, batches, submit, newKeys, skipsIdleTime } = producer;
  const batch = await within(seconds(5) + promises.maxWait, () => withKey(batches(), first.key)[0]);
  if (batch !== undefined) return;
  await submit(newKeys(promises.flushesAt ?? largestBurst));
  const patience = skipsIdleTime ? seconds(600) : seconds(30);
  await requireKey(producer, promises.dependency, first, patience);
}

/** HTTP 202 is the usual answer for an item that is not yet delivered. */
export const readingAcknowledgements =
  (call: Call, { acknowledges }: Promises): Call =>
  async (invocation) => {
    const completion = await call(invocation);
    if (invocation.action !== 'submit') return completion;
    if (completion.type === 'ok') return completion.output === false ? declined('submit', 'info') : completion;
    return acknowledges !== 'delivered' && hasStatus(completion, 202) ? { type: 'ok', output: [] } : completion;
  };

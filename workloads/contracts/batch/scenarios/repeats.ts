/** A loader answers a repeated key from its cache. Such calls are no items, so the history has them as `resubmit`. */
import type { Invocation, Operation } from '#harness/core/model/types';
import { assert } from '#harness/core/util/errors';
import type { Call } from '../../parts/definition.ts';
import { withKey } from '../../parts/dependency/keys.ts';
import { isOk } from '../../parts/history.ts';
import type { Promises } from '../options.ts';
import { fullSizeOf, type Producer } from './producer.ts';

/** More at once would delay the items beside them. */
const maxRepeats = 10;

const resubmit = (key: string): Invocation => ({ action: 'resubmit', key, input: null });

export const withRepeats =
  (call: Call): Call =>
  (invocation) =>
    call(invocation.action === 'resubmit' ? { ...invocation, action: 'submit' } : invocation);

/** Submits a key twice, and returns it if the sink got it only once. */
export async function findCachedKey(producer: Producer, { acknowledges }: Promises): Promise<string | undefined> {
  if (acknowledges !== 'delivered') return undefined;
  const [key] = producer.newKeys(1);
  assert(key !== undefined, 'a key was drawn');
  const first = await producer.send(resubmit(key));
  const second = await producer.send(resubmit(key));
  return isOk(first) && isOk(second) && withKey(producer.batches(), key).length === 1 ? key : undefined;
}

export function repeatKey({ send }: Producer, promises: Promises, key: string): Promise<Operation[]> {
  const length = Math.min(maxRepeats, fullSizeOf(promises));
  return Promise.all(Array.from({ length }, () => send(resubmit(key))));
}

/** After the faults, the acknowledged items arrive without a further request, and then a new one does. */
import type { RecoveryControls } from '#harness/core/model/steps';
import type { Invocation } from '#harness/core/model/types';
import type { Given } from '../parts/definition.ts';
import { nameOf } from '../parts/dependency/dependency.ts';
import { completeNewWork, unusedKeys } from '../parts/guarded/new-work.ts';
import { isOk } from '../parts/history.ts';
import type { Promises } from './options.ts';
import { type Item, isCutOff, itemsOf, owedItems, patienceOf } from './rules/items.ts';
import { drain } from './scenarios/drain.ts';

export async function recover(controls: RecoveryControls, { promises, service }: Given<Promises>): Promise<void> {
  const { soFar, within } = controls;
  const delivered = (): Item[] => itemsOf(soFar(), promises).filter((item) => isOk(item) && item.taken.length > 0);
  await drain(controls, promises);
  // A new item could flush those that are stuck, and so hide them from the model.
  if (owedItems(soFar(), promises).length > 0) return;
  if (delivered().length === 0 || isCutOff(soFar(), promises)) return;
  const newKey = unusedKeys(soFar());
  const next = (): Invocation => ({ action: 'submit', key: newKey(), input: null });
  const hasResumed = (): boolean => delivered().some(({ phase }) => phase === 'final');
  await completeNewWork(controls, service, { next, refusedFor: promises.redeliversWithin ?? 0 });
  const isDelivered = await within(patienceOf(promises), hasResumed);
  if (!isDelivered)
    await completeNewWork(controls, service, {
      next,
      isServed: hasResumed,
      lacks: `it was acknowledged, but did not reach ${nameOf(promises.dependency)}`,
    });
  await drain(controls, promises);
}

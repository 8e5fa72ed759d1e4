import { milliseconds, seconds } from '../../../../harness/core/model/define.ts';
import type { StepControls } from '../../../../harness/core/model/steps.ts';
import type { Promises } from '../options.ts';
import { hasSettled, owedItems } from '../rules/items.ts';

/** Waits until no item is owed and `isDone` holds, or until nothing more can be expected. */
export async function drain(
  { sleep, soFar, now }: StepControls,
  promises: Promises,
  isDone = () => true,
): Promise<void> {
  const isDrained = (): boolean => isDone() && owedItems(soFar(), promises).length === 0;
  do await sleep(milliseconds(100));
  while (!isDrained() && !hasSettled(soFar(), promises, now(), seconds(1)));
}

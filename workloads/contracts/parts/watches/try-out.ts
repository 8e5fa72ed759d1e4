/** Makes sure that `watch` works before any fault, so that a mistake in it is not blamed on the service. */

import { commonestError } from '#harness/core/measure/serving';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { watchChange } from '#workloads/search/play/watch-checks';
import { receivedBy } from '#workloads/search/play/watches';

const firstWait = milliseconds(50);
const longestWait = seconds(4);

/**
 * @param write makes a change that is acknowledged
 * @throws Refusal if the watch only emits other events. If it emits none, the run gives up.
 */
export async function tryWatch(controls: StepControls, write: () => Promise<Operation>): Promise<void> {
  const { clientNodes } = controls;
  const attempts: Operation[] = [];
  let { node } = await write();
  for (let wait = firstWait; wait <= longestWait; wait *= 2) {
    const { changes, watches } = await watchChange(controls, { nodes: [node], write }, wait);
    const events = watches.flatMap(receivedBy);
    if (changes.some((change) => events.some(({ key, value }) => key === change.key && value === change.input))) return;
    attempts.push(...watches);
    node = clientNodes[attempts.length % clientNodes.length] ?? node;
  }
  const [other] = attempts.flatMap(receivedBy);
  const problem = '`watch` never emitted the change of a write, even without faults';
  if (other === undefined) controls.giveUp(`${problem} (${commonestError(attempts)}): check that it watches all keys`);
  throw new Refusal(
    `The operation ${problem} (it emitted ${JSON.stringify(other)}).`,
    'Watch all keys until the watch is closed, and emit each value as `read` would return it.',
  );
}

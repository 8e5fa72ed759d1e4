/** Makes sure that `watch` works before any fault, so that a mistake in it is not blamed on the service. */
import { commonestError } from '#harness/core/measure/serving';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { receivedBy } from '#workloads/search/play/watches';

const firstWait = milliseconds(50);
const longestWait = seconds(4);

/**
 * @param write makes a change that is acknowledged
 * @throws Refusal if the watch never receives it
 */
export async function tryWatch(
  { send, sleep, clientNodes }: StepControls,
  write: () => Promise<Operation>,
): Promise<void> {
  const attempts: Operation[] = [];
  let { node } = await write();
  for (let wait = firstWait; wait <= longestWait; wait *= 2) {
    const change = sleep(wait).then(write);
    const watch = await send({ action: 'watch', input: null, node, until: change.then(() => sleep(wait)) });
    const { key, input } = await change;
    if (receivedBy(watch).some((event) => event.key === key && event.value === input)) return;
    attempts.push(watch);
    node = clientNodes[attempts.length % clientNodes.length] ?? node;
  }
  const [other] = attempts.flatMap(receivedBy);
  const got = other === undefined ? commonestError(attempts) : `it emitted ${JSON.stringify(other)}`;
  throw new Refusal(
    `The operation \`watch\` never emitted the change of a write, even without faults (${got}).`,
    'Watch all keys until the watch is closed, and emit each value as `read` would return it.',
  );
}

/** Sees each operation succeed before the first fault, so that a mistake in the config is not blamed on the service. */
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { commonestError } from '#harness/core/measure/serving';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Invocation, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { groupsOf } from '#harness/core/util/groups';
import { likelyStatusOf } from './completions.ts';
import { errorOf } from './history.ts';

/** A service may be healthy a while before its dependencies are. */
const patience = seconds(15);

/** Sends operations to the client nodes in turn, and returns the first that succeeds. */
export async function tryOut(
  controls: StepControls,
  invocationOf: (attempt: number) => Invocation,
): Promise<Operation> {
  const { clientNodes, send, sleep, within } = controls;
  const attempts: Operation[] = [];
  const success = await within(patience, async () => {
    if (attempts.length >= clientNodes.length) await sleep(milliseconds(200));
    const node = clientNodes[attempts.length % clientNodes.length] as NodeId;
    const operation = await send({ node, ...invocationOf(attempts.length) });
    attempts.push(operation);
    return operation.completion.type === 'ok' && operation;
  });
  return success ?? neverWorked(controls, invocationOf(0).action, attempts);
}

/** Waits until the load has succeeded with the action. @param extra protocol time, such as that of an election */
export async function untilWorks(controls: StepControls, action: string, extra: Nanos = 0): Promise<Operation> {
  const attempts = (): readonly Operation[] =>
    controls.soFar().operations.filter((one) => one.action === action && one.returnedAt !== undefined);
  const success = await controls.within(patience + extra, () =>
    attempts().find(({ completion }) => completion.type === 'ok'),
  );
  return success ?? neverWorked(controls, action, attempts());
}

/** A timeout may come from a busy host, and a server error needs a report with the logs. Anything else is a mistake in the config. */
function neverWorked({ giveUp }: StepControls, action: string, attempts: readonly Operation[]): never {
  const problem = `\`${action}\` never succeeded, even without faults (${commonestError(attempts)})`;
  const isSlow = attempts.length === 0 || attempts.some(({ completion }) => hasErrorKind(completion, 'timeout'));
  if (isSlow) return giveUp(problem);
  const [commonest] = groupsOf(attempts, ({ completion }) => errorOf(completion)).toSorted(
    (a, b) => b.length - a.length,
  );
  const status = commonest && likelyStatusOf(commonest[0].completion);
  if (status !== undefined && status >= 500) return giveUp(problem);
  const hint =
    status === 202
      ? 'If that status means that it took effect, give the service `http: { trustAccepted: true }`.'
      : 'Check its request, and the port of the container.';
  throw new Refusal(`The operation ${problem}.`, hint);
}

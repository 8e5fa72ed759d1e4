/** Waits until a service answers again after a crash, and checks that it does. */
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { hasErrorKind } from '../../../harness/core/measure/outcomes.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { History, Invocation, Nanos, NodeId, Operation } from '../../../harness/core/model/types.ts';
import { abstained, type Checker, invalid } from '../../../harness/core/model/verdict.ts';
import type { ContractService } from '../../../harness/service/contracts/contract.ts';
import { endOf, errorOf, hasExited, type Injected, isOk } from './history.ts';
import { noiseOf } from './limits.ts';

export const recoveryTime = ({ scenario }: ContractService): Nanos => scenario.recoverWithin || seconds(60);

/** Repeats the operation until it succeeds, all nodes have exited, or the time is up. Returns the last attempt. */
export async function insist(
  { send, soFar, now, sleep, cluster, clientNodes }: StepControls,
  invocation: Invocation,
  patience: Nanos,
): Promise<Operation> {
  for (let attempt = 0, deadline = now() + patience; ; attempt++) {
    const operation = await send({ node: clientNodes[attempt % clientNodes.length] as NodeId, ...invocation });
    const isHopeless = operation.calledAt > deadline || cluster.nodes.every((node) => hasExited(soFar(), node));
    if (isOk(operation) || isHopeless) return operation;
    await sleep(milliseconds(Math.min(1000, 20 * attempt)));
  }
}

/**
 * Fails if the service exits at a restart, or a request still fails long after it. On a busy host, timeouts prove nothing.
 *
 * @param restartOf the last restart, unless the service may refuse to work after it
 */
export const comesBack = (
  service: ContractService,
  restartOf: (history: History) => Injected | undefined,
): Checker => ({
  name: 'restart',
  check(history) {
    const restart = restartOf(history);
    const last = history.operations.findLast(({ returnedAt }) => returnedAt !== undefined);
    const open = abstained('restart', 'no restart failed');
    if (restart === undefined || last === undefined || last.calledAt < restart.until) return open;
    const attempts = history.operations.filter(
      ({ action, key, calledAt }) => action === last.action && key === last.key && calledAt >= restart.until,
    );
    const waited = last.calledAt - restart.until;
    const isDown = service.nodes.every((node) => hasExited(history, node));
    const isBusy = noiseOf(history, { from: restart.until, to: endOf(last) }) > milliseconds(500);
    const isRefused = waited >= recoveryTime(service) && !(isBusy && hasErrorKind(last.completion, 'timeout'));
    if (attempts.some(isOk) || !(isDown || isRefused)) return open;
    const because = isDown
      ? `No recovery: the service exited when it was started after \`${restart.nemesis}\`.`
      : `No recovery: \`${last.action}\` still failed ${formatDuration(waited)} after \`${restart.nemesis}\` (${errorOf(last.completion)}).`;
    return invalid('restart', [{ name: 'no-recovery', because, operations: [last.index], at: endOf(last) }], because);
  },
});

import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { Invocation, Nanos, NodeId, Operation } from '../../../harness/core/model/types.ts';
import type { ContractService } from '../../../harness/service/contracts/contract.ts';
import { hasExited, isOk } from './history.ts';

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

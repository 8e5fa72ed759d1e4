/** Crashes a store, and waits until it is back. */

import { isRestarted, lastChangeOf } from '#harness/core/measure/deaths';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos, NodeEvent, NodeId, Operation } from '#harness/core/model/types';
import type { ContractService } from '#harness/service/contracts/contract';
import { hasExited, injected, isOk } from './history.ts';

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

/** Only then can a failure at the end of a run be blamed on the service rather than its config. */
export const hasWorked = ({ operations }: History, action: string): boolean =>
  operations.some((one) => one.action === action && isOk(one));

/** The exit of a node that no restart policy starts again. */
export const finalExitsOf = (history: History): NodeEvent[] =>
  history.header.nodes
    .flatMap((node) => lastChangeOf(history, node) ?? [])
    .filter((change) => change.kind === 'crashed' && !isRestarted(change));

/** A world that cannot aim at a write tears one only by chance, with a power loss. */
export const tearingNemesis = ({ cluster }: StepControls): string =>
  cluster.can.has('torn-write') ? 'torn-write' : 'power';

export const maxPowerCuts = 12;

/** Repeats a power cut until enough writes were torn, and gives up if none was. Resolves to a clause with both counts. */
export async function tearWrites(
  controls: StepControls,
  cutPower: (nemesis: string) => Promise<void>,
): Promise<string> {
  const wanted = controls.vary(3, 4);
  for (let cuts = 0; cuts < maxPowerCuts && countTornWrites(controls.soFar()) < wanted; cuts++) {
    await cutPower(tearingNemesis(controls));
  }
  return proveTornWrites(controls);
}

export function proveTornWrites({ soFar, giveUp }: StepControls): string {
  const cuts = injected(soFar(), 'power', 'torn-write').length;
  const torn = countTornWrites(soFar());
  if (torn === 0) giveUp(`none of ${cuts} power cuts tore a write, because no unsynced data was left`);
  return `${torn} of ${cuts} power cuts tore a write`;
}

/** A power cut also takes effect if everything was synced. Only its evidence says whether it left a part of a write. */
export function countTornWrites(history: History): number {
  return injected(history, 'power', 'torn-write').filter(({ struck }) => struck.some(({ torn }) => torn)).length;
}

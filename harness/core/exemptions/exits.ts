/** Applies a scenario's exemptions to the exits of its nodes, after those that follow from the history alone. */
import { serviceOf } from '../faults/topology.ts';
import { type Death, deathsOf, isCleanExit } from '../measure/deaths.ts';
import type { Steps } from '../model/steps.ts';
import type { History, NodeEvent } from '../model/types.ts';
import { type Exemption, exemptionNote } from './exemptions.ts';

export interface ExitPolicy {
  /** See `Scenario.acceptedCrashes`. */
  readonly acceptedCrashes?: readonly string[] | undefined;
  readonly steps?: Pick<Steps, 'mayRefuse' | 'mayStayDown'> | undefined;
}

/** The crashes that no exemption covers. */
export const unexemptDeaths = (history: History, policy: ExitPolicy): Death[] =>
  deathsOf(history).filter((death) => exemptionOf(death, history, policy) === undefined);

/** One item for each exit that is exempt. */
export const exemptionsOfExits = (history: History, policy: ExitPolicy): Exemption[] => [
  ...history.events.filter(isCleanExit).map((): Exemption => 'clean-exit'),
  ...deathsOf(history).flatMap((death) => exemptionOf(death, history, policy) ?? []),
];

/** A clause for each node whose own shutdown never ended, so that what follows a graceful stop was not tested. */
export function forcedStopsIn({ events }: History): string[] {
  const nodes = events
    .filter(({ name, data }) => name === exemptionNote && data === 'killed-after-grace')
    .map(({ node }) => node);
  return [...new Set(nodes)].sort().map((node) => `${node} did not stop within its grace period, and had to be killed`);
}

function exemptionOf({ event, exemption }: Death, history: History, policy: ExitPolicy): Exemption | undefined {
  if (exemption !== undefined) return exemption;
  const { node } = event;
  if ([node, serviceOf(node)].some((name) => policy.acceptedCrashes?.includes(name))) return 'accepted-crash';
  return isOfDamagedNode(event, history, policy) ? 'damaged-node' : undefined;
}

function isOfDamagedNode({ at, node }: NodeEvent, history: History, { steps }: ExitPolicy): boolean {
  if (steps === undefined) return false;
  const before = {
    ...history,
    faults: history.faults.filter(({ from }) => from <= at),
    events: history.events.filter((event) => event.at <= at),
    observations: history.observations.filter((seen) => seen.at <= at),
    operations: history.operations.filter(({ calledAt }) => calledAt <= at),
  };
  return [steps.mayRefuse?.(before), steps.mayStayDown?.(before)].flat().includes(node);
}

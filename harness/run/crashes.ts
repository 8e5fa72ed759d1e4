/** What the crashes of nodes mean for a run, whatever its checkers say. */
import { serviceOf } from '../core/faults/topology.ts';
import { type Death, deathsOf, programmingError } from '../core/measure/deaths.ts';
import { truncate } from '../core/measure/format.ts';
import { firstFaultAt, isDisturbed } from '../core/measure/phases.ts';
import type { Scenario } from '../core/model/target.ts';
import type { History } from '../core/model/types.ts';
import { invalid, type Verdict } from '../core/model/verdict.ts';

type Policy = Pick<Scenario, 'acceptedCrashes' | 'steps'>;

/** The crashes that no fault explains. They make the run inconclusive at best. */
export const crashesOf = (history: History, policy: Policy = {}): string[] => unexpected(history, policy).map(describe);

/** A failing verdict if a node of a user's service crashed before any fault. */
export function crashVerdicts(history: History, policy: Policy): readonly Verdict[] {
  const anomalies = (policy.acceptedCrashes === undefined ? [] : unexpected(history, policy))
    .filter(({ event }) => event.at < firstFaultAt(history))
    .map((death) => ({
      name: 'node-crashed',
      because: `Crash without any fault: ${describe(death).replace(/\.$/, '')}. If that is normal, add \`accept: { crashes: ['${serviceOf(death.event.node)}'] }\`.`,
      operations: [],
      at: death.event.at,
    }));
  return anomalies.slice(0, 1).map(({ because }) => invalid('crashes', anomalies, because));
}

function unexpected(history: History, { acceptedCrashes, steps }: Policy): readonly Death[] {
  // A restart policy allows exits after a fault, but a programming error between two faults may have nothing to do with them.
  const isSuspect = ({ event: { at, name = '' } }: Death): boolean =>
    programmingError.test(name) && !/fetch failed|terminated/.test(name) && !isDisturbed(history, { from: at, to: at });
  const isLegalRefusal = ({ event: { at, node } }: Death): boolean => {
    const before = { ...history, faults: history.faults.filter(({ from }) => from <= at) };
    return [steps?.mayRefuse?.(before), steps?.mayStayDown?.(before)].flat().includes(node);
  };
  return deathsOf(history)
    .filter((death) => death.of !== 'fault' || (acceptedCrashes !== undefined && isSuspect(death)))
    .filter(({ event: { node } }) => ![node, serviceOf(node)].some((name) => acceptedCrashes?.includes(name)))
    .filter((death) => !isLegalRefusal(death))
    .slice(0, 3);
}

/** Some systems log a whole stack trace in one line. The history keeps the full text. */
const describe = ({ event: { node, at, name }, fault }: Death): string =>
  `${node} crashed after ${(at / 1e9).toFixed(3)} s${fault === undefined ? '' : `, possibly because of ${fault.nemesis}`}: ${truncate(name ?? 'no reason given', 300)}`;

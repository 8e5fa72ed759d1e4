/** What the crashes of nodes mean for a run, whatever its checkers say. */
import { serviceOf } from '../core/faults/topology.ts';
import { type Death, deathsOf } from '../core/measure/deaths.ts';
import { truncate } from '../core/measure/format.ts';
import { firstFaultAt } from '../core/measure/phases.ts';
import type { Scenario } from '../core/model/target.ts';
import type { History } from '../core/model/types.ts';
import { invalid, type Verdict } from '../core/model/verdict.ts';

type Policy = Pick<Scenario, 'acceptedCrashes'>;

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

const unexpected = (history: History, { acceptedCrashes = [] }: Policy): readonly Death[] =>
  deathsOf(history)
    .filter(
      ({ of, event: { node } }) =>
        of !== 'fault' && ![node, serviceOf(node)].some((name) => acceptedCrashes.includes(name)),
    )
    .slice(0, 3);

/** Some systems log a whole stack trace in one line. The history keeps the full text. */
const describe = ({ event: { node, at, name }, fault }: Death): string =>
  `${node} crashed after ${(at / 1e9).toFixed(3)} s${fault === undefined ? '' : `, possibly because of ${fault.nemesis}`}: ${truncate(name ?? 'no reason given', 300)}`;

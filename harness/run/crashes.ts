/** What the crashes of nodes mean for a run, whatever its checkers say. */
import { forcedStopsIn, unexemptDeaths } from '../core/exemptions/exits.ts';
import { describeExit, identityOfCrash, isFatal, signatureOf } from '../core/exemptions/fatal-exits.ts';
import { serviceOf } from '../core/faults/topology.ts';
import { type Death, isRestarted } from '../core/measure/deaths.ts';
import { truncate } from '../core/measure/format.ts';
import { recoveryAnomalies } from '../core/measure/no-recovery.ts';
import { firstFaultAt } from '../core/measure/phases.ts';
import type { Scenario } from '../core/model/target.ts';
import type { History } from '../core/model/types.ts';
import { type Anomaly, invalid, measured, type Verdict, valid } from '../core/model/verdict.ts';
import { groupsOf } from '../core/util/groups.ts';

export interface CrashPolicy extends Partial<Pick<Scenario, 'acceptedCrashes' | 'steps' | 'checkers'>> {
  /** A test of points reports the crashes that follow its faults by itself. */
  readonly triesPoints?: boolean;
}

const name = 'crashes';
const maxListed = 3;
const noDisturbance = 'No recent fault had disturbed anything that it talks to.';

/** The crashes that are neither exempt nor a violation. They make the run inconclusive at best. */
export const crashesOf = (history: History, policy: CrashPolicy = {}): string[] =>
  unexemptDeaths(history, policy)
    .filter((death) => !isViolation(death, history, policy))
    .slice(0, maxListed)
    .map((death) =>
      policy.triesPoints && isOrdinaryRestart(death) ? withHint(describe(death), death) : describe(death),
    );

const isOrdinaryRestart = ({ event, of }: Death): boolean => of === 'bug' && isRestarted(event) && !isFatal(event);

const withHint = (text: string, death: Death): string =>
  `${text.replace(/\.$/, '')}. ${noDisturbance} ${howToAccept(death)}`;

const howToAccept = ({ event }: Death): string =>
  `If that is normal, add \`accept: { crashes: ['${serviceOf(event.node)}'] }\``;

/** A failing verdict if a node of a user's service has crashed, and no other checker reports that. */
export function crashVerdicts(history: History, policy: CrashPolicy): readonly Verdict[] {
  const violations = unexemptDeaths(history, policy).filter((death) => isViolation(death, history, policy));
  if (violations.length === 0) return [];
  const hasChecker = policy.checkers?.some((checker) => checker.name === name) === true;
  const finalExits = recoveryAnomalies(history).map(({ signature }) => signature);
  const isReported = ({ event }: Death): boolean =>
    event.at >= firstFaultAt(history) && (hasChecker || finalExits.includes(signatureOf(event)));
  const anomalies = groupsOf(
    violations.filter((death) => !isReported(death)),
    ({ event }) => `${event.node} ${signatureOf(event)}`,
  ).map(([first]) => anomalyOf(first, history));
  return anomalies.slice(0, 1).map(({ because }) => invalid(name, anomalies, because));
}

export function withForcedStops(verdicts: readonly Verdict[], history: History): readonly Verdict[] {
  const clauses = forcedStopsIn(history);
  if (clauses.length === 0 || verdicts.every(({ abstained }) => abstained)) return verdicts;
  return [...verdicts, measured(valid('stops', `${clauses.join('; ')}.`))];
}

function isViolation({ event, of }: Death, history: History, policy: CrashPolicy): boolean {
  if (policy.acceptedCrashes === undefined) return false;
  if (event.at < firstFaultAt(history)) return true;
  return of === 'bug' && !policy.triesPoints;
}

function anomalyOf(death: Death, history: History): Anomaly {
  const { event } = death;
  const isAfterFault = event.at >= firstFaultAt(history);
  const title = isAfterFault ? 'Crash' : 'Crash without any fault';
  const whyNotExempt = isAfterFault && isOrdinaryRestart(death) ? `${noDisturbance} ` : '';
  return {
    name: 'node-crashed',
    because: `${title}: ${describe(death).replace(/\.$/, '')}. ${whyNotExempt}${howToAccept(death)}.`,
    operations: [],
    at: event.at,
    ...identityOfCrash(signatureOf(event)),
  };
}

/** Some systems log a whole stack trace in one line. The history keeps the full text. */
const describe = ({ event, fault }: Death): string =>
  `${event.node} crashed after ${(event.at / 1e9).toFixed(3)} s${fault === undefined ? '' : `, possibly because of ${fault.nemesis}`}: ${truncate(describeExit(event), 300)}`;

import {
  addExemptions,
  countExemptions,
  type ExemptionCounts,
  notedExemptions,
} from '../../core/exemptions/exemptions.ts';
import { exemptionsOfExits } from '../../core/exemptions/exits.ts';
import { doubtsIn, withCaveats } from '../../core/faults/caveats.ts';
import { faultPairsOf } from '../../core/faults/fault-model.ts';
import {
  describeClientError,
  describeMalfunction,
  describeUnsimulated,
  excludingMalfunction,
  firstMalfunction,
} from '../../core/faults/malfunction.ts';
import { withStandIns } from '../../core/faults/stand-ins.ts';
import { whyNoTraffic } from '../../core/faults/traffic.ts';
import { isApplication } from '../../core/measure/application.ts';
import { gapsOf } from '../../core/measure/coverage.ts';
import { earlyEndOf } from '../../core/measure/early-end.ts';
import { withEpisodes } from '../../core/measure/episodes.ts';
import { successShare } from '../../core/measure/serving.ts';
import { type RunResult, validityOf } from '../../core/model/finding.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import type { History, NodeId } from '../../core/model/types.ts';
import { type Checker, unknown, type Verdict } from '../../core/model/verdict.ts';
import { selfCheckVerdicts } from '../../core/self-checks/verdicts.ts';
import { checkedPart } from '../../core/test/points.ts';
import { addWitnesses, witnessesIn } from '../../core/test/witnesses.ts';
import { defined } from '../../core/util/defined.ts';
import { errorMessage, HarnessError } from '../../core/util/errors.ts';
import { crashesOf, crashVerdicts, withForcedStops } from '../crashes.ts';
import type { RunConfig } from '../run-config.ts';
import { withBlockedConnections } from '../vacuity/blocked-connections.ts';
import { whyTooLittle } from '../vacuity/too-little.ts';
import {
  refuseUnknownRoute,
  refuseUnreachable,
  servingVerdicts,
  vacuityOf,
  whyNoFault,
  withCoverage,
  withSubstitutions,
  withUnknownHosts,
} from '../vacuity/vacuity.ts';
import { costsIn } from './costs.ts';
import { readLogLines } from './log-lines.ts';
import type { PerformedRun } from './perform.ts';
import type { PreparedRun } from './prepare.ts';

/** @throws HarnessError if the history shows a mistake in the user's config */
export function check(
  run: PreparedRun,
  performed: PerformedRun,
  cleanupErrors: readonly string[],
): Omit<RunResult, 'milliseconds'> {
  const { config, workload, checkers, roles, clientNodes } = run;
  const { target, scenario, settings, script, seed } = config;
  const { history, inconclusiveReasons, interrupted, stoppedAt, isExhausted = false } = performed;
  if (isSystem(target)) refuseUnreachable(history);
  if (script === undefined) refuseUnknownRoute(workload, history);

  const decisive = config.driver === undefined ? history : checkedPart(history);
  const checked = checkHistory(decisive, checkers, config);

  const problems = [...inconclusiveReasons, ...crashesOf(decisive, crashPolicyOf(config)), ...cleanupErrors];
  problems.push(...doubtsIn(history));
  const clientError = describeClientError(decisive);
  if (clientError !== undefined) problems.unshift(clientError);
  const malfunction = firstMalfunction(decisive);
  if (malfunction !== undefined) problems.unshift(describeMalfunction(malfunction));
  const unsimulated = describeUnsimulated(decisive);
  const undecided = checked.verdicts.find(({ valid }) => valid === 'unknown');
  // It is reported as a problem, so that the test is inconclusive even if most seeds pass.
  if (unsimulated !== undefined && undecided !== undefined)
    problems.unshift(
      `${unsimulated}, so check this with \`-w docker\`, or list under \`ignore\` in \`programs\` what the service works without: ${undecided.summary}`,
    );
  const { noFault, gaps } = untestedIn(history, config, clientNodes);
  const endedEarly = interrupted || stoppedAt !== undefined;
  const tooLittle = noFault ?? (endedEarly ? undefined : whyTooLittle(config, { history, ...checked, isExhausted }));
  const vacuous =
    problems.length + gaps.length === 0
      ? vacuityOf(checked.verdicts, tooLittle, {
          isApplication: isApplication(history),
          isService: scenario.acceptedCrashes !== undefined,
        })
      : undefined;
  const warnings = [...problems, ...gaps, ...(tooLittle === undefined ? [] : [tooLittle])];

  const hasFailed = checked.anomalies.length > 0 && script === undefined;
  const earlyEnd = hasFailed ? earlyEndOf(history, scenario, stoppedAt !== undefined) : undefined;
  const witnesses = addWitnesses([...witnessesIn(history), ...checked.verdicts.flatMap((one) => one.witnesses ?? [])]);
  const doubtsOfHost = (performed.doubtsOfHost ?? 0) + cleanupErrors.length;
  const { world, hash, trail, sabotaged } = performed;
  return {
    seed,
    variant: settings,
    ...checked,
    valid: validityOf(checked.verdicts, warnings),
    operations: history.operations.length,
    faults: history.faults.filter(({ skipped }) => skipped === undefined).length,
    doubts: warnings,
    ...(doubtsOfHost > 0 && { doubtsOfHost }),
    ...defined({ vacuous, stoppedAt, hash, sabotaged, served: successShare(history) }),
    ...defined({ earlyEnd, continuation: config.changed?.continuation }),
    ...defined({ exemptions: exemptionsIn(decisive, checked.verdicts, config) }),
    ...(witnesses.length > 0 && { witnesses: witnesses.map((one) => ({ ...one, seen: Math.min(1, one.seen) })) }),
    ...costsIn(history, checked.verdicts, run),
    ...(trail.length === 0 ? {} : { marks: [...new Set(trail)].sort() }),
    ...(world === 'sim' && !isSystem(target) ? { faultPairs: faultPairsOf(history, roles) } : {}),
  };
}

/** Each adds to the verdicts what the history says of the run's circumstances. */
const additions = [
  withStandIns,
  withForcedStops,
  withBlockedConnections,
  withUnknownHosts,
  withSubstitutions,
  withCaveats,
];

/** Runs the checkers. A checker that throws is inconclusive, but a mistake in an invariant is an error. */
function checkHistory(
  history: History,
  checkers: readonly Checker[],
  config: RunConfig,
): Pick<RunResult, 'verdicts' | 'anomalies'> {
  const { target, scenario, test, driver, logs } = config;
  let mistake: HarnessError | undefined;
  const verdicts = excludingMalfunction(history, (part) => [
    // A driver says by itself why it has sent nothing.
    ...(driver !== undefined && part.operations.length === 0
      ? crashVerdicts(part, crashPolicyOf(config))
      : servingVerdicts(part, isSystem(target), crashPolicyOf(config))),
    ...selfCheckVerdicts(part),
    ...checkers.map((checker): Verdict => {
      try {
        return checker.check(part);
      } catch (error) {
        if (error instanceof HarnessError && part === history && isApplication(history)) mistake ??= error;
        return unknown(checker.name, `the checker threw: ${errorMessage(error)}`);
      }
    }),
  ]);
  const names = new Set(verdicts.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)));
  if (mistake !== undefined && names.size === 0) throw mistake;
  const placed = scenario.steps?.hasEpisodes ? withEpisodes(verdicts, history, () => readLogLines(logs)) : verdicts;
  const all = scenario.checkCoverage === true ? withCoverage(placed, history) : placed;
  return {
    verdicts: additions.reduce((sum, add) => add(sum, history), all),
    anomalies: [...names].sort(),
    ...test?.observe?.(history),
  };
}

const crashPolicyOf = ({ scenario, driver }: RunConfig) => ({ ...scenario, triesPoints: driver !== undefined });

function exemptionsIn(
  history: History,
  verdicts: readonly Verdict[],
  { scenario }: RunConfig,
): ExemptionCounts | undefined {
  // Only a user's service has this list.
  if (scenario.acceptedCrashes === undefined) return undefined;
  const uses = [...exemptionsOfExits(history, scenario), ...notedExemptions(history)];
  return addExemptions([countExemptions(uses), ...verdicts.map(({ exemptions }) => exemptions)]);
}

/** Why no fault had an effect, and what else the run failed to test. */
function untestedIn(history: History, config: RunConfig, clientNodes: readonly NodeId[]) {
  const { target, scenario, script, schedule = scenario.faults } = config;
  // In a script, the load faults are already part of the operations.
  const expectsFaults = script === undefined && schedule.length > 0;
  const isReal = isSystem(target);
  return {
    noFault: expectsFaults ? (whyNoFault(history) ?? whyNoTraffic(history, { isSystem: isReal })) : undefined,
    gaps: scenario.checkCoverage === true && script === undefined ? gapsOf(history, clientNodes) : [],
  };
}

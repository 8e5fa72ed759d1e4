/** Turns the plan of a scenario into a test: its steps, the contract's model, and the recovery at its end. */

import type { CostView } from '#harness/core/costs/model';
import { damagedNodes } from '#harness/core/measure/deaths';
import { situationWith } from '#harness/core/measure/situation';
import { milliseconds, seconds } from '#harness/core/model/define';
import { onlyReads } from '#harness/core/model/effects';
import type { RecoveryControls } from '#harness/core/model/steps';
import type { Scenario } from '#harness/core/model/target';
import type { History, NodeId } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { defined } from '#harness/core/util/defined';
import type { ContractService } from '#harness/service/contracts/contract';
import { moveDescriptions, smallerMoves } from '#workloads/search/moves';
import { type ContractDefinition, functionNameOf, type Given, type Plan } from '../definition.ts';
import { damagedMinority, withoutToleratedDamage } from '../minority.ts';
import { usableResults } from '../perform.ts';
import { recovered, refusingNodes, servesAfterRounds, settlesAfterRounds } from '../recovery.ts';
import { onBusyHost } from '../time/busy-host.ts';
import { triesCandidates, withValidProposal } from '../unpromised.ts';
import { measuredPromises, soughtEvidence } from './evidence.ts';
import { proving } from './proofs.ts';

export function scenarioOf<Promises extends object>(
  definition: ContractDefinition<Promises>,
  given: Given<Promises>,
  plan: Plan,
  workload: string,
  realTimeNeed?: string,
): Scenario {
  const { service, promises } = given;
  const { scenario: own, hasLeads } = service;
  const {
    workload: load,
    adapt: _,
    adaptRule = (rule) => rule,
    nemeses = [],
    steps,
    isOpenEnded,
    hasEpisodes,
    shows = [],
    mustMeasure = [],
    needsAnswer,
    ...tuning
  } = plan;
  const isLibrary = definition.patterns.some((pattern) => 'hasSequences' in pattern);
  // What a library promises about times and order does not hold amid the faults of the search, which checks only what it shows.
  const checksAll = !(isLibrary && hasEpisodes);
  const rules = definition.model(given).filter(({ name }) => checksAll || shows.includes(name));
  const model = rules
    .map((rule) => withValidProposal(proving(adaptRule(onBusyHost(rule))), definition, given))
    .map((rule) => (shows.includes(rule.name) ? rule : unprinted(rule)));
  const timesOutages = rules.some(({ name }) => name === 'majority');
  const mayRefuse = (history: History): readonly NodeId[] => (definition.mayRefuse ?? refusingNodes)(history, promises);
  const recover = (controls: RecoveryControls): Promise<void> => definition.recover(controls, given);
  const situation = situationWith((history) => [
    ...soughtEvidence(history, needsAnswer),
    ...measuredPromises(history, rules, promises, mustMeasure),
  ]);
  return {
    concurrency: 1,
    rate: 1,
    settle: 0,
    observeEvery: hasLeads ? milliseconds(100) : seconds(1),
    recoverWithin: own.recoverWithin ?? Math.max(seconds(60), plan.duration),
    failover: true,
    // Steps that send every operation say themselves which ones had to succeed.
    ...(load === undefined && { leastSuccess: 0 }),
    ...defined({ nodes: own.nodes }),
    ...tuning,
    duration: Math.ceil(plan.duration),
    workload,
    faults: [],
    costs: !isLibrary && costViewOf(definition),
    steps: {
      nemeses,
      run: steps,
      recover,
      mayRefuse,
      mayStayDown: (history) => damagedMinority(history, promises),
      rules,
      waitsLong: isLibrary && !hasEpisodes,
      ...defined({ isOpenEnded, hasEpisodes, realTimeNeed }),
      ...(hasEpisodes && { smallerMoves }),
      ...(hasEpisodes && !isLibrary && { moveDescriptions }),
    },
    checkers: [
      situationBeside(situation, service, definition.mechanism),
      usableResults((history) => damagedNodes(withoutToleratedDamage(history, promises)).length > 0),
      ...model,
      ...(definition.candidates === undefined || !checksAll ? [] : [triesCandidates(definition, given, adaptRule)]),
      recovered,
      ...(hasEpisodes && !isLibrary && !timesOutages ? [servesAfterRounds(mayRefuse)] : []),
      ...(hasEpisodes && !isLibrary ? [settlesAfterRounds] : []),
      ...own.checkers,
    ],
    acceptedCrashes: own.acceptedCrashes ?? [],
  };
}

function costViewOf<Promises>({ operations, costs = {} }: ContractDefinition<Promises>): CostView {
  const { probes = [], ...view } = costs;
  return {
    ...view,
    accessOf(operation) {
      const rule = operations[operation.action];
      if (rule?.isStream || probes.includes(operation.action)) return undefined;
      // A scenario may have actions of its own, which it turns into the user's operations.
      return (rule === undefined ? onlyReads({}, operation) : rule.isRead) ? 'read' : 'write';
    },
  };
}

const unprinted = (rule: Checker): Checker => ({
  ...rule,
  check(history) {
    const { measured: _, ...verdict } = rule.check(history);
    return verdict;
  },
});

/** These two hold calls back, so another contract's steps may not get their load through. */
function situationBeside(situation: Checker, { contracts }: ContractService, own: string): Checker {
  const other = contracts.find(({ mechanism }) => mechanism !== own && ['rate-limit', 'batch'].includes(mechanism));
  if (other === undefined) return situation;
  const advice = `test \`${functionNameOf(own)}\` in a second service that has it turned off`;
  const hint = `\`${functionNameOf(other.mechanism)}\` may have held back the calls: ${advice}`;
  return {
    ...situation,
    check(history) {
      const verdict = situation.check(history);
      return verdict.valid === 'unknown' ? { ...verdict, summary: `${verdict.summary}. ${hint}` } : verdict;
    },
  };
}

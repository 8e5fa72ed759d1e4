/** One run of a search, and what it adds to the totals. */

import { forcedStopsIn } from '../../core/exemptions/exits.ts';
import { caveatsIn } from '../../core/faults/caveats.ts';
import { clientErrorNote, malfunctionNote, stoppedNote, unsimulatedNote } from '../../core/faults/malfunction.ts';
import { episodesOf } from '../../core/measure/episodes.ts';
import { isOk } from '../../core/measure/outcomes.ts';
import { disturbingFaults } from '../../core/measure/phases.ts';
import { goalsIn, whyNoSituation } from '../../core/measure/situation.ts';
import { type RunResult, whyInconclusive } from '../../core/model/finding.ts';
import { hookFault } from '../../core/model/steps.ts';
import type { History } from '../../core/model/types.ts';
import { untestedOf } from '../../core/model/verdict.ts';
import { addCoverage, searchCoverageOf } from '../../core/search/coverage.ts';
import type { TimeSpent } from '../../core/search/time-spent.ts';
import { noTrials, type TrialTotals } from '../../core/search/trials.ts';
import { coverageOfAssertions } from '../../core/self-checks/verdicts.ts';
import type { Concern } from '../../core/test/outcome.ts';
import { defined } from '../../core/util/defined.ts';
import { seedText } from '../../core/util/random.ts';
import type { Execution } from '../workers/first-execution.ts';

export interface Trial extends Execution {
  readonly totals: TrialTotals;
  /** Its kinds of round and of fault, which tell roughly what it did. */
  readonly moves?: string;
  /** How a second execution has differed, although both have passed. */
  readonly differs?: string;
}

export const trialOf = (run: RunResult, history: History, time?: TimeSpent): Trial => ({
  run,
  totals: { ...totalsOf(run, history), ...defined({ time }) },
  moves: [...new Set([...nemesesIn(history), ...episodesOf(history).map(({ kind }) => kind)])].sort().join(),
});

/** A trial without a verdict adds nothing to the coverage, and may have hidden a violation. */
export const lostTrial = (seed: number, why: string): TrialTotals => ({
  ...noTrials,
  trials: 1,
  inconclusive: 1,
  whyInconclusive: why,
  doubt: doubtOf(seed, why),
});

const doubtOf = (seed: number, why: string): Concern => ({
  kind: 'no-evidence',
  because: `the trial with seed ${seedText(seed)} had no verdict: ${why}`,
});

function totalsOf(run: RunResult, history: History): TrialTotals {
  if (run.valid === 'unknown') return { ...lostTrial(run.seed, whyInconclusive(run)), simulated: history.endedAt };
  const sought = { ...noTrials.coverage, goals: goalsIn(run.verdicts), remarks: forcedStopsIn(history) };
  const caveats = caveatsIn(history);
  const untested = untestedOf(run.verdicts).filter((gap) => !caveats.includes(gap));
  const unfinished = whyPartlyUndecided(run, history);
  return {
    ...noTrials,
    trials: 1,
    simulated: history.endedAt,
    failed: Number(run.valid === 'invalid'),
    successes: history.operations.filter(isOk).length,
    nemeses: run.earlyEnd?.isBeforeFaults ? [] : nemesesIn(history),
    untested: run.earlyEnd ? [`a run was cut short (${run.earlyEnd.because})`] : untested,
    coverage: [sought, coverageOfAssertions(history)].reduce(
      addCoverage,
      searchCoverageOf(history) ?? noTrials.coverage,
    ),
    ...(caveats.length > 0 && { caveats }),
    ...(unfinished !== undefined && { doubt: doubtOf(run.seed, unfinished) }),
  };
}

export const nemesesIn = (history: History): string[] =>
  [...new Set(disturbingFaults(history).map(({ nemesis }) => nemesis))].filter((name) => name !== hookFault);

/** A known violation must not hide that its trial was stopped, or that a later violation was not counted. */
function whyPartlyUndecided({ verdicts }: RunResult, history: History): string | undefined {
  const notes = [stoppedNote, malfunctionNote, unsimulatedNote, clientErrorNote];
  if (!history.events.some(({ kind, name = '' }) => kind === 'note' && notes.includes(name))) return undefined;
  return verdicts.find((one) => one.valid === 'unknown' && whyNoSituation([one]) === undefined)?.summary;
}

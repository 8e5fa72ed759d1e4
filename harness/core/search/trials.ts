/** Adds up the trials of a search, and decides whether they are enough for a pass. */

import { mergeCaveats } from '../faults/caveats.ts';
import { counted, formatCount, formatDuration, percent } from '../measure/format.ts';
import type { Nanos } from '../model/types.ts';
import { type Concern, concernsOf } from '../test/decide.ts';
import { defined } from '../util/defined.ts';
import { describeCoverage } from './count-labels.ts';
import { addCoverage, missedGoals, type SearchCoverage } from './coverage.ts';
import { concernsOfSteps, describeStepCounts } from './step-counts.ts';
import { addTimeSpent, type TimeSpent } from './time-spent.ts';

/** The totals of any number of trials. Nothing is kept per trial, so a long search needs no more memory. */
export interface TrialTotals {
  readonly trials: number;
  readonly failed: number;
  readonly inconclusive: number;
  /** The reason of the first inconclusive trial. */
  readonly whyInconclusive?: string;
  /** Names the first trial that may have hidden a violation. */
  readonly doubt?: Concern;
  /** The operations that succeeded in the trials with a verdict. */
  readonly successes: number;
  /** The nemeses that those trials injected. */
  readonly nemeses: readonly string[];
  /** What even the most complete of those trials left untested. */
  readonly untested?: readonly string[];
  /** The caveats of any trial, which no other trial makes up for. */
  readonly caveats?: readonly string[];
  /** The length of all histories, on their own clocks. */
  readonly simulated: Nanos;
  readonly coverage: SearchCoverage;
  /** Only of a search in the simulator. */
  readonly time?: TimeSpent;
}

export interface SearchTotals extends TrialTotals {
  /** The real time of the trials, without shrinking. */
  readonly milliseconds: number;
  /** What a pass needs at least. `share` is that of the operations that succeed. */
  readonly needs: { readonly successes: number; readonly fault: boolean; readonly share?: number };
  /** Set if the trials played the steps of a stored run, which had these nemeses. */
  readonly storedNemeses?: readonly string[];
  /** One series for each shard, because their distinct crash sites and functions cannot be added up. Absent in older results. */
  readonly growth?: readonly (readonly GrowthSample[])[];
}

/** The totals of a search at one time. */
export interface GrowthSample {
  /** The real time since the search began. */
  readonly milliseconds: number;
  readonly trials: number;
  /** The distinct crash sites that were waited for. */
  readonly sites: number;
  /** The functions of the servers that were reached, with each instance of a generic one. Absent if they are not measured. */
  readonly functions?: number;
}

export const noTrials: TrialTotals = {
  trials: 0,
  failed: 0,
  inconclusive: 0,
  successes: 0,
  nemeses: [],
  simulated: 0,
  coverage: { counts: {}, goals: [], remarks: [] },
};

export function addTrials(a: TrialTotals, b: TrialTotals): TrialTotals {
  const [untested] = [a.untested, b.untested].filter((gaps) => gaps !== undefined).sort((x, y) => x.length - y.length);
  const caveats = mergeCaveats([...(a.caveats ?? []), ...(b.caveats ?? [])]);
  return {
    trials: a.trials + b.trials,
    failed: a.failed + b.failed,
    inconclusive: a.inconclusive + b.inconclusive,
    successes: a.successes + b.successes,
    nemeses: [...new Set([...a.nemeses, ...b.nemeses])].sort(),
    simulated: a.simulated + b.simulated,
    coverage: addCoverage(a.coverage, b.coverage),
    ...defined({ whyInconclusive: a.whyInconclusive ?? b.whyInconclusive, doubt: a.doubt ?? b.doubt, untested }),
    ...defined({ time: addTimeSpent(a.time, b.time) }),
    ...(caveats.length > 0 && { caveats }),
  };
}

/** Lists what keeps a search without a new violation from being a plain pass. */
export function concernsOfSearch(search: SearchTotals): Concern[] {
  const { coverage, nemeses, storedNemeses, untested = [], caveats = [] } = search;
  const lack = whyNoEvidence(search);
  if (lack !== undefined) return [{ kind: 'no-evidence', because: lack }];
  // Stored steps need to cover only what they covered before.
  const uninjected = (storedNemeses ?? []).filter((name) => !nemeses.includes(name));
  const missed = storedNemeses === undefined ? missedGoals(coverage) : [];
  return [
    ...concernsOf(
      'no-witness',
      uninjected.map((name) => `${name} was never injected`),
    ),
    ...concernsOfSteps(coverage),
    ...concernsOf('not-tried', [...missed, ...untested, ...caveats]),
  ];
}

/** No trial is outvoted: one without a verdict may have met the only bug. */
function whyNoEvidence(search: SearchTotals): string | undefined {
  const { trials, inconclusive, doubt, successes, nemeses, needs, coverage } = search;
  if (trials === 0) return 'no trial was finished';
  if (inconclusive > 0) return inconclusiveText(search);
  if (doubt !== undefined) return doubt.because;
  if (needs.fault && nemeses.length === 0) return `no fault was injected in ${counted(trials, 'trial')}`;
  const total = `only ${counted(successes, 'operation')} succeeded in ${counted(trials, 'trial')}`;
  if (successes < needs.successes) return `${total} (minimum: ${needs.successes})`;
  const { share = 0 } = needs;
  const attempts = successes + (coverage.counts.operations?.failed ?? 0);
  return successes < share * attempts ? `${total} (minimum: ${percent(share)} of ${formatCount(attempts)})` : undefined;
}

export const inconclusiveText = ({ inconclusive, trials, whyInconclusive }: TrialTotals): string =>
  `${formatCount(inconclusive)} of ${counted(trials, 'trial')} had no verdict (first: ${whyInconclusive})`;

/** "0 of 310 trials failed in 3 min" */
export const describeTrials = ({ failed, trials, milliseconds }: SearchTotals): string =>
  `${formatCount(failed)} of ${counted(trials, 'trial')} failed in ${formatDuration(milliseconds * 1e6)}`;

/** "0 of 310 trials failed in 3 min; rounds: …" */
export function describeSearch(search: SearchTotals): string {
  const { inconclusive, coverage } = search;
  const clauses = [
    describeTrials(search),
    ...describeStepCounts(coverage),
    inconclusive > 0 ? inconclusiveText(search) : '',
    describeCoverage(coverage),
  ];
  return clauses.filter((clause) => clause !== '').join('; ');
}

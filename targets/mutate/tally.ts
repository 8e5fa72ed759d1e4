/** Combines the runs of one mutant into its outcome. */

import { defined } from '../../harness/core/util/defined.ts';
import type { Detection, MutantResult, MutantRun } from './results.ts';

/** A run, with its hash and number of events without any mutant. */
export interface KnownRun extends MutantRun {
  readonly hash: string;
  readonly events: number;
}

export type Outcome = Pick<MutantResult, 'status' | 'detectedBy' | 'run' | 'because' | 'runs' | 'differed'>;

/** The result of one run with a mutant. */
export interface Trial {
  readonly result: Exclude<Detection, 'unclassified'> | 'passed' | 'error';
  readonly because?: string;
  /** The run differed from the same run without the mutant. */
  readonly differs: boolean;
}

export interface Tally {
  /** Returns true if no more runs are needed. `known` is undefined if the mutant failed before its first run. */
  add(known: MutantRun | undefined, trial: Trial): boolean;
  outcome(): Outcome;
}

/** Stop when a scenario has this many more inconclusive runs than passing ones. */
const maxExcess = 3;

/** The trial with the highest rank decides the outcome, and the earliest among equals. */
const ranks: Readonly<Record<Trial['result'], number>> = {
  passed: 0,
  inconclusive: 1,
  hang: 2,
  aborted: 2,
  crash: 2,
  'white-box': 2,
  'client-checker': 3,
  error: 4,
};

export function createTally(): Tally {
  let decisive: { readonly known: MutantRun | undefined; readonly trial: Trial } | undefined;
  let runs = 0;
  let differed = 0;
  /** Inconclusive runs minus passing runs, by scenario. */
  const excess = new Map<string, number>();
  return {
    add(known, trial) {
      const { result, differs } = trial;
      runs++;
      if (differs) differed++;
      const isEvidence = result !== 'passed' || differs;
      if (isEvidence && (decisive === undefined || ranks[result] > ranks[decisive.trial.result]))
        decisive = { known, trial };
      // A white-box check fires before clients are affected, so a later run may still show the bug to a client.
      if (result === 'white-box') return false;
      if (result !== 'passed' && result !== 'inconclusive') return true;
      const scenario = `${known?.pattern} ${known?.flaw}`;
      const count = (excess.get(scenario) ?? 0) + (result === 'inconclusive' ? 1 : -1);
      excess.set(scenario, count);
      return count >= maxExcess;
    },
    outcome() {
      if (decisive === undefined) return { status: 'survived', runs, differed };
      const { known, trial } = decisive;
      const isMostlyInconclusive = [...excess.values()].some((count) => count > 0);
      const run = known && { pattern: known.pattern, flaw: known.flaw, seed: known.seed };
      return { ...statusOf(trial, isMostlyInconclusive), ...defined({ run, because: trial.because }), runs, differed };
    },
  };
}

function statusOf({ result }: Trial, isMostlyInconclusive: boolean): Pick<Outcome, 'status' | 'detectedBy'> {
  switch (result) {
    case 'passed':
      return { status: 'survived' };
    case 'error':
      return { status: 'error' };
    case 'inconclusive':
      return isMostlyInconclusive ? { status: 'unjudged', detectedBy: result } : { status: 'unknown' };
    default:
      return { status: result === 'hang' ? 'timed-out' : 'convicted', detectedBy: result };
  }
}

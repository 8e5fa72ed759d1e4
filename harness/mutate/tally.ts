/** Combines the runs of one mutant into its outcome. */
import type { MutantRun, MutantStatus } from '../core/model/mutants.ts';
import type { FullRunResult } from '../run/run.ts';

/** A run, with its hash and number of events without any mutant. */
export interface KnownRun extends MutantRun {
  readonly hash: string;
  readonly events: number;
}

export interface Outcome {
  readonly status: Extract<MutantStatus, 'convicted' | 'timed-out' | 'unjudged' | 'unknown' | 'survived'>;
  /** The run that decided the outcome or, for a survivor, the first run that differed. */
  readonly run?: MutantRun;
  readonly because?: string;
  readonly runs: number;
  readonly differed: number;
}

export interface Tally {
  /** Returns true if no more runs are needed. */
  add(known: KnownRun, result: Pick<FullRunResult, 'valid' | 'hash' | 'verdicts' | 'doubts'>): boolean;
  /** Records a run that threw an error. */
  abort(known: KnownRun | undefined, status: 'convicted' | 'timed-out', because: string): void;
  outcome(): Outcome;
}

/** Stop when a scenario has this many more inconclusive runs than passing ones. */
const maxExcess = 3;

export function createTally(): Tally {
  let outcome: Outcome = { status: 'survived', runs: 0, differed: 0 };
  /** Inconclusive runs minus passing runs, by scenario. */
  const excess = new Map<string, number>();
  const settle = (known: KnownRun | undefined, differs: boolean, status: Outcome['status'], because?: string): void => {
    const { runs, differed, ...before } = outcome;
    const isNewEvidence = status !== 'survived' || (differs && differed === 0);
    outcome = {
      ...(isNewEvidence ? { status, ...(known === undefined ? {} : { run: namesOf(known) }) } : before),
      ...(isNewEvidence && because !== undefined ? { because } : {}),
      runs: runs + 1,
      differed: differed + (differs ? 1 : 0),
    };
  };
  return {
    add(known, result) {
      const { valid, hash } = result;
      const differs = hash !== known.hash;
      if (valid === 'invalid') {
        settle(known, differs, 'convicted', reasonOf(result));
        return true;
      }
      const scenario = `${known.pattern} ${known.flaw}`;
      const count = (excess.get(scenario) ?? 0) + (valid === 'unknown' ? 1 : -1);
      excess.set(scenario, count);
      const isFirstInconclusive = valid === 'unknown' && outcome.status === 'survived';
      if (isFirstInconclusive) settle(known, differs, 'unknown', reasonOf(result));
      else if (outcome.status === 'survived') settle(known, differs, 'survived');
      else outcome = { ...outcome, runs: outcome.runs + 1, differed: outcome.differed + (differs ? 1 : 0) };
      return count >= maxExcess;
    },
    abort: (known, status, because) => settle(known, true, status, because),
    outcome: () =>
      outcome.status === 'unknown' && [...excess.values()].some((count) => count > 0)
        ? { ...outcome, status: 'unjudged' }
        : outcome,
  };
}

const namesOf = ({ pattern, flaw, seed }: MutantRun): MutantRun => ({ pattern, flaw, seed });

/** The checker and anomalies of a failed run, or the reason why a run is inconclusive. */
export function reasonOf({ valid, verdicts, doubts }: Pick<FullRunResult, 'valid' | 'verdicts' | 'doubts'>): string {
  const worst = verdicts.find((verdict) => verdict.valid === valid);
  if (valid !== 'invalid') return doubts[0] ?? worst?.summary ?? '';
  const names = new Set(worst?.anomalies.map(({ name }) => name));
  return `${worst?.checker}: ${[...names].join(', ')}`;
}

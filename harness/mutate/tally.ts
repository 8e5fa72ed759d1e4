/** What the runs of one mutant come to, from the first that reaches it until one settles the matter. */
import type { MutantRun, MutantStatus } from '../core/model/mutants.ts';
import type { FullRunResult } from '../run/run.ts';

/** A run as it was without the mutant. */
export interface KnownRun extends MutantRun {
  readonly hash: string;
  readonly events: number;
}

export interface Outcome {
  readonly status: Extract<MutantStatus, 'convicted' | 'timed-out' | 'unjudged' | 'unknown' | 'survived'>;
  /** The run that settled it; of a survivor the first that went otherwise. */
  readonly run?: MutantRun;
  readonly because?: string;
  readonly runs: number;
  readonly differed: number;
}

export interface Tally {
  /** True when it is settled. */
  add(known: KnownRun, result: Pick<FullRunResult, 'valid' | 'hash' | 'verdicts' | 'doubts'>): boolean;
  /** The run did not end as a run does. */
  broke(known: KnownRun | undefined, status: 'convicted' | 'timed-out', because: string): void;
  outcome(): Outcome;
}

/** After so many runs of a scenario of which none could be judged, the others will not be either. */
const enough = 3;

export function createTally(): Tally {
  let outcome: Outcome = { status: 'survived', runs: 0, differed: 0 };
  /** By scenario: by how many those that could not be judged outnumber the others. */
  const excess = new Map<string, number>();
  const settle = (known: KnownRun | undefined, differs: boolean, status: Outcome['status'], because?: string): void => {
    const { runs, differed, ...before } = outcome;
    const isTelling = status !== 'survived' || (differs && differed === 0);
    outcome = {
      ...(isTelling ? { status, ...(known === undefined ? {} : { run: namesOf(known) }) } : before),
      ...(isTelling && because !== undefined ? { because } : {}),
      ...{ runs: runs + 1, differed: differed + (differs ? 1 : 0) },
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
      const more = (excess.get(scenario) ?? 0) + (valid === 'unknown' ? 1 : -1);
      excess.set(scenario, more);
      const isNews = valid === 'unknown' && outcome.status === 'survived';
      if (isNews) settle(known, differs, 'unknown', reasonOf(result));
      else if (outcome.status === 'survived') settle(known, differs, 'survived');
      else outcome = { ...outcome, runs: outcome.runs + 1, differed: outcome.differed + (differs ? 1 : 0) };
      return more >= enough;
    },
    broke: (known, status, because) => settle(known, true, status, because),
    outcome: () =>
      outcome.status === 'unknown' && [...excess.values()].some((more) => more > 0)
        ? { ...outcome, status: 'unjudged' }
        : outcome,
  };
}

const namesOf = ({ pattern, flaw, seed }: MutantRun): MutantRun => ({ pattern, flaw, seed });

/** Who convicted it and of what; or why it cannot be judged. */
export function reasonOf({ valid, verdicts, doubts }: Pick<FullRunResult, 'valid' | 'verdicts' | 'doubts'>): string {
  const worst = verdicts.find((verdict) => verdict.valid === valid);
  if (valid !== 'invalid') return doubts[0] ?? worst?.summary ?? '';
  const names = new Set(worst?.anomalies.map(({ name }) => name));
  return `${worst?.checker}: ${[...names].join(', ')}`;
}

/**
 * What became of the mutants of a target's node code: small changes, each of which a good test convicts. Plain data, for the terminal,
 * the report and the file that is stored.
 */

/** Lines and columns count from 1; the end is the place after the last character. */
export interface Place {
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

export interface Mutant {
  readonly id: string;
  /** As it is told: relative to where the person stands. */
  readonly file: string;
  readonly place: Place;
  /** Stryker's name of the change, such as `EqualityOperator`: comments use it. */
  readonly kind: string;
  /** The lines that it changes, and what stands there instead. */
  readonly before: readonly string[];
  readonly after: readonly string[];
}

export type MutantStatus =
  | 'convicted'
  /** It went on for ever, or used up the memory: nobody would miss that. */
  | 'timed-out'
  /** Most runs of some scenario could not be judged any more: `pitchpole run` ends with 2 of that. */
  | 'unjudged'
  /** No run convicted it, but some could not be judged. */
  | 'unknown'
  | 'survived'
  /** No run came by here. */
  | 'unreached'
  /** Marked beside the code as no change at all, with the reason. */
  | 'equal'
  /** The time was over before. */
  | 'untried';

/** The run that says most of it: the one that convicted it, or for one that was not convicted the first that reached it. */
export interface MutantRun {
  readonly pattern: string;
  readonly flaw: string;
  readonly seed: number;
}

export interface MutantResult extends Mutant {
  readonly status: MutantStatus;
  readonly run?: MutantRun;
  /** Who convicted it: checkers and anomalies; or why it is unknown, or equal. */
  readonly because?: string;
  /** How many runs it took or survived. */
  readonly runs: number;
  /** In how many of them anything happened that does not happen without it. */
  readonly differed: number;
}

export interface MutationResult {
  readonly pitchpole: string;
  readonly target: string;
  readonly baseSeed: number;
  readonly files: readonly string[];
  /** In the order in which they deserve a look. */
  readonly mutants: readonly MutantResult[];
  readonly milliseconds: number;
  /** The time was over, or somebody stopped it. */
  readonly unfinished?: boolean;
}

/** Whoever runs the patterns sees that something is wrong. */
export const isFound = ({ status }: Pick<MutantResult, 'status'>): boolean =>
  status === 'convicted' || status === 'timed-out' || status === 'unjudged';

const isMissed = ({ status }: MutantResult): boolean => status === 'survived' || status === 'unknown';

export interface Score {
  readonly found: number;
  readonly missed: number;
  /** Of those that were reached, tried and are not equal, in percent; undefined where there are none. */
  readonly percent: number | undefined;
}

export function scoreOf(mutants: readonly MutantResult[]): Score {
  const found = mutants.filter(isFound).length;
  const missed = mutants.filter(isMissed).length;
  const all = found + missed;
  return { found, missed, percent: all === 0 ? undefined : (100 * found) / all };
}

/**
 * Those first that change what happens, and that no check minds: there a promise has no check. Then those that leave runs nobody can
 * judge, then what no run came by. Last of the survivors come those that changed nothing in any run: equal code, mostly.
 */
export function inOrderOfInterest(mutants: readonly MutantResult[]): MutantResult[] {
  return mutants.toSorted(
    (a, b) =>
      rank(a) - rank(b) ||
      b.differed / Math.max(1, b.runs) - a.differed / Math.max(1, a.runs) ||
      (a.file < b.file ? -1 : a.file > b.file ? 1 : 0) ||
      a.place.line - b.place.line ||
      a.place.column - b.place.column,
  );
}

function rank({ status, differed }: MutantResult): number {
  if (status === 'survived') return differed > 0 ? 0 : 3;
  return { unknown: 1, unreached: 2, untried: 4, equal: 5, unjudged: 6, 'timed-out': 7, convicted: 8 }[status];
}

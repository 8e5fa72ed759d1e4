/** The results of mutation testing, as plain data for the terminal, the HTML report and the stored JSON file. */

/** A range in a source file. Lines and columns start at 1, and the end is exclusive. */
export interface Place {
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

export interface Mutant {
  readonly id: string;
  /** Relative to the working directory. */
  readonly file: string;
  readonly place: Place;
  /** Stryker's name for the mutation, such as `EqualityOperator`. `Stryker disable` comments use it. */
  readonly kind: string;
  /** The affected lines, before and after the mutation. */
  readonly before: readonly string[];
  readonly after: readonly string[];
}

export type MutantStatus =
  /** Detected: a run failed. */
  | 'convicted'
  /** Detected: a run did not terminate or ran out of memory. */
  | 'timed-out'
  /** Detected: most runs of a scenario became inconclusive, so `pitchpole run` would exit with code 2. */
  | 'unjudged'
  /** Not detected: no run failed, but some were inconclusive. */
  | 'unknown'
  /** Not detected: every run passed. */
  | 'survived'
  /** No run covers the code. */
  | 'unreached'
  /** A comment in the source marks it as an equivalent mutant. */
  | 'equal'
  /** Testing stopped before its turn. */
  | 'untried'
  /** A checker, rule or invariant threw, or the worker thread died. This says nothing about the mutant. */
  | 'error';

/** How a mutant was detected. */
export type Detection =
  /** A checker found a violation in what clients observed. */
  | 'client-checker'
  /** Only a check of internal state failed: a rule, an invariant, a gauge, or a checker that needs the nodes' notes. */
  | 'white-box'
  /** A node crashed. */
  | 'crash'
  /** A run did not terminate or ran out of memory. */
  | 'hang'
  /** A run ended with an exception, such as a client's error on a malformed response. */
  | 'aborted'
  /** Most runs of a scenario became inconclusive. */
  | 'inconclusive'
  /** A run failed, and the result was stored by a version that did not record how. */
  | 'unclassified';

export type Category = Detection | 'survived' | 'unreached' | 'equivalent' | 'untried' | 'error';

/** The number of mutants in each category. Every mutant is in exactly one. */
export type Breakdown = Readonly<Record<Category, number>>;

/** The run that detected a mutant or, for a survivor, the first run that it changed. */
export interface MutantRun {
  readonly pattern: string;
  readonly flaw: string;
  readonly seed: number;
}

export interface MutantResult extends Mutant {
  readonly status: MutantStatus;
  /** Present if the mutant was detected. */
  readonly detectedBy?: Detection;
  readonly run?: MutantRun;
  /** The checker and anomalies that detected it, or the reason why it is inconclusive, equivalent or an error. */
  readonly because?: string;
  /** The number of runs with this mutant. */
  readonly runs: number;
  /** The number of those runs that differed from the same run without it. */
  readonly differed: number;
}

export interface MutationResult {
  readonly pitchpole: string;
  readonly target: string;
  readonly baseSeed: number;
  readonly files: readonly string[];
  /** Absent in older results. {@link breakdownOf} computes it. */
  readonly breakdown?: Breakdown;
  /** Sorted with {@link inOrderOfInterest}. */
  readonly mutants: readonly MutantResult[];
  readonly milliseconds: number;
  /** The time limit was reached, or the command was interrupted. */
  readonly unfinished?: boolean;
}

/** Whether `pitchpole run` would reveal the mutant. */
export const isFound = ({ status }: Pick<MutantResult, 'status'>): boolean =>
  status === 'convicted' || status === 'timed-out' || status === 'unjudged';

const isMissed = ({ status }: MutantResult): boolean => status === 'survived' || status === 'unknown';

export interface Score {
  readonly found: number;
  readonly missed: number;
  /** The percentage detected, excluding errors and unreached, untried and equivalent mutants. Undefined if none remain. */
  readonly percent: number | undefined;
}

export function scoreOf(mutants: readonly MutantResult[]): Score {
  const found = mutants.filter(isFound).length;
  const missed = mutants.filter(isMissed).length;
  const all = found + missed;
  return { found, missed, percent: all === 0 ? undefined : (100 * found) / all };
}

const categories: Readonly<Record<MutantStatus, Category>> = {
  convicted: 'unclassified',
  'timed-out': 'hang',
  unjudged: 'inconclusive',
  unknown: 'survived',
  survived: 'survived',
  unreached: 'unreached',
  equal: 'equivalent',
  untried: 'untried',
  error: 'error',
};

export const categoryOf = ({ status, detectedBy }: MutantResult): Category => detectedBy ?? categories[status];

export function breakdownOf(mutants: readonly MutantResult[]): Breakdown {
  const counts = {
    'client-checker': 0,
    'white-box': 0,
    crash: 0,
    hang: 0,
    aborted: 0,
    inconclusive: 0,
    unclassified: 0,
    survived: 0,
    unreached: 0,
    equivalent: 0,
    untried: 0,
    error: 0,
  };
  for (const mutant of mutants) counts[categoryOf(mutant)]++;
  return counts;
}

/**
 * Sorts mutants for review: errors, then survivors that change behaviour, which point to a missing checker. They are
 * followed by inconclusive mutants, uncovered ones, and survivors that changed no run, which are usually equivalent.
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
  return { error: -1, unknown: 1, unreached: 2, untried: 4, equal: 5, unjudged: 6, 'timed-out': 7, convicted: 8 }[
    status
  ];
}

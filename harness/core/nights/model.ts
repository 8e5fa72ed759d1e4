/** What is kept of a suite to compare it with later ones, and the results of that comparison. */

/** The worst value of a measurement, which is the highest. */
export interface WorstValue {
  /** The promise or checker that measures it, such as `failoverWithin`. */
  readonly name: string;
  readonly value: number;
  /** `time` for nanoseconds, or the plural of what is counted. */
  readonly unit: string;
  readonly seed: number;
  /** It is a cell of the table of costs, so a list of worst values leaves it out unless it got worse. */
  readonly isCost?: true;
}

/** One suite, such as that of a nightly job. */
export interface Night {
  readonly id: string;
  readonly baseSeed: number;
  readonly world: string;
  readonly tests: readonly NightTest[];
}

export interface NightTest {
  readonly pattern: string;
  readonly test: string;
  /** Stands for the test's load and faults, and the user's changes. A pass under other options says nothing about a failure. */
  readonly options: string;
  /** The promises and the actions. A pass says nothing about a failure if one of them has been changed or removed. */
  readonly demands: readonly string[];
  /** The checkers that could have failed. */
  readonly checkers: readonly string[];
  /** The number of runs that reached a verdict. */
  readonly runs: number;
  readonly failures: readonly NightFailure[];
  /** The test passed, and left no point out. */
  readonly passed: boolean;
  /** The points that passed, or the checkers that passed in a test that failed. */
  readonly passedParts: readonly string[];
  /** The steps and routes that passed at every point. Nights before 0.11.0 lack them. */
  readonly passedSteps?: readonly string[] | undefined;
  readonly measurements: readonly WorstValue[];
}

export interface NightFailure {
  /** The name of the anomaly. Without one: `error`, `not-reproduced` or `false-alarm`. */
  readonly anomaly: string;
  /** The ID of a finding at a point. */
  readonly finding?: string | undefined;
  readonly point?: string | undefined;
  readonly checker?: string | undefined;
  /** From a release that recorded the checkers of only one run, and may have had other names for them. */
  readonly isApproximate?: boolean | undefined;
  /** The number of runs that had it. */
  readonly runs: number;
}

/** The most urgent first. `not-retested`: it failed before, and this suite has no evidence either way. */
export const changeKinds = ['new', 'intermittent', 'still-failing', 'not-retested', 'fixed'] as const;
export type ChangeKind = (typeof changeKinds)[number];

/** How a failure compares with earlier nights. */
export interface FailureChange extends Pick<NightFailure, 'anomaly' | 'finding' | 'point' | 'checker'> {
  readonly pattern: string;
  readonly test: string;
  readonly change: ChangeKind;
  /** It had stopped, and is back too often for chance. `change` is then `new` or `still-failing`. */
  readonly isRegression?: true;
  /** One entry for each earlier night, oldest first, and then one for this suite. */
  readonly nights: readonly ('failed' | 'passed' | 'untested')[];
}

/** The worst value of a measurement in all tests and seeds of a pattern. */
export interface MeasurementTrend extends WorstValue {
  readonly pattern: string;
  readonly test: string;
  /** The value of each earlier night, oldest first. Null if that night did not measure it. */
  readonly earlier: readonly (number | null)[];
  /** It is clearly above the values of the last nights, or has crept up. */
  readonly isWorse: boolean;
  /** If it got worse in small steps: the highest value of the oldest nights. */
  readonly creptFrom?: number;
}

/** What has changed since earlier nights. */
export interface NightlyChanges {
  /** The IDs of the earlier suites, oldest first. */
  readonly nights: readonly string[];
  readonly failures: readonly FailureChange[];
  readonly measurements: readonly MeasurementTrend[];
}

/** The reporter interface. Output streams are passed in, so that reporters can be tested without `process.stdout`. */

import type { Shard } from '../harness/core/model/finding.ts';
import type { WorldKind } from '../harness/core/model/types.ts';
import type { Finding, SuiteResult } from '../targets/catalogue/results.ts';

export interface Screen {
  write(text: string): void;
  /** Writes commands for the CI runner. Set if `write` would escape them. */
  readonly writeCommands?: (text: string) => void;
  /** True for a TTY, on which earlier lines can be redrawn. */
  readonly live: boolean;
  readonly columns: number;
  /** Chalk's colour level: 0 none, 1 basic, 2 256 colours, 3 true colour. */
  readonly colors: 0 | 1 | 2 | 3;
  /** A monotonic clock, in milliseconds. */
  now(): number;
}

export interface SuiteStart {
  readonly version: string;
  readonly world: WorldKind;
  readonly baseSeed: number;
  readonly seeds: number;
  /** The time of `--search`, in nanoseconds. */
  readonly search?: number;
  readonly patterns: readonly string[];
  /** The target of each pattern. If given, the terminal summarizes the patterns that pass in one line per target. */
  readonly targets?: Readonly<Record<string, string>>;
  /** The shard being run, if the suite is split across machines. */
  readonly shard?: Shard;
  /** The command that resumes the suite after an interruption, if it can be resumed. */
  readonly resume?: string;
}

export const targetsOf = (patterns: readonly Pick<Finding, 'pattern' | 'target'>[]): Record<string, string> =>
  Object.fromEntries(patterns.map(({ pattern, target }) => [pattern.id, target]));

export interface SuiteProgress {
  readonly pattern: string;
  /** Runs finished and runs planned, over all tests of this pattern. */
  readonly done: number;
  readonly planned: number;
  /** A short description of the current step. */
  readonly doing?: string;
  /** `doing` is a new step, which is worth a line in a log. */
  readonly isStep?: boolean;
  /** `doing` says how far a long run has come. */
  readonly isMidRun?: boolean;
  /** A failure that has just been found, if its finding will take a while. */
  readonly failure?: string;
  /** The command that repeats it. */
  readonly replay?: string;
  /** Progress of the whole suite. `before` counts the runs that finished before it was resumed. */
  readonly all?: { readonly done: number; readonly planned: number; readonly before: number };
}

export interface Reporter {
  start(suite: SuiteStart): void;
  /** May be called at any rate. The reporter throttles. */
  progress(progress: SuiteProgress): void;
  finding(finding: Finding): void;
  /** @param paths the report files that were written. The last one is the main report. */
  end(suite: SuiteResult, paths: readonly string[]): void;
}

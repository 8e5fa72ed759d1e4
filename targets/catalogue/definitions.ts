/** The part of `pitchpole.config.ts` that is not a command-line setting. `controller/options/define-config.ts` adds the settings. */

import type { Nemesis } from '../../harness/core/faults/cluster.ts';
import type { Workload } from '../../harness/core/model/target.ts';
import type { TargetInput } from './define.ts';

export interface Definitions {
  /** Your own targets. A target with the name of a built-in target replaces it. */
  readonly targets?: readonly TargetInput[];
  /** Your own workloads. Their names must differ from those of the built-in workloads. */
  readonly workloads?: readonly Workload[];
  /** Your own nemeses. Their names must differ from those of the built-in nemeses. */
  readonly nemeses?: readonly Nemesis[];
  /** Set to false to leave out the built-in targets. Default: true. */
  readonly builtIn?: boolean;
  /**
   * The environment variables whose values may stand in results and replay commands, such as `['BUG']`. Of any other, only the name
   * is recorded, unless its value is a switch or names an image.
   */
  readonly publicVariables?: readonly string[];
  /** Failures to tolerate until a given date. */
  readonly knownFailures?: readonly KnownFailure[];
}

/** A failure that does not affect the exit code until a given date. */
export interface KnownFailure {
  /** The id of the pattern that fails, such as `store/kill`. */
  readonly pattern: string;
  /** The last day on which the failure is tolerated, such as `2026-12-31`. */
  readonly until: string;
  /** The reason, which is shown in the report. */
  readonly because?: string;
  /** Tolerate only this anomaly, such as `stale-read`. Default: any failure but a crash. */
  readonly anomaly?: string;
  /** Tolerate only the finding with this ID, such as `race/buy.add` or `crash/5f3a91c2`. A crash is tolerated only so. It needs `because`. */
  readonly finding?: string;
}

/**
 * What `pitchpole.config.ts` may say: targets of one's own, and defaults for the settings of the command line.
 */
import type { Nemesis } from './core/faults/cluster.ts';
import type { FaultPlan, Target, Workload } from './core/model/target.ts';
import type { WorldKind } from './core/model/types.ts';

export interface Config {
  /** Systems and mechanisms of one's own; they stand beside those that ship with pitchpole, under their `name`. */
  readonly targets?: readonly Target[];
  readonly workloads?: readonly Workload[];
  readonly nemeses?: readonly Nemesis[];
  /** False leaves out the targets that ship with pitchpole: only the config file's own are run, listed and explained. */
  readonly builtIn?: boolean;
  /** Defaults for the flags of the same names; times as on the command line, such as `'30s'`. */
  readonly world?: WorldKind;
  readonly grep?: string;
  readonly seed?: number | string;
  readonly seeds?: number;
  readonly duration?: string;
  readonly rate?: number;
  readonly concurrency?: number;
  readonly nodes?: number;
  readonly workload?: string;
  readonly nemesis?: string;
  /** A preset, a file, JSON, or the data itself. */
  readonly faultPlan?: string | readonly FaultPlan[];
  readonly guided?: boolean;
  /** The name that `faultPlan` had. */
  readonly weather?: string | readonly FaultPlan[];
  /** The name that `guided` had. */
  readonly breed?: boolean;
  readonly stopEarly?: boolean;
  readonly bin?: string;
  readonly consistency?: string;
  readonly variant?: 'flawed' | 'fixed' | 'both';
  readonly workers?: number;
  readonly bail?: boolean;
  readonly reporter?: string | readonly string[];
  readonly out?: string;
  readonly json?: boolean;
  readonly failOn?: 'unknown';
  readonly keepCluster?: boolean;
  readonly shard?: string;
  readonly repeat?: number;
  readonly lastFailed?: boolean;
  readonly results?: string;
  readonly image?: string;
  readonly offline?: boolean;
  readonly against?: string;
  /** Failures that are known, and no news until a day. */
  readonly knownFailures?: readonly KnownFailure[];
}

export interface KnownFailure {
  readonly pattern: string;
  /** The last day on which it is accepted, such as `2026-12-31`. */
  readonly until: string;
  /** Why, for those who read the report. */
  readonly because?: string;
  /** Only this anomaly is known, such as `stale-read`; without it any failure. */
  readonly anomaly?: string;
}

export const defineConfig = (config: Config): Config => config;

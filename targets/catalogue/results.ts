/** What the catalogue adds to the results of runs, tests, patterns and suites. Every addition is optional. */
import type { MatrixFault } from '../../harness/core/faults/fault-model.ts';
import type {
  Finding as BaseFinding,
  RunResult as BaseRunResult,
  SuiteResult as BaseSuiteResult,
  TestEvidence as BaseTestEvidence,
  TestResult as BaseTestResult,
  RunTotals,
} from '../../harness/core/model/finding.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { FailurePattern } from './flaws.ts';
import type { StabilityMap } from './stability/model.ts';
import type { Test } from './tests.ts';

/** One run with its verdicts. */
export interface RunResult extends BaseRunResult {
  /** When and why the test's signal fired. */
  readonly signal?: { readonly at: Nanos; readonly because: string };
}

/** A run as `runOnce` returns it. */
export interface FullRunResult extends RunResult {
  readonly history: History;
  readonly interrupted: boolean;
}

/** The buggy run repeated with the pattern's resolution applied when the signal fired. */
export interface ResolvedRun {
  readonly run: RunResult;
  /** When the resolution was applied. */
  readonly at: Nanos;
  /** The time from `at` to recovery. Absent if the system did not recover. */
  readonly took?: Nanos;
  /** The same time in the run without the resolution. */
  readonly without?: Nanos;
}

export interface ClaimFinding {
  readonly id: string;
  readonly quote: string;
  readonly status: 'confirmed' | 'refuted' | 'unknown';
  readonly measured?: string;
}

/** The runs of a test that must fail. */
export interface Searched extends RunTotals {
  /** Failed with an expected anomaly, and the signal fired if the test has one. */
  readonly found?: RunResult;
  /** Failed with an expected anomaly, but the signal did not fire. */
  readonly silent?: RunResult;
  /** Failed, but not with an expected anomaly. */
  readonly other?: RunResult;
  readonly last?: RunResult;
}

/** What the runs of a test that must pass have shown, besides their verdicts. */
export interface Observed {
  /** The runs that passed although the signal fired. */
  readonly alarmed: readonly RunResult[];
  /** The number of runs that reached each mark. */
  readonly marks: Readonly<Record<string, number>>;
  /** The pairs of role and fault that any run injected. */
  readonly faultPairs?: readonly string[];
}

export interface TestEvidence extends BaseTestEvidence {
  /** The runs of the buggy variant. */
  readonly searched?: Searched;
  readonly observed?: Observed;
  /** The fixed variant on the buggy variant's seed, if the report shows another run instead. */
  readonly paired?: RunResult;
}

/** For a flaw, the outcome and the totals are those of both variants, `shrunk` is the buggy one's, and the rest is the fixed one's. */
export interface TestResult extends BaseTestResult, Pick<Observed, 'faultPairs'> {
  readonly test: Test;
  readonly shown?: RunResult;
  readonly buggy?: {
    readonly tried: number;
    /** The first run that failed, or else the last one. */
    readonly shown?: RunResult;
    readonly resolved?: ResolvedRun;
  };
  /** What these runs show about the pattern's claims. */
  readonly claims?: readonly ClaimFinding[];
  /** The number of runs that reached each mark. Simulator only. */
  readonly marks?: Readonly<Record<string, number>>;
  /** Set by `pitchpole stability`. Simulator only. */
  readonly stability?: StabilityMap;
  readonly evidence?: TestEvidence;
}

/** How often a suite reached each of a target's marks (`Target.marks`). */
export interface Coverage {
  readonly target: string;
  readonly marks: readonly {
    readonly name: string;
    /** The number of fixed runs that reached the mark. */
    readonly runs: number;
    /** The number that should reach it. */
    readonly wanted: number;
  }[];
}

/** Which faults a suite injected at which roles of a target. */
export interface FaultCoverage {
  readonly target: string;
  readonly pairs: readonly FaultPair[];
}

/** One kind of fault at one role. */
export interface FaultPair {
  readonly role: string;
  readonly fault: MatrixFault;
  /** `excluded`: not injected, because the target's fault model excludes it. */
  readonly status: 'tested' | 'untested' | 'excluded';
  /** Why the fault matrix does not generate this pair. */
  readonly because?: string;
}

/** The result of one pattern. */
export interface Finding extends BaseFinding {
  readonly pattern: FailurePattern;
  readonly tests: readonly TestResult[];
}

/** The result of `pitchpole run`. */
export interface SuiteResult extends BaseSuiteResult {
  readonly findings: readonly Finding[];
  /** For the targets that declare marks. Simulator only. */
  readonly coverage?: readonly Coverage[];
  /** For the simulated targets whose patterns were all run. */
  readonly faultCoverage?: readonly FaultCoverage[];
}

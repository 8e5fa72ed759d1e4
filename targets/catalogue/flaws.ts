/** What the catalogue adds to a target and its patterns: deliberate bugs, and what a specification says about them. */
import type { Pattern, Sabotage, Scenario } from '../../harness/core/model/pattern.ts';
import type { Target as BaseTarget } from '../../harness/core/model/target.ts';
import type { History, JsonObject, Nanos, VariantSettings } from '../../harness/core/model/types.ts';

/** An alert on metrics and observations that should detect a failure. It must fire in the buggy variant and not in the fixed one. */
export interface Signal {
  readonly name: string;
  /** The monitoring advice that the alert implements. */
  readonly quote: string;
  /** When the alert first fires and why, or undefined if it never does. */
  fires(history: History): { readonly at: Nanos; readonly because: string } | undefined;
}

/** A deliberate bug: the reference implementation with one safeguard turned off, and a scenario that exposes it. */
export interface Flaw {
  readonly name: string;
  /** One line that names the missing safeguard. */
  readonly about: string;
  /** The settings that differ from the reference. */
  readonly switches: VariantSettings;
  /**
   * The buggy variant must fail with at least one of these anomalies. If the list is empty, this is a control: only the fixed
   * variant is run, and it must pass.
   */
  readonly expect: readonly string[];
  readonly scenario: Scenario;
  /** Overrides for Docker, mostly longer times. */
  readonly inDocker?: Partial<Scenario>;
  readonly signal?: Signal;
  /** The target is unchanged and the clients report wrong results instead (`harness/run/clients/sabotage.ts`). Any anomaly counts. */
  readonly sabotage?: Sabotage;
  /** For a flaw of a third-party library. */
  readonly documentation?: Documentation;
}

/** What a library's documentation says about a behaviour. */
export interface Documentation {
  /** True if the behaviour contradicts the documentation and is therefore a bug. */
  readonly isBroken: boolean;
  /** A literal quotation. Absent if the documentation says nothing. */
  readonly quote?: string;
  /** Where it is documented, including the version. */
  readonly source: string;
}

/** A recommended response to a failure. An extra run applies it when the signal fires and measures the time to recovery. */
export interface Resolution {
  /** The recommendation, in one sentence. */
  readonly quote: string;
  /** One line that says what the run does. */
  readonly about: string;
  /** The names of the flaws that it applies to. Default: all. */
  readonly flaws?: readonly string[];
  /** `heal` ends all faults. A nemesis such as `operator` sends a command to the nodes. */
  readonly act: 'heal' | { readonly nemesis: string; readonly options?: JsonObject };
  /** When the system recovered after `since`, or undefined if it did not. Default: when client operations succeeded again. */
  recoveredAt?(history: History, since: Nanos): Nanos | undefined;
}

/** A statement about a failure that the pattern's runs can confirm or refute. */
export interface Claim {
  /** `mechanism/slug`. */
  readonly id: string;
  /** The statement. */
  readonly quote: string;
  /** What was measured and whether the claim holds, or undefined if these runs cannot decide. */
  measure(runs: ShownRuns): { readonly measured: string; readonly holds: boolean } | undefined;
}

/** The run of each variant that the report shows. */
export interface ShownRuns {
  /** That of the buggy variant. */
  readonly flawed?: History;
  readonly fixed?: History;
}

/** One kind of failure, with the flaws that cause it and the scenarios that expose it. */
export interface FailurePattern extends Pattern {
  /** Each is two tests: the buggy variant must fail, and the fixed variant must pass. Default: none. */
  readonly flaws?: readonly Flaw[];
  readonly resolution?: Resolution;
  readonly claims?: readonly Claim[];
}

/** A system under test. Create one with `defineTarget` or `defineService`. */
export interface Target extends BaseTarget {
  /** The failure patterns to test. */
  readonly patterns: readonly FailurePattern[];
  /** Coverage goals for a full suite: for each `Environment.mark` name, how many fixed-variant runs must reach it. */
  readonly marks?: Readonly<Record<string, number>>;
}

/** Checkers and their verdicts. A verdict has three values, as in Jepsen; `unknown` never counts as a pass. */

import type { Misses } from '../costs/model.ts';
import type { ExemptionCounts } from '../exemptions/exemptions.ts';
import type { Witness } from '../test/witnesses.ts';
import type { NodeStacks } from '../trace/stacks.ts';
import { defined } from '../util/defined.ts';
import { boundedAnomalies, boundedText } from './bounded.ts';
import type { StepControls } from './steps.ts';
import type { History, HistoryHeader, Json, Nanos, Operation } from './types.ts';

export type Validity = 'valid' | 'unknown' | 'invalid';

/** A violation that a checker found, with the operations that prove it. */
export interface Anomaly {
  /** The standard name, if the literature has one: `nonlinearizable`, `stale-read`, `lost-write`, `split-brain`. */
  readonly name: string;
  /**
   * The explanation for a person: the facts, then the limit. Reports print it as it is and never parse it, so write times as
   * `1.547 s` and call the history's processes "client 3", as the timeline does.
   */
  readonly because: string;
  /** Indices into the history's operations. */
  readonly operations: readonly number[];
  /**
   * The keys that the anomaly is about, spelled as in the operations: `Operation.key`, or the key of a transaction's step.
   * Reports show only the steps on these keys when a transaction is too long to draw. Default: the keys of `operations`.
   * @example keys: ['k2']
   */
  readonly keys?: readonly Json[];
  /**
   * The values that prove the anomaly, exactly as they appear in the operations' inputs and outputs: the lost element, the
   * duplicated message, the ID of the offending row. Reports use them to pick the relevant writes and the relevant part of
   * a long read ("57 values, without 132"). Leave out counts, times and limits. Default: the inputs of `operations`.
   * @example values: [132]
   */
  readonly values?: readonly Json[];
  /** When it happened, if there is a single moment. */
  readonly at?: Nanos;
  /** When the time began that `at` ends, if the anomaly is about one. Reports show what happened since then. */
  readonly since?: Nanos;
  /** The `id` of the fault that caused it, if the run tried its faults one at a time, as `pitchpole crash` does. */
  readonly fault?: number;
  /** The ID of that fault's point. */
  readonly point?: string;
  /** Names its cause in the same way in every run, for `knownFailures`. */
  readonly id?: string;
  /** For the exit of a node: a hash of its explanation, without what varies from run to run. It tells the failures of a search apart. */
  readonly signature?: string;
  /** The steps that bring it about, as lines for a person. The first line is their title. */
  readonly reproduction?: readonly string[];
  /** For an outage or a hang in the simulator: the stacks of each node when it showed. */
  readonly stacks?: readonly NodeStacks[];
  /** The number of the episode in which it happened, if the history was generated. `replay --episode` takes it. */
  readonly episode?: number;
  /** The file beside the history that has the data folder as the crash left it. */
  readonly disk?: string;
  /** The part of a stream in which it happened. */
  readonly excerpt?: { readonly title: string; readonly rows: readonly ExcerptRow[] };
  readonly comparison?: Comparison;
  readonly counterexample?: Counterexample;
  /** A dependency cycle: each transaction must precede the next, and the last must precede the first (Adya 1999). */
  readonly cycle?: readonly CycleStep[];
}

export interface ExcerptRow {
  readonly text: string;
  /** What is wrong with this row. */
  readonly remark?: string;
}

/** What requests did in one run, beside what they do without overlap or faults. */
export interface Comparison {
  /** The names of the requests. */
  readonly requests: readonly string[];
  /** Their calls, in the order in which they were answered. `request` is an index into `requests`. */
  readonly statements: readonly { readonly request: number; readonly text: string; readonly fault?: string }[];
  /** The name of this run, followed by those of the runs that it is compared with. */
  readonly runs: readonly string[];
  /** What differs, with one cell for each run. */
  readonly rows: readonly { readonly subject: string; readonly cells: readonly string[] }[];
  /** How this kind of anomaly is usually fixed. */
  readonly remedy: string;
}

export interface CycleStep {
  /** Indices into the history's operations. */
  readonly from: number;
  readonly to: number;
  /** Adya's dependency (`ww`, `wr`, `rw`), or an order that clients observed (`process`, `realtime`). */
  readonly type: string;
  /** Why `from` precedes `to`, in one sentence that calls operation 3 `T3`. */
  readonly because: string;
}

/**
 * The longest partial linearization, and the operations that cannot come next (Wing & Gong 1993; Lowe 2017).
 * Operations are identified by their index in the history.
 */
export interface Counterexample {
  readonly key?: string;
  readonly model: string;
  /** The linearized operations in order. `state` describes the object after each one. */
  readonly stations: readonly { readonly operation: number; readonly state: string }[];
  /** The state before the blocked operations. */
  readonly state: string;
  /** The operations that had to come next but could not, each with the reason. */
  readonly blocked: readonly { readonly operation: number; readonly why: string }[];
}

export interface Verdict {
  readonly checker: string;
  readonly valid: Validity;
  readonly anomalies: readonly Anomaly[];
  /** One line for a person: what was checked and the result, with counts. */
  readonly summary: string;
  /** The checker's measurements, for tables and plots. */
  readonly details?: Json;
  /** The check was skipped for the reason in `summary`. The other checkers decide the run's result. */
  readonly abstained?: true;
  /** If it was skipped for lack of data: the anomalies that it could not look for. */
  readonly unchecked?: readonly string[];
  /** It is `unknown` because a stall of the host could explain a breach, so another attempt may decide it. */
  readonly mayBeStall?: true;
  /** What the run left out, as clauses. A pass is then partial. */
  readonly untested?: readonly string[];
  /** What the test must put to the test, and whether this run has. If no run has, the test is inconclusive. */
  readonly witnesses?: readonly Witness[];
  /** How often the checker did not report something because of an exemption. */
  readonly exemptions?: ExemptionCounts;
  /** The summary is a measurement and is printed with every result. */
  readonly measured?: true;
  /** The stages of a failure that develops in steps. The report draws them. */
  readonly stages?: Stages;
  /** What the service did where its contract has no promise. It does not affect the result. */
  readonly unpromised?: readonly Unpromised[];
  /** The optional promises with which this run might not have passed. They are not called kept, whatever other runs show. */
  readonly doubtfulPromises?: readonly string[];
}

/** A promise that a service did not make, and whether it kept it in one run. */
export interface Unpromised {
  /** The name of the contract's option. */
  readonly promise: string;
  /** As a config would have it, such as `'300ms'`. */
  readonly value: Json;
  readonly isKept: boolean;
  /** What the run showed. */
  readonly seen: string;
  /** Of the values that no run broke, the one with the highest rank is shown. */
  readonly rank: number;
  /** The anomaly that the run would have had. Only if the promise was not kept. */
  readonly anomaly?: string;
  /** Most libraries of this kind make the promise, so a breach is probably a bug. */
  readonly isUsual?: boolean;
  /** For an upper limit that comes from a measurement: `value` as a count, or in nanoseconds. */
  readonly atMost?: number;
}

/** The stages of a failure and of its recovery, in order. A stage that was not reached has no time. */
export interface Stages {
  readonly failure: readonly Stage[];
  readonly recovery: readonly Stage[];
  readonly remark?: string;
}

export interface Stage {
  readonly name: string;
  readonly at?: Nanos;
}

export interface Checker {
  readonly name: string;
  /** Checks a finished history. Must not depend on anything else, so that a stored history gets the same verdict. */
  check(history: History): Verdict;
  /** Starts checking while the run is in progress. Omit it if the checker needs the whole history. */
  watch?(header: HistoryHeader): Watch | undefined;
  /** All writes that were lost or missed, for the table of costs. Default: those that the verdict's anomalies cite. */
  misses?(history: History, verdict: Verdict): Misses;
  /** Sends further reads in the recovery phase of a service, such as of a write that a slow replica still lacks. */
  readAgain?(controls: StepControls): Promise<void>;
}

/**
 * An online checker, notified of every call and return. Each method returns a one-sentence explanation once a violation is
 * certain, whatever happens later. That is at the next event, because events with the same timestamp are concurrent.
 * A watch may miss violations that `check` finds, but must never report one that `check` would not.
 */
export interface Watch {
  called(operation: Operation): string | undefined;
  returned(operation: Operation): string | undefined;
}

/** The worst of several results: `invalid`, then `unknown`, then `valid`. */
export function worst(validities: Iterable<Validity>): Validity {
  let result: Validity = 'valid';
  for (const validity of validities) {
    if (validity === 'invalid') return 'invalid';
    if (validity === 'unknown') result = 'unknown';
  }
  return result;
}

/** The combined result of several checkers. It is `unknown` if all of them were skipped. */
export const together = (verdicts: readonly Verdict[]): Validity =>
  verdicts.length > 0 && verdicts.every(({ abstained }) => abstained)
    ? 'unknown'
    : worst(verdicts.map((verdict) => verdict.valid));

/** A passing verdict. */
export const valid = (checker: string, summary: string, details?: Json): Verdict =>
  verdict(checker, 'valid', [], summary, details);

/** An inconclusive verdict. `summary` gives the reason. */
export const unknown = (checker: string, summary: string, details?: Json): Verdict =>
  verdict(checker, 'unknown', [], summary, details);

/** A failing verdict. */
export const invalid = (checker: string, anomalies: readonly Anomaly[], summary: string, details?: Json): Verdict =>
  verdict(checker, 'invalid', anomalies, summary, details);

/**
 * The verdict of a checker that does not apply to this run. `why` gives the reason, such as `no faults`.
 *
 * If the run had too little data, name the checker's anomalies in `unchecked`. A run that was shortened, with `--duration`
 * for example, is then inconclusive if it was meant to find them.
 */
export const abstained = (checker: string, why: string, unchecked?: readonly string[]): Verdict => ({
  ...valid(checker, why),
  abstained: true,
  ...defined({ unchecked }),
});

/** Marks a verdict as a measurement, so that its summary is printed with every result. */
export const measured = (verdict: Verdict): Verdict => ({ ...verdict, measured: true });

/** The summaries of all measurements. */
export const measuresOf = (verdicts: readonly Verdict[]): readonly string[] =>
  verdicts.filter(({ measured }) => measured).map(({ summary }) => summary);

/** What makes a pass with these verdicts partial. */
export const untestedOf = (verdicts: readonly Verdict[] = []): readonly string[] =>
  verdicts.flatMap(({ untested }) => untested ?? []);

/** These checks of a contract abstain when all is well, so that they alone cannot make a run pass. */
const auxiliaryCheckers = ['results', 'unpromised', 'outage'];

/** One sentence per skipped checker, without a full stop. */
export const abstentionsOf = (verdicts: readonly Verdict[]): readonly string[] =>
  verdicts
    .filter(({ abstained, checker }) => abstained && !auxiliaryCheckers.includes(checker))
    .map(({ checker, summary }) => `${checker} was skipped: ${summary}`);

function verdict(
  checker: string,
  validity: Validity,
  anomalies: readonly Anomaly[],
  summary: string,
  details: Json | undefined,
): Verdict {
  return {
    checker,
    valid: validity,
    anomalies: boundedAnomalies(anomalies),
    summary: summary && boundedText(summary),
    ...defined({ details }),
  };
}

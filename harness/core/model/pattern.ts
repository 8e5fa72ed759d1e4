/**
 * A failure pattern: what the document says of a failure, the flaws that bring it about, and the scenario under which each must show.
 */
import type { Rules } from './rules.ts';
import type { History, Json, JsonObject, Nanos, VariantSettings, WorldKind } from './types.ts';
import type { Checker } from './verdict.ts';

/** `[min, max]`, drawn uniformly. */
export type Range = readonly [min: Nanos, max: Nanos];

/** A span of time: this long, drawn from a range, or drawn from shares of the run (0 to 1), for a fault plan that fits any run. */
export type Span = Nanos | Range | { readonly share: readonly [min: number, max: number] };

/**
 * What goes wrong and when, as data from which the seed draws the faults of a run: so it can stand in a config file, be
 * given as JSON on the command line, be stored, replayed and shrunk. A fault is a rule; the others say when and how often.
 * See `fault plan` for a shorter way to write them.
 */
export type FaultPlan =
  | FaultRule
  /** `of` begins this long after the whole began. */
  | { readonly at: Span; readonly of: FaultPlan }
  /** `of` again and again: `every` after it began, or when it is over if that is later. */
  | { readonly every: Span; readonly of: FaultPlan; readonly times?: number }
  /** Each begins when the one before is over. */
  | { readonly sequence: readonly FaultPlan[] }
  /** All begin together. */
  | { readonly parallel: readonly FaultPlan[] }
  /** One of them, by weight. */
  | { readonly mix: readonly (readonly [weight: number, of: FaultPlan])[] }
  /** `of` begins at `from` and is ended at `to`, both counted from the beginning of the whole. */
  | { readonly during: readonly [from: Span, to: Span]; readonly of: FaultPlan }
  /** Each is there with probability `keep` (0.5): many runs do without whole classes of faults (swarm testing, Groce et al. 2012). */
  | { readonly swarm: readonly FaultPlan[]; readonly keep?: number };

/** A rule from which the seed draws faults: the first begins within `first`, lasts `lasts`, then a gap of `gap`. */
export interface FaultRule {
  readonly nemesis: string;
  readonly options?: JsonObject;
  /** After the whole began (at once). */
  readonly first?: Span;
  readonly lasts: Span;
  /** Gap from the end of one to the start of the next; without it there is one. */
  readonly gap?: Span;
  /** At most so many. */
  readonly times?: number;
}

/** One run's worth of circumstances. */
export interface Scenario {
  readonly nodes?: number;
  readonly workload: string;
  readonly workloadOptions?: JsonObject;
  readonly concurrency: number;
  readonly rate: number;
  readonly duration: Nanos;
  /** Quiet time after the last heal, before the final reads. */
  readonly settle: Nanos;
  /** How often every node is asked for its state. */
  readonly observeEvery: Nanos;
  /** Held against each step of each node, in the simulator; the checker `invariants` has to be among the checkers. */
  readonly rules?: Rules;
  readonly faults: readonly FaultPlan[];
  /**
   * After the load's time a majority of the nodes is healed, with all links among them; the others stay down or cut off. The
   * load goes on for so long, and `checkers/availability/progress.ts` demands that the majority serves it (as TigerBeetle's VOPR does).
   */
  readonly liveness?: { readonly within: Nanos };
  /**
   * The least share of the load's operations that must succeed for an acquittal to count (0.05). Where refusals are what is
   * tested, as of a rate limiter, it may be 0.
   */
  readonly leastSuccess?: number;
  /** Beyond the workload's own. */
  readonly checkers: readonly Checker[];
  /** Settings for both variants that are not flaws, such as a small snapshot threshold. */
  readonly settings?: VariantSettings;
  /** What is drawn from the seed for each run, in place of the same above. */
  readonly varied?: Varied;
}

/** Of each, one of these values. */
export interface Varied {
  /** Limits above all: in a run that reaches none, nothing shows of what happens there. */
  readonly settings?: Readonly<Record<string, readonly (string | number | boolean)[]>>;
  readonly workloadOptions?: Readonly<Record<string, readonly Json[]>>;
  readonly rate?: readonly number[];
  readonly concurrency?: readonly number[];
}

/** The document's "Detection" line as an alert over metrics and observations. */
export interface Signal {
  readonly name: string;
  /** The detection line, quoted. */
  readonly quote: string;
  /** The first moment at which it fires, with the figures; undefined when it stays silent. */
  fires(history: History): { readonly at: Nanos; readonly because: string } | undefined;
}

/** The reference with one prevention taken away, and the circumstances under which that must show. */
export interface Flaw {
  readonly name: string;
  /** One line: which prevention is missing. */
  readonly about: string;
  /** The switches that differ from the reference. */
  readonly switches: VariantSettings;
  /**
   * Names of anomalies, at least one of which must convict it. Empty for a control: nothing is missing, only the fixed
   * variant is run, and it must be acquitted. For real systems, whose preventions we cannot take away.
   */
  readonly expect: readonly string[];
  readonly scenario: Scenario;
  /** What differs in this world (time scales, mostly). */
  readonly inDocker?: Partial<Scenario>;
  readonly signal?: Signal;
  /** Nothing of the target is taken away: the clients of the flawed variant lie (`harness/run/sabotage.ts`), and any conviction will do. */
  readonly sabotage?: Sabotage;
  /** Of a library. */
  readonly documentation?: Documentation;
}

/** What a library's documentation says of a flaw: it is a fault where that is broken, and else a property of the library. */
export interface Documentation {
  readonly isBroken: boolean;
  /** Word for word; absent where nothing is said. */
  readonly quote?: string;
  /** Where, with the version. */
  readonly source: string;
}

/** What lying clients do now and then. */
export type Sabotage = 'stale-read' | 'lost-write' | 'double-write';

/** Whether the flaw is found when a run is convicted of this. */
export const isExpected = ({ expect, sabotage }: Pick<Flaw, 'expect' | 'sabotage'>, anomaly: string): boolean =>
  sabotage !== undefined || expect.includes(anomaly);

/**
 * A trial of the reference alone: nothing is wrong with it, and it must be acquitted under circumstances that no flaw
 * asks for, such as a long drive under every fault. In findings it stands as a flaw without switches (`flawOf`).
 */
export interface Control {
  readonly name: string;
  /** One line: what it is driven through. */
  readonly about: string;
  readonly scenario: Scenario;
  readonly inDocker?: Partial<Scenario>;
}

/** A control as the suite and the reports treat it: no switch differs, no anomaly is expected, no flawed variant is run. */
export const flawOf = (control: Control): Flaw => ({ ...control, switches: {}, expect: [] });

/** Quoted from the document, word for word. */
export interface DocumentCard {
  /** Where, such as `M5: Consensus (P5), Common Failure Patterns, 1`. */
  readonly section: string;
  readonly symptoms: string;
  readonly causes?: string;
  readonly detection?: string;
  readonly prevention?: string;
  readonly resolution?: string;
  /** The document's table "Failure Recovery Times", where the mechanism has a row. */
  readonly detectionTime?: string;
  readonly recoveryTime?: string;
}

/** What the document recommends against a failure. A run does it while the symptom lasts, and measures how long that takes to help. */
export interface Resolution {
  /** The document's words. */
  readonly quote: string;
  /** One line: what is done here. */
  readonly about: string;
  /** The flaws that it is meant for, by name; all where nothing is said. */
  readonly flaws?: readonly string[];
  /** From the moment of the signal on: `heal` ends all faults, a nemesis such as `operator` gives the nodes a command. */
  readonly act: 'heal' | { readonly nemesis: string; readonly options?: JsonObject };
  /** When all was well again after `since`; undefined where it never was. Without it: when clients were served again (`servedAgain`). */
  recoveredAt?(history: History, since: Nanos): Nanos | undefined;
}

/** A statement of the document that these runs can speak to. */
export interface Claim {
  /** `mechanism/slug`. */
  readonly id: string;
  /** The document's words. */
  readonly quote: string;
  /** What was measured, and whether the document is right; undefined where these runs cannot tell. */
  measure(runs: ShownRuns): { readonly measured: string; readonly holds: boolean } | undefined;
}

/** One run of each variant, as the report shows them. */
export interface ShownRuns {
  readonly flawed?: History;
  readonly fixed?: History;
}

export interface FailurePattern {
  /** `mechanism/slug`. */
  readonly id: string;
  readonly title: string;
  readonly card: DocumentCard;
  /** Where the pattern comes from: a paper, an incident report, a URL. Default: the card's `section`. */
  readonly source?: string;
  readonly worlds: readonly WorldKind[];
  readonly flaws: readonly Flaw[];
  readonly resolution?: Resolution;
  readonly claims?: readonly Claim[];
  /** Runs of the reference that have no flawed variant. */
  readonly controls?: readonly Control[];
}

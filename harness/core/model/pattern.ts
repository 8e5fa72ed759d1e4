/** A pattern: the tests that look for one kind of failure, each with its scenario. */
import type { CostView } from '../costs/model.ts';
import type { Rules } from './rules.ts';
import type { Steps } from './steps.ts';
import type { Json, JsonObject, Nanos, VariantSettings, WorldKind } from './types.ts';
import type { Checker } from './verdict.ts';

/** `[min, max]` in nanoseconds, drawn uniformly. */
export type Range = readonly [min: Nanos, max: Nanos];

/** A duration: fixed, drawn from a range, or drawn as a share of the run (0 to 1) so that a fault plan fits runs of any length. */
export type Span = Nanos | Range | { readonly share: readonly [min: number, max: number] };

/**
 * Which faults to inject and when. The seed draws a run's schedule from it. It is plain data, so it can be written in a config
 * file or as JSON on the command line, and can be stored, replayed and shrunk. The `faultPlan` helpers are a shorter way to write one.
 */
export type FaultPlan =
  | FaultRule
  /** Starts `of` after a delay. */
  | { readonly at: Span; readonly of: FaultPlan }
  /** Repeats `of`. The next repetition starts `every` after the previous one started, or when it ends if that is later. */
  | { readonly every: Span; readonly of: FaultPlan; readonly times?: number }
  /** Runs the plans one after another. */
  | { readonly sequence: readonly FaultPlan[] }
  /** Starts the plans at the same time. */
  | { readonly parallel: readonly FaultPlan[] }
  /** Picks one plan by weight. */
  | { readonly mix: readonly (readonly [weight: number, of: FaultPlan])[] }
  /** Starts `of` at `from` and ends it at `to`, both relative to the start of this plan. */
  | { readonly during: readonly [from: Span, to: Span]; readonly of: FaultPlan }
  /** Includes each plan with probability `keep`, so many runs omit whole classes of faults (swarm testing, Groce et al. 2012). Default: 0.5. */
  | { readonly swarm: readonly FaultPlan[]; readonly keep?: number };

/** One nemesis, injected once or repeatedly. */
export interface FaultRule {
  readonly nemesis: string;
  readonly options?: JsonObject;
  /** The delay before the first fault. Default: 0. */
  readonly first?: Span;
  /** The duration of each fault. */
  readonly lasts: Span;
  /** The time from the end of one fault to the start of the next. Without it, the fault is injected once. */
  readonly gap?: Span;
  /** The maximum number of faults. */
  readonly times?: number;
}

/** The load, faults and checkers of a run. Times are in nanoseconds. */
export interface Scenario {
  /** Default: the target's `defaultNodes`. */
  readonly nodes?: number;
  /** The name of a built-in workload, or of one in the config file. */
  readonly workload: string;
  /** The workload's options, such as `{ readShare: 0.8 }`. `pitchpole explain <workload>` lists them. */
  readonly workloadOptions?: JsonObject;
  /** The number of clients. */
  readonly concurrency: number;
  /** Operations per second, over all clients. */
  readonly rate: number;
  /** The duration of the load. */
  readonly duration: Nanos;
  /** The quiet time between the last heal and the final reads. Default for `defineService`: 1 s. */
  readonly settle: Nanos;
  /** How often each node's state is sampled. Default for `defineService`: 250 ms with `inspect`, otherwise 1 s. */
  readonly observeEvery: Nanos;
  /** Checked at every step of every node in the simulator. Requires the `invariants` checker. */
  readonly rules?: Rules;
  readonly faults: readonly FaultPlan[];
  /** Injects each fault when the system is ready for it, in place of `faults`. `duration` is then an estimate. Set by `implements`. */
  readonly steps?: Steps;
  /**
   * Adds a liveness phase, as in TigerBeetle's VOPR. After `duration`, a majority of the nodes and the links between them are
   * healed, while the other nodes stay down or isolated. The load continues for `within`, and the `progress` checker requires
   * the majority to complete operations.
   */
  readonly liveness?: { readonly within: Nanos };
  /**
   * Makes each fault wait until the system has recovered from the last one: all nodes are ready, and clients succeed again. The
   * load is extended by these waits. If recovery takes longer than this, the load ends and the run is inconclusive. With 0,
   * faults keep to their planned times. It is also the limit for everything to work again after the last heal: an action that
   * still fails then is a `no-recovery` failure. Default: 60 s for `defineService`, otherwise 0.
   *
   * @example scenario: { recoverWithin: '3m' }
   */
  readonly recoverWithin?: Nanos;
  /**
   * Sends the load to the other nodes while one refuses connections, as a load balancer does. A node that is only cut off from
   * its peers keeps its clients. Default: true for `defineService`, otherwise false.
   */
  readonly failover?: boolean;
  /**
   * Makes a run inconclusive if a client node never served a request, if a node was not up when it was to be killed, stopped
   * or paused, or if a fault was always skipped. The result lists what the faults covered.
   * Default: true for `defineService`, otherwise false.
   */
  readonly checkCoverage?: boolean;
  /**
   * The services or nodes that may crash. If this is set, any other crash is a failure, unless a fault explains it.
   * Otherwise a crash makes the run inconclusive. Default for `defineService`: its `accept.crashes`, or an empty list.
   */
  readonly acceptedCrashes?: readonly string[];
  /**
   * The minimum share of operations that must succeed for a run to pass. Use 0 to test a system whose job is to reject
   * requests, such as a rate limiter. That also turns off the recovery check. Default: 0.05.
   */
  readonly leastSuccess?: number;
  /** Checkers in addition to the workload's own. */
  readonly checkers: readonly Checker[];
  /** How the table of costs reads its history, or false for no table. Set by `implements`. Default: by the workload's `effects`. */
  readonly costs?: CostView | false;
  /** Target settings, such as a small snapshot threshold. */
  readonly settings?: VariantSettings;
  /** Values that each run draws from its seed. They override the fields above. */
  readonly varied?: Varied;
}

/** Lists of values. Each run picks one value from each list. */
export interface Varied {
  /** Most useful for limits: a run that never reaches a limit does not test what happens there. */
  readonly settings?: Readonly<Record<string, readonly (string | number | boolean)[]>>;
  readonly workloadOptions?: Readonly<Record<string, readonly Json[]>>;
  readonly rate?: readonly number[];
  readonly concurrency?: readonly number[];
}

/** A kind of wrong result that `--sabotage` injects in the clients. */
export type Sabotage = 'stale-read' | 'lost-write' | 'double-write';

/** A test as a pattern lists it: the target must pass the scenario. */
export interface Control {
  readonly name: string;
  /** One line that describes the scenario. */
  readonly about: string;
  readonly scenario: Scenario;
  /** Overrides for Docker, mostly longer times. */
  readonly inDocker?: Partial<Scenario>;
}

/** A description of a failure: its symptoms, causes and remedies. Reports and `pitchpole explain` show it. */
export interface DocumentCard {
  /** Where the failure is described, such as `M5: Consensus (P5), Common Failure Patterns, 1`. */
  readonly section: string;
  readonly symptoms: string;
  readonly causes?: string;
  readonly detection?: string;
  readonly prevention?: string;
  readonly resolution?: string;
  /** Typical times, such as `5-15s`. Reports show them next to the measured ones. */
  readonly detectionTime?: string;
  readonly recoveryTime?: string;
}

/** The tests that look for one kind of failure. */
export interface Pattern {
  /** `target/slug`. */
  readonly id: string;
  readonly title: string;
  readonly card?: DocumentCard;
  /** Where the pattern comes from: a paper, an incident report, a URL. Default: the card's `section`. */
  readonly source?: string;
  readonly worlds: readonly WorldKind[];
  /** The tests that the target must pass. */
  readonly controls?: readonly Control[];
  /** Set on the fault matrix, which pitchpole generates. Limits that are calibrated to a scenario's own faults are skipped. */
  readonly isGenerated?: boolean;
  /** Set on the patterns that a service gets from `implements`. */
  readonly contract?: PatternOfContract;
}

/** How much of a mechanism's pattern can be tested on a user's implementation. */
export interface PatternOfContract {
  readonly mechanism: string;
  /** The anomalies that are symptoms of the pattern. */
  readonly symptoms: readonly string[];
  /** The scenarios that are left out, each with what it needs. `promise` is set if that is only one promise, with any value. */
  readonly skipped: readonly { readonly name: string; readonly because: string; readonly promise?: string }[];
  /** Why the pattern cannot be seen from outside. */
  readonly notCheckable?: string;
  /** A hash of each promise and its value, by which a later night knows that it was changed. */
  readonly promiseHashes?: readonly string[];
  /** The promises as the config has them. Absent before 0.14.0. */
  readonly promises?: Readonly<Record<string, unknown>>;
}

/**
 * The stability map shows whether goodput recovers after a trigger, for each combination of load and trigger duration.
 * An overload that outlasts its trigger is a metastable failure (Bronson et al., HotOS 2021).
 */
import type { JsonObject, Nanos } from '#harness/core/model/types';

export interface StabilityField {
  /** `back`: goodput recovered. `away`: it did not. `overloaded`: most calls fail even without a trigger. */
  readonly outcome: 'back' | 'away' | 'overloaded';
  /** Time from the end of the trigger to recovery, in nanoseconds. */
  readonly after?: Nanos;
}

export interface StabilityMap {
  readonly trigger: { readonly nemesis: string; readonly options: JsonObject };
  /** The time allowed for recovery, in nanoseconds. */
  readonly watched: Nanos;
  /** The columns: calls per second, ascending. */
  readonly rates: readonly number[];
  /** The rows: trigger durations in nanoseconds, ascending. */
  readonly lengths: readonly Nanos[];
  /** The results of each tested variant, indexed by row and then column. */
  readonly fields: {
    readonly buggy?: readonly (readonly StabilityField[])[];
    readonly fixed?: readonly (readonly StabilityField[])[];
  };
}

/**
 * The stability map: where goodput comes back after a trigger, by load and by how long the trigger lasted. An overload that outlives
 * its trigger (a metastable failure, Bronson et al., HotOS 2021) needs enough of both, and the map shows how much is enough.
 */
import type { JsonObject, Nanos } from './types.ts';

export interface StabilityField {
  /** `overloaded`: most calls fail at this load even without a trigger. */
  readonly outcome: 'back' | 'away' | 'overloaded';
  /** After the trigger's end, where it came back. */
  readonly after?: Nanos;
}

export interface StabilityMap {
  readonly trigger: { readonly nemesis: string; readonly options: JsonObject };
  /** How long goodput had time to come back. */
  readonly watched: Nanos;
  /** Calls a second, rising: the columns. */
  readonly rates: readonly number[];
  /** Of the trigger, rising: the rows. */
  readonly lengths: readonly Nanos[];
  /** Rows of columns, for each variant that was tried. */
  readonly fields: {
    readonly flawed?: readonly (readonly StabilityField[])[];
    readonly fixed?: readonly (readonly StabilityField[])[];
  };
}

/**
 * What a nemesis may do to the run's own clients: more of them, all at once, all after the same key. Unlike a cluster's
 * abilities these are the same in every world, because the clients are ours and not the target's.
 *
 * All of it is the workload's own load. What the extra clients ask comes from the workload's generator
 * and stands in the history, so a checker sees every effect that it had, and nothing has to be ignored.
 */

import type { Skew } from '../generators/skew.ts';
import type { Nanos } from '../model/types.ts';
import type { ActiveFault } from './cluster.ts';

export type LoadAbility = 'overload' | 'key-skew' | 'herd';

export interface Load {
  /** By which means; an absent key cannot be done. */
  readonly can: ReadonlyMap<LoadAbility, string>;
  /** Why an absent ability is absent. */
  readonly cannot: ReadonlyMap<LoadAbility, string>;
  /** Clients of the scenario. */
  readonly clients: number;
  /** Operations a second that the scenario asks for. */
  readonly rate: number;
  /**
   * `factor` times the scenario's rate, whatever becomes of the operations (an open loop): as many clients more as that
   * takes, at most `clients` in all. Of several surges the strongest counts.
   */
  surge(factor: number, clients: number): Promise<ActiveFault>;
  /** Keys are drawn so; of several the last one counts. */
  skew(skew: Skew): Promise<ActiveFault>;
  /** Clients ask for nothing until it is healed. */
  hush(): Promise<ActiveFault>;
  /**
   * Clients ask for nothing more until they are let go; more are added where fewer than `clients` are free. It took
   * effect if at least once several of them went within `within`.
   */
  gather(clients: number, within: Nanos): Promise<Herd>;
}

export interface Herd extends ActiveFault {
  /** Every client that waits gets one operation, now; then they wait again. */
  go(): Promise<void>;
}

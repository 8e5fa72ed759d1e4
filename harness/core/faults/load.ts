/**
 * Lets a nemesis change the load: add clients, synchronize them or skew their keys. This works the same in every world,
 * because the clients belong to the harness.
 *
 * Extra operations come from the workload's generator and are recorded in the history, so checkers see all of their
 * effects.
 */

import type { Skew } from '../generators/skew.ts';
import type { Nanos } from '../model/types.ts';
import type { ActiveFault } from './cluster.ts';

export type LoadAbility = 'overload' | 'key-skew' | 'herd';

export interface Load {
  /** The supported abilities, each with a description of how it works. */
  readonly can: ReadonlyMap<LoadAbility, string>;
  /** The unsupported abilities, each with the reason. */
  readonly cannot: ReadonlyMap<LoadAbility, string>;
  /** The number of clients in the scenario. */
  readonly clients: number;
  /** The scenario's rate, in operations per second. */
  readonly rate: number;
  /**
   * Multiplies the rate by `factor`, regardless of response times (an open loop). Adds clients as needed, up to a total
   * of `clients`. If surges overlap, the largest applies.
   */
  surge(factor: number, clients: number): Promise<ActiveFault>;
  /** Changes the key distribution. If skews overlap, the latest applies. */
  skew(skew: Skew): Promise<ActiveFault>;
  /** Stops all clients from sending requests until healed. */
  hush(): Promise<ActiveFault>;
  /**
   * Holds clients back until `go` is called, adding clients if fewer than `clients` are free. The fault took effect if,
   * at least once, several of them sent a request within `within` nanoseconds.
   */
  gather(clients: number, within: Nanos): Promise<Herd>;
}

export interface Herd extends ActiveFault {
  /** Lets every waiting client, or at most `limit` of them, send one operation now, and then wait again. */
  go(limit?: number): Promise<void>;
}

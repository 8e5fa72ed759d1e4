/** What a service with `clients` says in order to get the search. The words are those of the contracts. */

import type { NodeGroup } from '../core/search/groups.ts';
import type { Tolerance } from '../core/search/tolerances.ts';
import type { DurationText } from '../core/util/duration.ts';

export interface ServicePromises {
  /**
   * What acknowledged data survives if it happens to all nodes at once: nothing, `kill -9`, or also a power loss. With it, each workload
   * of `clients` also gets the test `generated`, which searches with drawn rounds of faults.
   */
  readonly survives?: 'nothing' | 'kill' | 'power-loss';
  /**
   * The longest time for which the nodes wait for a silent one before they go on without it. Faults are shorter and longer than this.
   * `survives` needs it if several nodes take requests.
   */
  readonly electionTimeout?: DurationText;
  /** A node starts without help after a power loss in the middle of a write. */
  readonly repairsTornWrites?: boolean;
  /** No acknowledged data is lost or changed if the files of a minority are damaged. A damaged node may refuse to work. */
  readonly toleratesDamagedMinority?: boolean;
  /** The same if a minority starts again with empty disks, under the old names. */
  readonly toleratesWipedMinority?: boolean;
  /** The guarantees also hold if the clock of a node jumps. */
  readonly toleratesClockJumps?: boolean;
}

export const promiseKeys: Readonly<Record<keyof ServicePromises, 0>> = {
  survives: 0,
  electionTimeout: 0,
  repairsTornWrites: 0,
  toleratesDamagedMinority: 0,
  toleratesWipedMinority: 0,
  toleratesClockJumps: 0,
};

export const promisesMadeBy = (service: ServicePromises): string[] =>
  Object.keys(promiseKeys).filter((name) => Reflect.get(service, name) !== undefined);

/** What the search knows about a service. */
export interface SearchedService {
  readonly promises: ServicePromises;
  readonly hooks: readonly string[];
  /** Which of `upgrade` and `newMember` it has. Default: none. */
  readonly changes?: readonly string[];
  /** Default: nothing. */
  readonly tolerates?: readonly Tolerance[];
  readonly nodes: readonly string[];
  readonly clientNodes: readonly string[];
  /** Default: none were given. */
  readonly groups?: readonly NodeGroup[];
}

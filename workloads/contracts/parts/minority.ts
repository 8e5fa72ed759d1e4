/** The promises about a replica whose files are damaged or erased, and what they allow that replica. */

import type { History, NodeId } from '#harness/core/model/types';
import type { Damage } from '../../search/moves/parts/damages.ts';
import type { Need } from './definition.ts';
import { type Injected, injected } from './history.ts';
import { flag, type Stated } from './promises.ts';

export const minorityPromises = {
  /** No acknowledged data is lost or changed if the files of a minority are damaged. A damaged node may refuse to work, and the others go on. */
  toleratesDamagedMinority: flag.optional(),
  /** The same if a minority starts again with empty disks, under the old names. Plain Raft does not tolerate that. */
  toleratesWipedMinority: flag.optional(),
};

/** The promises that replicated stores share. */
export interface WithReplicas extends Stated<typeof minorityPromises> {}

const coveredFaults = [
  { promise: 'toleratesDamagedMinority', nemeses: ['bit-flip', 'cut-short'], what: "damage to a replica's files" },
  { promise: 'toleratesWipedMinority', nemeses: ['wipe'], what: "loss of a replica's disk" },
] as const;

const isMade = (promises: object, name: string): boolean => Reflect.get(promises, name) === true;

/** Gives both promises the same needs, for `requireNeeds`. */
export const minorityNeeds = <Promises>(...needs: Need<Promises>[]): Record<string, Need<Promises>[]> =>
  Object.fromEntries(coveredFaults.map(({ promise }) => [promise, needs]));

/** Lists the nemeses that may damage or erase the files of a replica. */
export const promisedDamages = (promises: object): Damage[] =>
  coveredFaults.filter(({ promise }) => isMade(promises, promise)).flatMap(({ nemeses }) => nemeses);

/** Lists all nemeses that the search uses for these promises. It may stop a node before it damages its files. */
export function nemesesOfDamage(promises: object): string[] {
  const damages = promisedDamages(promises);
  return damages.length === 0 ? [] : ['stop', ...damages];
}

/** Says what the search leaves out without these promises. */
export const unpromisedDamages = (promises: object): string[] =>
  coveredFaults
    .filter(({ promise }) => !isMade(promises, promise))
    .map(({ promise, what }) => `${what} was not tested (\`${promise}\`: not promised)`);

/** Lists the faults that the promises cover. There are none if several nodes were hit, as in a script that damages all copies. */
export function toleratedDamage(history: History, promises: object): Injected[] {
  const nemeses = promisedDamages(promises);
  if (nemeses.length === 0) return [];
  const faults = injected(history, ...nemeses);
  return new Set(faults.flatMap(({ nodes }) => nodes)).size === 1 ? faults : [];
}

/** Lists the nodes that need not work at that time, while the others must. That never ends, since a node may notice its damage late. */
export function damagedMinority(history: History, promises: object, at = Number.POSITIVE_INFINITY): readonly NodeId[] {
  const [first] = toleratedDamage(history, promises);
  return first !== undefined && first.from <= at ? first.nodes : [];
}

/** Returns the history without those faults, for the rules that allow a loss or an outage after damage. */
export function withoutToleratedDamage(history: History, promises: object): History {
  const ids = toleratedDamage(history, promises).map(({ id }) => id);
  return ids.length === 0 ? history : { ...history, faults: history.faults.filter(({ id }) => !ids.includes(id)) };
}

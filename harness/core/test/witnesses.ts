/**
 * A history without a violation proves a promise only if it has put that promise to the test. A witness is the evidence of that, such
 * as a power cut between a write and a read. Witnesses add up over the runs of a test, and a missing one makes it inconclusive.
 */
import type { History } from '../model/types.ts';
import type { Concern } from './outcome.ts';

export type Witness = {
  /** The same in every run, such as `survives` or `cas after a restart`. */
  readonly id: string;
  /** What is missing if no run has seen it, as a clause: "no `cas` succeeded". */
  readonly lack: string;
  /** The number of runs that have seen it. */
  readonly seen: number;
  /** Only a search that draws its own rounds must see it. A steps file or a replay need not. */
  readonly isOfSearch?: true;
};

/** The note that says what a run had to put to the test, and whether it has. Data: a list of witnesses. */
export const witnessNote = 'witnesses';

export const witnessesIn = ({ events }: History): Witness[] =>
  events.filter(({ kind, name }) => kind === 'note' && name === witnessNote).flatMap(({ data }) => data as Witness[]);

/** A witness of one run that needs no other name than its lack. */
export const witnessOf = (lack: string, isSeen: boolean): Witness => ({ id: lack, lack, seen: Number(isSeen) });

/** Keeps their order, and the first lack of each. */
export function addWitnesses(witnesses: readonly Witness[]): Witness[] {
  const sums = new Map<string, Witness>();
  for (const witness of witnesses) {
    const earlier = sums.get(witness.id);
    sums.set(witness.id, earlier === undefined ? witness : { ...earlier, seen: earlier.seen + witness.seen });
  }
  return [...sums.values()];
}

const maxNamed = 5;

/** One concern that names all that is missing, or none. */
export function concernsOfWitnesses(witnesses: readonly Witness[]): Concern[] {
  const lacks = [...new Set(witnesses.filter(({ seen }) => seen === 0).map(({ lack }) => lack))];
  if (lacks.length === 0) return [];
  const more = lacks.length > maxNamed ? [`and ${lacks.length - maxNamed} more`] : [];
  return [{ kind: 'no-witness', because: [...lacks.slice(0, maxNamed), ...more].join('; ') }];
}

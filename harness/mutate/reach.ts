/**
 * Which mutants are in node code, and which runs come by them.
 *
 * Nobody has to say which of a project's files are node code: what runs while a node handles something is. A file in which nothing but
 * that runs is node code as a whole, with what is evaluated once and what nothing ever reaches. In other files, such as one that holds
 * clients and patterns too, what nothing reaches belongs to the code around it.
 */
import type { Mutant, MutantRun, Place } from '../core/model/mutants.ts';
import type { Coverage } from './runner.ts';
import type { KnownRun } from './tally.ts';

export interface CoveredRun {
  readonly run: MutantRun;
  readonly coverage: Coverage;
}

export interface Reached<M> {
  readonly mutant: M;
  /** Runs that it may change, the most promising first. */
  readonly runs: readonly KnownRun[];
  /** How many more come by it, and would be the same with it. Neither of the two where nothing reaches it. */
  readonly inertIn: number;
  /** It is in code that runs when the target is loaded. */
  readonly isLoaded: boolean;
}

/** @param loaded those in code that runs when the target is loaded */
export function reachedBy<M extends Mutant>(
  mutants: readonly M[],
  loaded: ReadonlySet<string>,
  covered: readonly CoveredRun[],
): Reached<M>[] {
  const all = covered.map(({ run, coverage: { hash, events, inNodes, inert } }) => ({
    known: { ...run, hash, events },
    inNodes,
    inert: new Set(inert),
  }));
  // The run in which most happens is the likeliest to convict.
  all.sort((a, b) => b.inNodes.length - b.inert.size - (a.inNodes.length - a.inert.size));
  const runsOf = new Map<string, typeof all>();
  for (const run of all) {
    for (const id of run.inNodes) {
      const runs = runsOf.get(id);
      if (runs === undefined) runsOf.set(id, [run]);
      else runs.push(run);
    }
  }
  const elsewhere = new Set(covered.flatMap(({ coverage }) => coverage.elsewhere).filter((id) => !runsOf.has(id)));
  const byFile = grouped(mutants, ({ file }) => file);
  return mutants.flatMap((mutant) => {
    const own = runsOf.get(mutant.id);
    const isLoaded = loaded.has(mutant.id);
    const by = (runs: typeof all): Reached<M>[] => {
      const changed = runs.filter(({ inert }) => isLoaded || !inert.has(mutant.id)).map(({ known }) => known);
      return [{ mutant, isLoaded, runs: inTurn(changed), inertIn: runs.length - changed.length }];
    };
    if (own !== undefined) return by(own);
    if (elsewhere.has(mutant.id)) return [];
    const neighbours = byFile.get(mutant.file) ?? [];
    const isPure = neighbours.some(({ id }) => runsOf.has(id)) && !neighbours.some(({ id }) => elsewhere.has(id));
    if (isLoaded) return isPure ? by(all) : [];
    const around = smallestAround(
      mutant,
      neighbours.filter(({ id }) => runsOf.has(id) || elsewhere.has(id)),
    );
    return (around === undefined ? isPure : runsOf.has(around.id)) ? by([]) : [];
  });
}

function grouped<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}

function smallestAround<M extends Mutant>({ place }: M, others: readonly M[]): M | undefined {
  const [smallest] = others
    .filter((other) => encloses(other.place, place))
    .toSorted((a, b) => (encloses(a.place, b.place) ? 1 : -1));
  return smallest;
}

const encloses = (outer: Place, inner: Place): boolean =>
  (outer.line < inner.line || (outer.line === inner.line && outer.column <= inner.column)) &&
  (outer.endLine > inner.endLine || (outer.endLine === inner.endLine && outer.endColumn >= inner.endColumn));

/** By turns the next best run of all, and that of the next scenario: what one does not convict another kind may. */
function inTurn(runs: readonly KnownRun[]): KnownRun[] {
  const byScenario = [...grouped(runs, ({ pattern, flaw }) => `${pattern} ${flaw}`).values()]
    .flatMap((alike) => alike.map((run, round) => ({ run, round })))
    .toSorted((a, b) => a.round - b.round);
  return [...new Set(byScenario.flatMap(({ run }, place) => [run, runs[place] as KnownRun]))];
}
